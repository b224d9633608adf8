using System.Globalization;
using System.Text;

namespace Paxtor.Cli.Pools;

/// <summary>
/// The log of the commands that have ended, in the format of GNU parallel. A command is in it when its output was
/// written. Not thread-safe.
/// </summary>
internal sealed class JobLog : IDisposable
{
    private const string Heading = "Seq\tHost\tStarttime\tJobRuntime\tSend\tReceive\tExitval\tSignal\tCommand\n";
    private const int Columns = 9;

    private readonly FileStream file;

    /// <summary>How often each command need not run again.</summary>
    private readonly Dictionary<string, int> done = new(StringComparer.Ordinal);

    /// <summary>Opens the log.</summary>
    /// <param name="path">The file.</param>
    /// <param name="resume">Whether to keep its lines. Their commands do not run again.</param>
    /// <param name="failedAgain">Whether commands that failed run again.</param>
    /// <exception cref="PaxtorConfigurationException">It cannot be opened, or is no such log.</exception>
    public JobLog(string path, bool resume, bool failedAgain)
    {
        Path = path;
        try
        {
            file = new FileStream(
                path,
                resume ? FileMode.OpenOrCreate : FileMode.Create,
                FileAccess.ReadWrite,
                FileShare.Read,
                bufferSize: 0
            );
            if (file.Length == 0)
                file.Write(Encoding.Latin1.GetBytes(Heading));
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            throw new PaxtorConfigurationException($"The job log cannot be written: {e.Message}", e);
        }

        if (resume)
            Read(failedAgain);
    }

    /// <summary>The file.</summary>
    public string Path { get; }

    /// <summary>
    /// Whether a command need not run again. Commands are compared by their text, so new inputs may come, and the order
    /// of the inputs may change. A command that is there twice was done twice only if the log has it twice.
    /// </summary>
    public bool Skips(string command)
    {
        string text = OneLine(command);
        if (!done.TryGetValue(text, out int times))
            return false;
        if (times == 1)
            done.Remove(text);
        else
            done[text] = times - 1;
        return true;
    }

    /// <summary>Writes a line.</summary>
    public void Write(ShellCommand command, string host, CommandEnd end, long sent, long received)
    {
        (int code, int signal) = end switch
        {
            { TimedOut: true } => (-1, 15),
            { Code: > 128 and <= 128 + 64 } => (0, end.Code - 128),
            _ => (end.Code, 0),
        };
        double started = (end.Started - DateTimeOffset.UnixEpoch).TotalSeconds;
        string line = string.Create(
            CultureInfo.InvariantCulture,
            $"{command.Number}\t{host}\t{started:0.000}\t{end.Ran.TotalSeconds, 10:0.000}\t{sent}\t{received}\t{code}\t{signal}\t{OneLine(command.Command)}\n"
        );
        file.Write(Encoding.Latin1.GetBytes(line));
    }

    public void Dispose() => file.Dispose();

    private static string OneLine(string command) => command.Replace('\n', ' ');

    private void Read(bool failedAgain)
    {
        Dictionary<(string Number, string Command), bool> last = [];
        file.Position = 0;
        using StreamReader reader = new(file, Encoding.Latin1, false, 64 * 1024, leaveOpen: true);
        string text = reader.ReadToEnd();
        // The last line is torn if the machine or the disk failed.
        int end = text.LastIndexOf('\n') + 1;
        foreach (string line in text[..end].Split('\n', StringSplitOptions.RemoveEmptyEntries).Skip(1))
        {
            string[] fields = line.Split('\t', Columns);
            if (fields.Length < Columns)
                throw new PaxtorConfigurationException(
                    $"{Path} is not a job log: the line '{line}' has {fields.Length} columns instead of {Columns}."
                );
            last[(fields[0], fields[8])] = fields[6] == "0" && fields[7] == "0";
        }

        foreach (((_, string command), bool isGood) in last)
        {
            if (isGood || !failedAgain)
                done[command] = done.GetValueOrDefault(command) + 1;
        }

        file.SetLength(end);
        file.Position = end;
    }
}

using System.Globalization;
using Paxtor.Cli.Files;

namespace Paxtor.Cli.Pools;

/// <summary>
/// The log of the commands that have ended, in the format of GNU parallel. A command is in it when its output was
/// written. Thread-safe.
/// </summary>
internal sealed class JobLog : IDisposable
{
    public const string Heading = "Seq\tHost\tStarttime\tJobRuntime\tSend\tReceive\tExitval\tSignal\tCommand";

    private readonly Descriptor file;
    private readonly bool isExact;

    /// <summary>Opens the log.</summary>
    /// <param name="name">A file or a pipe, <c>-</c> for standard output, or <c>+file</c> to append.</param>
    /// <param name="earlier">Its content, if a run is resumed.</param>
    /// <exception cref="PaxtorConfigurationException">It cannot be written.</exception>
    public JobLog(string name, CompletedCommands? earlier = null)
    {
        long? kept = earlier?.WholeBytes;
        Path = PathOf(name);
        isExact = earlier is null ? Path == name || !File.Exists(Path) : earlier.IsExact || kept == 0;
        try
        {
            file = Path switch
            {
                // Opened again, a file would be emptied, and written at two positions.
                "-" or "/dev/stdout" or "/dev/fd/1" => Descriptor.Output,
                "/dev/stderr" or "/dev/fd/2" => Descriptor.Errors,
                _ => Descriptor.OpenWrite(Path, keeps: kept is not null || Path != name),
            };
            if (kept is { } length)
                file.Truncate(length);
            if (kept is null or 0 && Path == name)
                Write(Heading);
        }
        catch (IOException e)
        {
            throw new PaxtorConfigurationException($"The job log cannot be written: {e.Message}", e);
        }
    }

    public string Path { get; }

    /// <summary>Reads the log of earlier runs, and changes nothing. A missing one is empty.</summary>
    /// <param name="name">As for the constructor.</param>
    /// <param name="failedAgain">Whether commands that failed run again.</param>
    /// <exception cref="PaxtorConfigurationException">It cannot be read, or is no job log.</exception>
    public static CompletedCommands Read(string name, bool failedAgain)
    {
        const int NoSuchFile = 2;
        string path = PathOf(name);
        try
        {
            if (
                path == "-"
                || path != "/dev/null" && !Descriptor.IsFileOrMissing(path)
                || path.StartsWith("/dev/std", StringComparison.Ordinal)
            )
                throw new InvalidDataException("it is not a regular file");
            using FileStream log = Descriptor.OpenRead(path);
            return new CompletedCommands(log, failedAgain, JobLogStamp.IsOn(log.SafeFileHandle));
        }
        catch (IOException e) when (e.HResult == NoSuchFile)
        {
            return new CompletedCommands(Stream.Null, failedAgain);
        }
        catch (Exception e) when (CommandInputs.IsUnreadable(e))
        {
            throw new PaxtorConfigurationException(
                $"{path} is not a job log that can be resumed, and was left as it is: {e.Message.TrimEnd('.')}.",
                e
            );
        }
    }

    /// <summary>Returns the line for a command.</summary>
    /// <param name="command">The command.</param>
    /// <param name="end">How it ended.</param>
    /// <param name="printed">The length of its standard output.</param>
    public static string LineOf(ShellCommand command, CommandEnd end, long printed)
    {
        (int code, int signal) = end switch
        {
            { TimedOut: true } => (-1, 15),
            { Code: > 128 and <= 128 + 64 } => (0, end.Code - 128),
            _ => (end.Code, 0),
        };
        double started = (end.Started - DateTimeOffset.UnixEpoch).TotalSeconds;
        string text = CompletedCommands.OneLine(ShellCommand.InSlot(command.Text, end.Slot));
        return string.Create(
            CultureInfo.InvariantCulture,
            $"{command.Number}\t{end.Host}\t{started:0.000}\t{end.Ran.TotalSeconds, 10:0.000}\t{end.Sent}\t{end.Received + printed}\t{code}\t{signal}\t{text}"
        );
    }

    /// <exception cref="IOException">It cannot be written.</exception>
    public void Write(string line)
    {
        file.Write(ByteText.ToBytes(line + "\n"));
        // After each line, since a run that is resumed may have been killed.
        if (isExact && file != Descriptor.Output && file != Descriptor.Errors)
            JobLogStamp.PutOn(file);
    }

    public void Dispose() => file.Dispose();

    private static string PathOf(string name) => name is ['+', _, ..] ? name[1..] : name;
}

using System.Globalization;
using System.Text;
using Microsoft.Extensions.Logging;

namespace Paxtor.Aspire.Hosting;

/// <summary>
/// The directory of a cluster: a subdirectory for each voter, and a file with their number. That file is locked while
/// an AppHost uses the directory.
/// </summary>
/// <remarks>
/// Data that is not kept is in a temporary directory rather than in memory. Otherwise stopping and starting the
/// resource would bootstrap a new cluster, which the running projects refuse to join.
/// </remarks>
internal sealed partial class ClusterDirectory : IDisposable
{
    internal const string TemporaryPrefix = "paxtor-aspire-";

    private const string CountFile = "voters";
    private const int MaxCountBytes = 16;

    private readonly FileStream locked;
    private readonly ILogger? temporaryLog;

    private ClusterDirectory(string path, FileStream locked, ILogger? temporaryLog)
    {
        Root = path;
        this.locked = locked;
        this.temporaryLog = temporaryLog;
    }

    public string Root { get; }

    /// <summary>Opens or creates a directory that is kept.</summary>
    /// <exception cref="PaxtorConfigurationException">It cannot be used, or has another number of voters.</exception>
    public static ClusterDirectory Open(string path, int voters)
    {
        try
        {
            if (!Directory.Exists(path))
            {
                Directory.CreateDirectory(path);
                File.WriteAllText(Path.Combine(path, ".gitignore"), "*\n");
            }

            return new ClusterDirectory(path, Claim(path, voters), null);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            throw new PaxtorConfigurationException(
                $"The data directory '{path}' cannot be used: {e.Message} It must be writable, and only one resource "
                    + "of one AppHost can use it at a time. Stop the other one, or change WithDataDirectory.",
                e
            );
        }
    }

    /// <summary>
    /// Creates a directory that is deleted with this object, and deletes those that killed AppHosts have left.
    /// </summary>
    public static ClusterDirectory CreateTemporary(int voters, ILogger logger)
    {
        // The first voter's directory appears only after its AppHost has locked the file.
        foreach (string other in Directory.GetDirectories(Path.GetTempPath(), TemporaryPrefix + "*"))
        {
            if (Directory.Exists(VoterPath(other, 0)) && IsAbandoned(other))
                Delete(other, logger);
        }

        string path = Directory.CreateTempSubdirectory(TemporaryPrefix).FullName;
        return new ClusterDirectory(path, Claim(path, voters), logger);
    }

    public string PathOf(int voter) => VoterPath(Root, voter);

    public void Dispose()
    {
        locked.Dispose();
        if (temporaryLog is not null)
            Delete(Root, temporaryLog);
    }

    private static string VoterPath(string root, int voter) => Path.Combine(root, $"voter-{voter + 1}");

    private static FileStream Lock(string path, FileMode mode) =>
        new(Path.Combine(path, CountFile), mode, FileAccess.ReadWrite, FileShare.None, bufferSize: 0);

    private static FileStream Claim(string path, int voters)
    {
        FileStream file = Lock(path, FileMode.OpenOrCreate);
        try
        {
            byte[] text = new byte[MaxCountBytes];
            int length = file.Read(text);
            if (length == 0)
                file.Write(Encoding.ASCII.GetBytes($"{voters}\n"));
            else if (!int.TryParse(text.AsSpan(0, length), CultureInfo.InvariantCulture, out int recorded))
                throw new PaxtorConfigurationException(
                    $"'{file.Name}' does not hold a number of voters. Give WithDataDirectory a directory of its own."
                );
            else if (recorded != voters)
                throw new PaxtorConfigurationException(
                    $"The data directory '{path}' was created with WithVoters({recorded}), but the resource now has "
                        + $"{voters}. Call WithVoters({recorded}) to keep the data, or delete the directory."
                );
            return file;
        }
        catch
        {
            file.Dispose();
            throw;
        }
    }

    private static bool IsAbandoned(string path)
    {
        try
        {
            Lock(path, FileMode.Open).Dispose();
            return true;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return false;
        }
    }

    private static void Delete(string path, ILogger logger)
    {
        try
        {
            Directory.Delete(path, recursive: true);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            // Another AppHost may have deleted it first.
            if (Directory.Exists(path))
                LogNotDeleted(logger, path, e.Message);
        }
    }

    [LoggerMessage(Level = LogLevel.Warning, Message = "The temporary directory {Directory} was not deleted: {Reason}")]
    private static partial void LogNotDeleted(ILogger logger, string directory, string reason);
}

using System.Collections.Concurrent;
using System.Globalization;
using System.IO.Enumeration;
using System.Runtime.Versioning;
using System.Text;
using Paxtor.Cli.Running;

namespace Paxtor.Cli.Pools;

/// <summary>A command for one input. It is sent to the member that runs it.</summary>
/// <param name="Place">Its place in the order of the output, from 0.</param>
/// <param name="Number">The number of its input, from 1.</param>
/// <param name="Command">The command, as <see cref="ByteText"/>.</param>
/// <param name="IsSimple">
/// Whether the shell of the slot can run it directly (<see cref="CommandTemplate.IsSimple"/>).
/// </param>
/// <param name="Tag">Stands before each line of its output. Null for nothing.</param>
/// <param name="Send">The files that it needs.</param>
/// <param name="Fetch">The names or patterns of the files that it makes.</param>
internal sealed record ShellCommand(
    int Place,
    int Number,
    string Command,
    bool IsSimple,
    string? Tag,
    IReadOnlyList<SentFile> Send,
    IReadOnlyList<string> Fetch
);

/// <summary>A file that travels between the master and a worker.</summary>
/// <param name="Path">Its path, relative to the master's working directory.</param>
/// <param name="Mode">Its permissions.</param>
/// <param name="IsShared">Whether all commands need it. Then each worker gets it once.</param>
internal sealed record SentFile(string Path, UnixFileMode Mode, bool IsShared = false);

/// <summary>How commands run.</summary>
/// <param name="Shell">The shell.</param>
/// <param name="Timeout">The maximum time of a command. Null for no limit.</param>
/// <param name="Tries">How often a command is started that fails.</param>
/// <param name="Directory">The master's working directory.</param>
internal sealed record ShellSettings(string Shell, TimeSpan? Timeout, int Tries, string Directory)
{
    /// <summary>Runs a command until it succeeds, or has failed often enough. Blocks.</summary>
    /// <exception cref="OperationCanceledException">It was cancelled.</exception>
    public CommandEnd Run(ShellSlot slot, ShellCommand command, string? folder, CancellationToken cancellationToken)
    {
        for (int tries = 1; ; tries++)
        {
            CommandEnd end = slot.Run(command.Command, command.IsSimple, folder, Timeout, cancellationToken);
            if (end.IsGood || tries >= Tries)
                return end;
        }
    }
}

/// <summary>The answer of a worker.</summary>
/// <param name="End">How the command ended.</param>
/// <param name="Output">What it printed.</param>
/// <param name="Errors">What it printed to standard error.</param>
/// <param name="Files">The files that it made, which are on the master now.</param>
/// <param name="Sent">The number of bytes in the files that were sent for it.</param>
/// <param name="Received">The number of bytes in the files that it made.</param>
internal sealed record ShellAnswer(
    CommandEnd End,
    byte[] Output,
    byte[] Errors,
    IReadOnlyList<SentFile> Files,
    long Sent,
    long Received
);

/// <summary>Runs commands on a worker. These methods are jobs.</summary>
[UnsupportedOSPlatform("windows")]
internal static class ShellJobs
{
    private static readonly ConcurrentBag<ShellSlot> Free = [];
    private static readonly Dictionary<string, Task<string>> Shared = new(StringComparer.Ordinal);

    /// <summary>The files of this worker. <see cref="DeleteFiles"/> deletes them.</summary>
    private static readonly Lazy<string> Files = new(MakeFolder);
    private static int slots;

    /// <summary>Runs a command, in a separate directory if it has files.</summary>
    public static async Task<ShellAnswer> RunAsync(
        ShellCommand command,
        ShellSettings settings,
        CancellationToken cancellationToken
    )
    {
        if (!Free.TryTake(out ShellSlot? slot))
            slot = new ShellSlot(
                settings.Shell,
                Interlocked.Increment(ref slots),
                RemoteCommand.DirectoryHere(settings.Directory)
            );
        string? folder = null;
        try
        {
            long sent = 0;
            if (command.Send.Count + command.Fetch.Count > 0)
            {
                folder = Directory.CreateDirectory(Path.Combine(Files.Value, Path.GetRandomFileName())).FullName;
                foreach (SentFile file in command.Send)
                    sent += await ReceiveAsync(file, folder, cancellationToken).ConfigureAwait(true);
            }

            CommandEnd end = settings.Run(slot, command, folder, cancellationToken);
            byte[] output = Read(slot.Output);
            byte[] errors = Read(slot.Errors);
            List<SentFile> made = [];
            long received = 0;
            foreach (string pattern in end.IsGood ? command.Fetch : [])
            {
                int before = made.Count;
                received += await ReturnAsync(pattern, folder!, made, cancellationToken).ConfigureAwait(true);
                if (made.Count > before)
                    continue;
                end = end with { Code = ExitCodes.Absent };
                errors = [.. errors, .. Encoding.UTF8.GetBytes($"paxtor: no output file matches '{pattern}'\n")];
            }

            return new ShellAnswer(end, output, errors, made, sent, received);
        }
        finally
        {
            Free.Add(slot);
            if (folder is not null)
                Directory.Delete(folder, recursive: true);
        }
    }

    /// <summary>Deletes the files of this worker. This is a job, the last one.</summary>
    public static void DeleteFiles()
    {
        if (Files.IsValueCreated)
            Directory.Delete(Files.Value, recursive: true);
    }

    /// <summary>Makes the directory for files, and deletes those of workers that were killed.</summary>
    private static string MakeFolder()
    {
        const string Prefix = "paxtor-files-";
        foreach (string left in Directory.EnumerateDirectories(Path.GetTempPath(), Prefix + "*"))
        {
            string owner = Path.GetFileName(left)[Prefix.Length..].Split('-')[0];
            if (
                !int.TryParse(owner, NumberStyles.None, CultureInfo.InvariantCulture, out int id)
                || PosixSignals.Exists(id)
            )
                continue;
            try
            {
                Directory.Delete(left, recursive: true);
            }
            catch (Exception e) when (e is IOException or UnauthorizedAccessException)
            {
                // It belongs to another user, or another worker deletes it now.
            }
        }

        return Directory.CreateTempSubdirectory($"{Prefix}{Environment.ProcessId}-").FullName;
    }

    private static byte[] Read(Stream stream)
    {
        byte[] bytes = new byte[stream.Length - stream.Position];
        stream.ReadExactly(bytes);
        return bytes;
    }

    private static async Task<long> ReceiveAsync(SentFile file, string folder, CancellationToken cancellationToken)
    {
        string path = Path.Combine(folder, file.Path);
        Directory.CreateDirectory(Path.GetDirectoryName(path)!);
        if (!file.IsShared)
            return await CopyAsync(file, path, cancellationToken).ConfigureAwait(false);
        Task<string> copying;
        lock (Shared)
        {
            // The first command that needs the file begins to fetch it. The others wait.
            if (!Shared.TryGetValue(file.Path, out copying!))
                Shared.Add(file.Path, copying = FetchSharedAsync(file));
        }

        string shared = await copying.WaitAsync(cancellationToken).ConfigureAwait(false);
        File.CreateSymbolicLink(path, shared);
        return 0;
    }

    private static async Task<string> FetchSharedAsync(SentFile file)
    {
        string copy = Path.Combine(Files.Value, Path.GetRandomFileName());
        await CopyAsync(file, copy, CancellationToken.None).ConfigureAwait(false);
        return copy;
    }

    private static async Task<long> CopyAsync(SentFile file, string path, CancellationToken cancellationToken)
    {
        Stream source = await JobContext
            .Current!.Files.OpenReadAsync(file.Path, cancellationToken)
            .ConfigureAwait(false);
        await using (source.ConfigureAwait(false))
        {
            FileStream target = new(
                path,
                new FileStreamOptions
                {
                    Mode = FileMode.CreateNew,
                    Access = FileAccess.Write,
                    UnixCreateMode = file.Mode | UnixFileMode.UserWrite,
                }
            );
            await using (target.ConfigureAwait(false))
            {
                await source.CopyToAsync(target, cancellationToken).ConfigureAwait(false);
                return target.Length;
            }
        }
    }

    private static async Task<long> ReturnAsync(
        string pattern,
        string folder,
        List<SentFile> made,
        CancellationToken cancellationToken
    )
    {
        long received = 0;
        foreach (string path in Directory.EnumerateFiles(folder, "*", SearchOption.AllDirectories))
        {
            string name = Path.GetRelativePath(folder, path);
            if (!FileSystemName.MatchesSimpleExpression(pattern, name, ignoreCase: false))
                continue;
            PoolFileWriter target = await JobContext
                .Current!.Files.CreateAsync(name, cancellationToken: cancellationToken)
                .ConfigureAwait(false);
            await using (target.ConfigureAwait(false))
            {
                FileStream source = File.OpenRead(path);
                await using (source.ConfigureAwait(false))
                {
                    await source.CopyToAsync(target, cancellationToken).ConfigureAwait(false);
                    received += source.Length;
                }

                await target.CompleteAsync(cancellationToken).ConfigureAwait(false);
            }

            made.Add(new SentFile(name, File.GetUnixFileMode(path)));
        }

        return received;
    }
}

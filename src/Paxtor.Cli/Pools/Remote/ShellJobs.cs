using System.Runtime.Versioning;
using System.Text;
using Paxtor.Cli.Printing;
using Paxtor.Cli.Running;

namespace Paxtor.Cli.Pools;

/// <summary>How the commands of a map run on workers.</summary>
/// <param name="Shell">How each one runs.</param>
/// <param name="Directory">The master's working directory.</param>
/// <param name="Map">A random name of the map.</param>
/// <param name="IsLive">Whether output is sent as it comes.</param>
internal sealed record RemoteSettings(ShellSettings Shell, string Directory, string Map, bool IsLive);

/// <summary>The answer of a worker.</summary>
/// <param name="End">How the command ended.</param>
/// <param name="Frames">The rest of its output. See <see cref="OutputFrameSender"/>.</param>
/// <param name="Length">The length of all its output.</param>
/// <param name="Files">The files that it made, which are on the master now.</param>
internal sealed record ShellAnswer(CommandEnd End, byte[] Frames, long Length, IReadOnlyList<SentFile> Files);

/// <summary>Runs commands on a worker.</summary>
[UnsupportedOSPlatform("windows")]
internal static class ShellJobs
{
    /// <summary>Runs a command, in a separate directory if it has files. This is a job.</summary>
    public static async Task<ShellAnswer> RunAsync(
        ShellCommand command,
        RemoteSettings settings,
        CancellationToken cancellationToken
    )
    {
        CommandPlatform.RequireLinuxWithShell();
        string? folder = command.Send.Count + command.Fetch.Count > 0 ? JobFiles.NewDirectory() : null;
        try
        {
            long sent = 0;
            foreach (SentFile file in command.Send)
                sent += await JobFiles.ReceiveAsync(file, folder!, cancellationToken).ConfigureAwait(true);
            OutputFrameSender output = new(command.Place, settings.IsLive);
            CommandEnd end = Run(command, settings, folder, output, cancellationToken);
            end = end with { Sent = end.Sent + sent };
            List<SentFile> made = [];
            foreach (string name in folder is null ? [] : Fetched(command, folder, output, ref end))
            {
                long length = await JobFiles.ReturnAsync(name, folder!, cancellationToken).ConfigureAwait(true);
                end = end with { Received = end.Received + length };
                made.Add(new SentFile(name, File.GetUnixFileMode(Path.Combine(folder!, name))));
            }

            return new ShellAnswer(end, output.Rest, output.Length, made);
        }
        finally
        {
            if (folder is not null)
                Directory.Delete(folder, recursive: true);
        }
    }

    private static CommandEnd Run(
        ShellCommand command,
        RemoteSettings settings,
        string? folder,
        OutputFrameSender output,
        CancellationToken cancellationToken
    )
    {
        ShellSlot slot = HostSlots.Take(settings, cancellationToken);
        try
        {
            return slot.Run(
                command,
                folder ?? RemoteCommand.DirectoryHere(settings.Directory),
                output,
                cancellationToken
            );
        }
        finally
        {
            HostSlots.Return(slot);
        }
    }

    /// <summary>
    /// Returns the files to fetch. Those of a failed command count too, such as its log, but not the files that it was
    /// sent: it may have left them half rewritten. A command that lacks a file has failed.
    /// </summary>
    private static List<string> Fetched(
        ShellCommand command,
        string folder,
        OutputFrameSender output,
        ref CommandEnd end
    )
    {
        string[] all = [.. JobFiles.Below(folder).Select(path => Path.GetRelativePath(folder, path))];
        bool isGood = end.IsGood;
        List<string> names = [];
        foreach (string given in command.Fetch)
        {
            string pattern = ShellCommand.InSlot(given, end.Slot);
            int before = names.Count;
            names.AddRange(all.Where(name => JobFiles.Matches(pattern, name)));
            if (names.Count > before || !isGood)
                continue;
            end = end with { Code = ExitCodes.Absent };
            output.Write(
                isError: true,
                Encoding.UTF8.GetBytes(
                    $"paxtor: no output file matches '{Foundation.Text.VisibleText.Line(pattern)}'\n"
                )
            );
        }

        return [.. names.Except(isGood ? [] : command.Send.Select(static f => f.Path), StringComparer.Ordinal)];
    }
}

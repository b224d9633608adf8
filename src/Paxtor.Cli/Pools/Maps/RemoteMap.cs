using System.Runtime.Versioning;
using System.Text;
using Paxtor.Cli.Files;
using Paxtor.Cli.Printing;
using Paxtor.Foundation.Text;

namespace Paxtor.Cli.Pools;

/// <summary>Runs the commands of a map on the workers of a pool.</summary>
[UnsupportedOSPlatform("windows")]
internal sealed class RemoteMap(CommandMap map, MapPlan options, PoolOptions settings)
{
    /// <summary>The maximum length of a block, which is in memory on both sides.</summary>
    public const int MaxBlockBytes = 256 << 20;

    private readonly string directory = Environment.CurrentDirectory;
    private bool hasWarned;

    public async Task RunAsync(CancellationToken cancellationToken)
    {
        settings.FilesDirectory = options.Files?.HasAny == true ? directory : null;
        using OutputFrameReceiver outputs = new(map.Stop);
        WorkerPool pool = await CommandPool.StartAsync(settings, cancellationToken).ConfigureAwait(false);
        await using (pool.ConfigureAwait(false))
        {
            // The jobs and the slots of each worker.
            map.Begin(() =>
                string.Join(
                    ", ",
                    pool.Loads.Balancer.Read()
                        .Where(m => m.Node != pool.Master)
                        .Select(static m => $"{HostOf(m.Node)} {m.Backlog ?? 0:0}/{m.Report?.Cores}")
                )
            );
            RemoteSettings how = new(
                options.Settings,
                directory,
                Path.GetRandomFileName(),
                options.Grouping != Grouping.Commands
            );
            await foreach (
                JobResult<ShellCommand, ShellAnswer> one in pool.MapAsync(
                        ForWorkers(outputs),
                        c => ShellJobs.RunAsync(c, how, CancellationToken.None),
                        new MapOptions { Output = outputs },
                        cancellationToken
                    )
                    .ConfigureAwait(false)
            )
                Take(one, outputs);
            if (settings.FilesDirectory is null)
                return;
            foreach (PoolMember worker in pool.Members.Where(static m => m.Kind == PoolMemberKind.Worker))
                await pool.RunAsync(
                        () => JobFiles.DeleteFiles(),
                        new JobOptions { Node = worker.Node },
                        cancellationToken
                    )
                    .ConfigureAwait(false);
        }
    }

    private static string HostOf(string node) => node[(node.IndexOf('@', StringComparison.Ordinal) + 1)..];

    private static byte[]? DataOf(ShellCommand command)
    {
        if (command.Data?.Length + (command.Part?.Length ?? 0) > MaxBlockBytes)
            throw new IOException($"a block for another host is longer than {MaxBlockBytes >> 20} MiB. Lower --block");
        if (command.Part is not { } part)
            return command.Data;
        byte[] data = new byte[command.Data!.Length + part.Length];
        command.Data.CopyTo(data, 0);
        using FileStream file = Descriptor.OpenRead(part.Path);
        file.Position = part.Start;
        file.ReadExactly(data.AsSpan(command.Data.Length));
        return data;
    }

    private IEnumerable<ShellCommand> ForWorkers(OutputFrameReceiver outputs)
    {
        foreach (ShellCommand command in map.Commands())
        {
            outputs.Open(map.Results.Open(command));
            yield return command with
            {
                Data = DataOf(command),
                Part = null,
                Tag = null,
                Results = null,
            };
        }
    }

    private void Take(JobResult<ShellCommand, ShellAnswer> one, OutputFrameReceiver outputs)
    {
        ShellAnswer? answer = one.Error is null ? one.Result : null;
        outputs.Write(ByteText.Of(answer?.Frames).AsSpan());
        (ResultPrinter.RunningCommand running, long length) = outputs.Close(one.Input.Place);
        using (running)
        {
            // Then a part of its output may be missing, and it must not be logged.
            map.ThrowIfStopped();
            foreach (SentFile file in answer?.Files ?? [])
                File.SetUnixFileMode(Path.Combine(directory, file.Path), file.Mode);
            CommandEnd end = answer?.End ?? new CommandEnd(0, false, TimeProvider.System.GetUtcNow(), TimeSpan.Zero, 1);
            if (answer is null || answer.Length != length)
            {
                string why = one.Error?.Message ?? "a part of its output did not reach this machine.";
                string text = Output.Shorten(ByteText.ToText(ShellCommand.InSlot(one.Input.Text, end.Slot)));
                running.Write(
                    isError: true,
                    Encoding.UTF8.GetBytes($"paxtor: {VisibleText.Line(text)}: {Output.Diagnostic(why)}\n")
                );
                end = end with { Code = ExitCodes.Fatal };
            }

            if (end.LackedShell && !hasWarned)
                Output.Warn(CallerShell.Lacking(HostOf(one.Node!), options.Settings.Shell));
            hasWarned |= end.LackedShell;
            map.Take(running.Output, end with { Host = one.Node is { } node ? HostOf(node) : CommandEnd.Here });
        }
    }
}

using System.Globalization;
using Microsoft.Extensions.Logging.Abstractions;
using Paxtor.Cli.Printing;
using Paxtor.Foundation.Files;

namespace Paxtor.Cli.Demo;

/// <summary>
/// A worker of the demo: a node that reads, increments and writes a shared file under the lock, again and again. Lines
/// on its standard input control it: <c>stall</c> (stay in the middle of the next update) and <c>stop</c>. It ends when
/// its standard input closes.
/// </summary>
internal sealed class DemoWorker(PaxtorOptions options, string file, int seed)
{
    /// <summary>The lock that all workers contend for.</summary>
    public const string Key = "demo/counter";

    private const int WorkMillisMin = 30;
    private const int WorkMillisMax = 120;
    private volatile bool stall;
    private volatile bool stop;

    public async Task<int> RunAsync()
    {
        using CancellationTokenSource inputClosed = new();
        Task input = ReadInputAsync(inputClosed);
        try
        {
            PaxtorNode node = await PaxtorNode
                .StartAsync(options, NullLoggerFactory.Instance, inputClosed.Token)
                .ConfigureAwait(false);
            await using (node.ConfigureAwait(false))
            {
                DemoEvent.Write(DemoEventKind.Ready);
                _ = DemoEvent.WhenWitnessedAsync(node);
                await WorkAsync(node.Locks, inputClosed.Token).ConfigureAwait(false);
            }
        }
        catch (OperationCanceledException) when (inputClosed.IsCancellationRequested)
        {
            // The demo is gone, or does not need this worker any more.
        }

        return ExitCodes.Ok;
    }

    private async Task WorkAsync(ILocks locks, CancellationToken cancellationToken)
    {
#pragma warning disable CA5394 // How long work takes is no secret.
        Random random = new(seed);
        while (!stop)
        {
            LockHandle held = await locks.AcquireAsync(Key, cancellationToken: cancellationToken).ConfigureAwait(false);
            await using (held.ConfigureAwait(false))
            {
                long count = long.Parse(
                    await File.ReadAllTextAsync(file, cancellationToken).ConfigureAwait(false),
                    CultureInfo.InvariantCulture
                );
                DemoEvent.Write(DemoEventKind.Acquired, held.Token, count);
                await Task.Delay(
                        TimeSpan.FromMilliseconds(random.Next(WorkMillisMin, WorkMillisMax)),
                        TimeProvider.System,
                        cancellationToken
                    )
                    .ConfigureAwait(false);
                if (stall)
                {
                    DemoEvent.Write(DemoEventKind.Stalled, held.Token);
                    await Task.Delay(Timeout.InfiniteTimeSpan, TimeProvider.System, cancellationToken)
                        .ConfigureAwait(false);
                }

                if (held.Lost.IsCancellationRequested)
                {
                    DemoEvent.Write(DemoEventKind.Lost, held.Token);
                    DemoEvent.Write(DemoEventKind.Releasing, held.Token);
                    continue;
                }

                // Written to a second file, which is then renamed. So a kill leaves the old count or the new one.
                string beside = $"{file}.{Environment.ProcessId}";
                await File.WriteAllTextAsync(
                        beside,
                        (count + 1).ToString(CultureInfo.InvariantCulture),
                        cancellationToken
                    )
                    .ConfigureAwait(false);
                await FileReplacement.MoveAsync(beside, file, cancellationToken).ConfigureAwait(false);
                DemoEvent.Write(DemoEventKind.Wrote, held.Token, count + 1);
                DemoEvent.Write(DemoEventKind.Releasing, held.Token);
            }
        }
#pragma warning restore CA5394
    }

    private async Task ReadInputAsync(CancellationTokenSource closed)
    {
        // Not Console.In: its asynchronous methods block.
        using StreamReader reader = new(Console.OpenStandardInput());
        while (await reader.ReadLineAsync(CancellationToken.None).ConfigureAwait(false) is { } line)
        {
            if (line == "stall")
                stall = true;
            else if (line == "stop")
                stop = true;
        }

#pragma warning disable VSTHRD103 // What it cancels are a start and waits; their callbacks are short.
        closed.Cancel();
#pragma warning restore VSTHRD103
    }
}

using System.Globalization;
using Paxtor.Bench.Processes;
using Paxtor.Bench.Reporting;

namespace Paxtor.Bench.Names;

/// <summary>
/// The operations of a caller with names, until its time is over. Each adds the times of its operations.
/// </summary>
/// <param name="node">The node of the callers.</param>
internal sealed class NameCallers(PaxtorNode node)
{
    public static readonly ProcessSpec Spec = ProcessSpec.For<Counter>();
    private static readonly TimeProvider Clock = TimeProvider.System;
    private int keys;

    public static LockKey FilledKey(int number) => "filled/" + number.ToString("D7", CultureInfo.InvariantCulture);

    /// <summary>First calls, each to a new name. Each call starts the process.</summary>
    public async Task StartAsync(int caller, long end, Latencies times)
    {
        while (Clock.GetTimestamp() is long begun && begun < end)
        {
            LockKey key = "new/" + Interlocked.Increment(ref keys).ToString(CultureInfo.InvariantCulture);
            await node.Processes.Get<ICounter>(node.Names.Name(key, Spec)).AddAsync(1);
            times.Add(Clock.GetTimestamp() - begun);
        }
    }

    /// <summary>Starts processes until the given names have one.</summary>
    public async Task FillAsync(int from, int to, int callers, NameOptions? options = null)
    {
        int next = from - 1;
        await Task.WhenAll(
            Enumerable
                .Range(0, callers)
                .Select(_ =>
                    Task.Run(async () =>
                    {
                        while (Interlocked.Increment(ref next) is int i && i < to)
                            await node.Names.Temporary.WhereIsAsync(FilledKey(i), Spec, options);
                    })
                )
        );
    }
}

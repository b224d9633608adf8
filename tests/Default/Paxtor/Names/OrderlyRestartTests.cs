using System.Collections.Concurrent;
using Paxtor.Tests.Node;
using Paxtor.Tests.Processes;

namespace Paxtor.Tests.Names;

/// <summary>
/// Real nodes that are restarted in order, one after the other, while another calls named processes on them. The
/// simulator does the same with more nodes.
/// </summary>
[Trait("Run", "Full")]
public sealed class OrderlyRestartTests
{
    private const int Callers = 8;

    /// <summary>Long, since a machine may be busy: only what ends in an error counts.</summary>
    private static readonly CallOptions Patient = new() { Timeout = TimeSpan.FromSeconds(60) };

    [Fact]
    public async Task Restarts_InterruptNoCall()
    {
        await using LoopbackCluster cluster = new();
        Board board = new();
        await Task.WhenAll(Enumerable.Range(0, 3).Select(i => StartAsync(cluster, i)));
        PaxtorNode client = await cluster.ClientAsync();
        ConcurrentQueue<Exception> errors = new();
        int answered = 0;
        using CancellationTokenSource ending = new();
        Task[] callers = [.. Enumerable.Range(0, Callers).Select(i => Task.Run(() => CallAsync(i)))];
        await Wait.UntilAsync(() => Volatile.Read(ref answered) > 500);
        for (int i = 0; i < 2; i++)
        {
            await cluster.StopAsync(i);
            await StartAsync(cluster, i);
            await HealthyAsync(client);
            int before = Volatile.Read(ref answered);
            await Wait.UntilAsync(() => Volatile.Read(ref answered) > before + 200 || !errors.IsEmpty);
        }

        await ending.CancelAsync();
        await Task.WhenAll(callers);
        Assert.Empty(errors);

        async Task CallAsync(int caller)
        {
            for (int n = 0; !ending.IsCancellationRequested; n++)
            {
                try
                {
                    ProcessRef name = client.Names.Name(
                        $"counter {caller} {n % 5}",
                        ProcessSpec.For<Counter>(board.Id, "")
                    );
                    await client.Processes.Get<ICounter>(name, Patient).AddAsync(1);
                    Interlocked.Increment(ref answered);
                }
                catch (Exception e) when (e is PaxtorException or TimeoutException)
                {
                    errors.Enqueue(e);
                    return;
                }
            }
        }
    }

    private static Task StartAsync(LoopbackCluster cluster, int index) => cluster.StartAsync(index, static options =>
        {
            options.StopTimeout = TestOptions.RequestTimeout;
            options.Processes.Add<Counter>();
        });

    /// <summary>All voters work together, so that the next may leave.</summary>
    private static Task HealthyAsync(PaxtorNode client) =>
        Wait.UntilAsync(async () =>
            (await client.GetVotersAsync()).All(static v => v is { IsReached: true, HasQuorum: true })
        );
}

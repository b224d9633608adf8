using System.Collections.Concurrent;
using System.Collections.Immutable;
using Paxtor.Cli.Tests.Etcd;
using Paxtor.Cli.Tests.Processes;
using Paxtor.Etcd;
using Paxtor.Workers;

namespace Paxtor.Cli.Tests.Names;

/// <summary>
/// Named processes with a durable state, in real processes that are killed and paused amid saves. An acknowledged entry
/// stays, a refused one never shows, and none counts twice.
/// </summary>
public sealed class StateFaultTests
{
    private const int Books = 6;

    private readonly ConcurrentDictionary<int, Fate> fates = new();
    private readonly CancellationTokenSource stop = new();
    private int next;

    private enum Fate
    {
        Unknown,
        Saved,
        Refused,
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task HostsKilledAndPausedAmidSaves_NothingIsLost(bool etcd)
    {
        await using EtcdServer? server = etcd ? new EtcdServer() : null;
        await using Cluster? cluster = etcd ? null : new Cluster();
        string engine = server?.Url ?? cluster!.Quorum;
        NameLines lines = new();
        await using PaxtorNode observer = await PaxtorNode.StartAsync(
            etcd
                ? new PaxtorOptions { Name = "observer@127.0.0.1" }.UseEtcd(engine)
                : cluster!.ClientOptions("observer")
        );
        await using NameHost killed = new("p1", engine, lines);
        await using NameHost paused = new("p2", engine, lines);
        await using NameHost spare = new("p3", engine, lines);
        await Task.WhenAll(killed.Ready, paused.Ready, spare.Ready).WaitAsync(Wait.Limit);
        Task[] writers = [.. Enumerable.Range(0, Books * 2).Select(i => WriteAsync(observer, i % Books))];
        await SavedAsync(200);
        await killed.Process.KillAsync();
        await SavedAsync(200);
        paused.Process.Signal(Signals.SIGSTOP);
        // All books answer again: those of the paused host have moved after its session.
        for (int book = 0; book < Books; book++)
            await ReadAsync(observer, book);
        await SavedAsync(200);
        paused.Process.Signal(Signals.SIGCONT);
        await SavedAsync(200);
        await stop.CancelAsync();
        await Task.WhenAll(writers).WaitAsync(Wait.Limit);
        await CheckAsync(observer);
    }

    [Fact]
    public async Task AllNodesDownAtTheDueTime_TheReminderComesAtTheNextStart_AndCountsOnce()
    {
        await using Cluster cluster = new();
        NameLines lines = new();
        await using (NameHost host = new("p1", cluster.Quorum, lines))
        {
            await host.Ready.WaitAsync(Wait.Limit);
            await using PaxtorNode observer = await PaxtorNode.StartAsync(cluster.ClientOptions("observer"));
            await Book(observer, 0).AddAsync(1);
            await Book(observer, 0).RemindAsync(TimeSpan.FromSeconds(3), 2);
            // The host must be gone before the due time, and the observer may need seconds to leave.
            await host.Process.KillAsync();
        }

        for (int i = 0; i < Cluster.Voters; i++)
            await cluster.KillAsync(i);
        using (PeriodicTimer timer = new(TimeSpan.FromSeconds(4)))
            await timer.WaitForNextTickAsync();
        for (int i = 0; i < Cluster.Voters; i++)
            cluster.Start(i);
        await using NameHost again = new("p1", cluster.Quorum, lines);
        await using PaxtorNode later = await PaxtorNode.StartAsync(cluster.ClientOptions("later"));
        using CancellationTokenSource limit = new(Wait.Limit);
        using PeriodicTimer pause = new(TimeSpan.FromMilliseconds(100));
        // Only looks, because a call would start the process.
        while (!await RunsAsync(later))
            await pause.WaitForNextTickAsync(limit.Token);
        while ((await ReadAsync(later, 0)).Length < 2)
            await pause.WaitForNextTickAsync(limit.Token);
        Assert.Equal([1, 2], await ReadAsync(later, 0));
    }

    private static async Task<bool> RunsAsync(PaxtorNode node)
    {
        try
        {
            return await node.Names.LookupAsync(LockKey.Tuple("book", 0)) is not null;
        }
        catch (QuorumUnavailableException)
        {
            return false;
        }
    }

    private static IBook Book(PaxtorNode node, int book) =>
        node.Processes.Get<IBook>(
            node.Names.Name(("book", book), ProcessSpec.For<Book>()),
            new CallOptions { Timeout = Wait.Limit }
        );

    private async Task WriteAsync(PaxtorNode node, int book)
    {
        while (!stop.IsCancellationRequested)
        {
            // The last digits are the book.
            int entry = (Interlocked.Increment(ref next) * Books) + book;
            fates[entry] = Fate.Unknown;
            try
            {
                await Book(node, book).AddAsync(entry);
                fates[entry] = Fate.Saved;
            }
            catch (Exception e) when (e is CallInterruptedException or TimeoutException)
            {
                // It may be saved.
            }
            catch (PaxtorException e)
            {
                Assert.True(
                    e
                        is NodeUnreachableException
                            or ProcessNotFoundException
                            or QuorumUnavailableException
                            or ProcessStartException
                            or CallFaultedException { Fault.Type: "Paxtor.QuorumUnavailableException" },
                    e.ToString()
                );
                fates[entry] = Fate.Refused;
            }
        }
    }

    /// <summary>Waits until so many more entries are saved.</summary>
    private async Task SavedAsync(int more)
    {
        int until = Saved() + more;
        using CancellationTokenSource limit = new(Wait.Limit);
        using PeriodicTimer timer = new(TimeSpan.FromMilliseconds(20));
        while (Saved() < until)
            await timer.WaitForNextTickAsync(limit.Token);

        int Saved() => fates.Values.Count(static f => f == Fate.Saved);
    }

    private static async Task<ImmutableArray<int>> ReadAsync(PaxtorNode node, int book)
    {
        using CancellationTokenSource limit = new(Wait.Limit);
        using PeriodicTimer timer = new(TimeSpan.FromMilliseconds(50));
        while (true)
        {
            try
            {
                return await Book(node, book).ReadAsync();
            }
            catch (PaxtorException) when (!limit.IsCancellationRequested)
            {
                // Its host has just been killed or paused.
                await timer.WaitForNextTickAsync(limit.Token);
            }
        }
    }

    private async Task CheckAsync(PaxtorNode node)
    {
        List<int> all = [];
        for (int book = 0; book < Books; book++)
        {
            ImmutableArray<int> entries = await ReadAsync(node, book);
            Assert.All(entries, e => Assert.Equal(book, e % Books));
            all.AddRange(entries);
        }

        Assert.Equal(all.Count, all.Distinct().Count());
        Assert.Empty(fates.Where(f => f.Value == Fate.Saved).Select(static f => f.Key).Except(all));
        Assert.Empty(fates.Where(f => f.Value == Fate.Refused).Select(static f => f.Key).Intersect(all));
        Assert.Empty(all.Except(fates.Keys));
    }
}

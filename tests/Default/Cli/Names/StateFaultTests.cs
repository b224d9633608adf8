using System.Collections.Concurrent;
using System.Collections.Immutable;
using Paxtor.Cli.Tests.Processes;
using Paxtor.Workers;

namespace Paxtor.Cli.Tests.Names;

/// <summary>
/// Named processes with a durable state, in real processes that are killed and paused amid saves. An acknowledged entry
/// stays, a refused one never shows, and none counts twice.
/// </summary>
[Trait("Run", "Full")]
public sealed class StateFaultTests
{
    private const int Books = 6;
    private static readonly int SomeSaves = TestOptions.Scale(100, 200);

    private readonly ConcurrentDictionary<int, Fate> fates = new();
    private readonly CancellationTokenSource stop = new();
    private int next;

    /// <summary>Slows the writers, which would use a whole processor while a session expires.</summary>
    private volatile bool isWaiting;

    private enum Fate
    {
        Unknown,
        Saved,
        Refused,
    }

    [Theory]
    [InlineData(EngineKind.Quorum)]
    [InlineData(EngineKind.Etcd, Traits = ["Run", "Long"])]
    [InlineData(EngineKind.Postgres, Traits = ["Run", "Long"])]
    public async Task HostsKilledAndPausedAmidSaves_NothingIsLost(EngineKind kind)
    {
        await using AnyEngine store = await AnyEngine.StartAsync(kind);
        string engine = store.Address;
        NameLines lines = new();
        await using PaxtorNode observer = await PaxtorNode.StartAsync(store.ClientOptions("observer"));
        await using NameHost killed = new("p1", engine, lines);
        await using NameHost paused = new("p2", engine, lines);
        await using NameHost spare = new("p3", engine, lines);
        await Task.WhenAll(killed.Ready, paused.Ready, spare.Ready).WaitAsync(Wait.Limit);
        Task[] writers = [.. Enumerable.Range(0, Books * 2).Select(i => WriteAsync(observer, i % Books))];
        await SavedAsync();
        await killed.Process.KillAsync();
        await SavedAsync();
        paused.Process.Signal(Signals.SIGSTOP);
        isWaiting = true;
        // All books answer again: those of the paused host have moved after its session.
        for (int book = 0; book < Books; book++)
            await ReadAsync(observer, book);
        isWaiting = false;
        await SavedAsync();
        paused.Process.Signal(Signals.SIGCONT);
        await SavedAsync();
        await stop.CancelAsync();
        await Task.WhenAll(writers).WaitAsync(Wait.Limit);
        await CheckAsync(observer);
    }

    [Fact]
    public async Task AllNodesDownAtTheDueTime_TheReminderComesAtTheNextStart_AndCountsOnce()
    {
        await using Cluster cluster = new();
        NameLines lines = new();
        TimeSpan delay = TimeSpan.FromSeconds(10);
        DateTimeOffset due;
        await using (NameHost host = new("p1", cluster.Quorum, lines))
        {
            await host.Ready.WaitAsync(Wait.Limit);
            await using PaxtorNode observer = await PaxtorNode.StartAsync(cluster.ClientOptions("observer"));
            Assert.Empty(await ReadAsync(observer, 0));
            await Book(observer, 0).AddAsync(1);
            await Book(observer, 0).RemindAsync(delay, 2);
            due = DateTimeOffset.UtcNow + delay;
            // The host must be gone before the due time, and the observer may need seconds to leave.
            await host.Process.KillAsync();
        }

        for (int i = 0; i < Cluster.Voters; i++)
            await cluster.KillAsync(i);
        await Wait.UntilAsync(() => DateTimeOffset.UtcNow > due);
        for (int i = 0; i < Cluster.Voters; i++)
            cluster.Start(i);
        await using NameHost again = new("p1", cluster.Quorum, lines);
        await using PaxtorNode later = await PaxtorNode.StartAsync(cluster.ClientOptions("later"));
        // Only looks, because a call would start the process.
        await Wait.UntilAsync(() => RunsAsync(later));
        await Wait.ForAsync(() => ReadAsync(later, 0), static entries => entries.Length >= 2);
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
        using PeriodicTimer pace = new(TimeSpan.FromMilliseconds(200));
        while (!stop.IsCancellationRequested)
        {
            if (isWaiting)
                await pace.WaitForNextTickAsync();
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

    /// <summary>Waits until some more entries are saved.</summary>
    private async Task SavedAsync()
    {
        int until = Saved() + SomeSaves;
        await Wait.UntilAsync(() => Saved() >= until);

        int Saved() => fates.Values.Count(static f => f == Fate.Saved);
    }

    private static Task<ImmutableArray<int>> ReadAsync(PaxtorNode node, int book) =>
        Wait.RetryAsync(
            async () => await Book(node, book).ReadAsync(),
            static e => e is PaxtorException // Its host has just been started, killed or paused.
        );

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

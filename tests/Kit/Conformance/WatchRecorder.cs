using Paxtor.Coordination;
using Paxtor.Foundation.Loop;

namespace Paxtor.Tests.Conformance;

/// <summary>Records the changes of a watch, checks the rules of every watch, and waits for more changes.</summary>
internal sealed class WatchRecorder : IWatchObserver
{
    private readonly ICoordinationStore store;
    private readonly WatchRequest request;
    private readonly bool begun;
    private Func<bool>? condition;
    private LoopCompletion<bool>? waiter;

    /// <summary>Begins a watch.</summary>
    public WatchRecorder(ICoordinationStore store, WatchRequest request)
    {
        this.store = store;
        this.request = request;
        Handle = store.Watch(request, this);
        begun = true;
    }

    /// <summary>The watch.</summary>
    public IWatch Handle { get; }

    /// <summary>All changes so far.</summary>
    public List<WatchEvent> Events { get; } = [];

    /// <summary>The changes of each call, without empty ones.</summary>
    public List<WatchEvent[]> Batches { get; } = [];

    /// <summary>The revision up to which the watch has notified this recorder.</summary>
    public long NotifiedRevision { get; private set; }

    /// <summary>The reason of its end, or null.</summary>
    public StoreException? Ended { get; private set; }

    /// <summary>The changes, for people.</summary>
    public string Story =>
        string.Join(
            ' ',
            Events.Select(e => (e.Kind == WatchEventKind.Put ? "+" : "-") + e.Item.Key.ToString().Split('/')[^1])
        );

    /// <summary>Waits until this number of changes has come.</summary>
    public Task Await(int events, TimeSpan timeout) => Until(() => Events.Count >= events, timeout);

    /// <summary>Waits until the watch has ended.</summary>
    public Task AwaitEnd(TimeSpan timeout) => Until(() => Ended is not null, timeout);

    /// <inheritdoc/>
    public void OnEvents(IReadOnlyList<WatchEvent> events, long revision)
    {
        AssertCall();
        long last = Events.Count > 0 ? Events[^1].Item.ModRevision : request.FromRevision - 1;
        Assert.True(revision >= NotifiedRevision, "A watch tells how far it is, and never goes back.");
        if (events.Count > 0)
        {
            Assert.True(events[0].Item.ModRevision > last, "A revision is told whole, in one call, and once.");
            Assert.True(revision >= events[^1].Item.ModRevision, "What was told is at or before the revision told.");
            Assert.Equal(events.Select(e => e.Item.ModRevision).Order(), events.Select(e => e.Item.ModRevision));
            Batches.Add([.. events]);
        }

        foreach (WatchEvent change in events)
            Assert.True(request.Range.Contains(change.Item.Key.Span), "Only keys of the range are told.");
        Events.AddRange(events);
        NotifiedRevision = revision;
        Check();
    }

    /// <inheritdoc/>
    public void OnEnded(StoreException reason)
    {
        AssertCall();
        Ended = reason;
        Check();
    }

    /// <summary>Waits for a condition that a call of the watch fulfils.</summary>
    public async Task Until(Func<bool> holds, TimeSpan timeout)
    {
        if (holds())
            return;
        condition = holds;
        waiter = new LoopCompletion<bool>(store.Loop);
        using LoopTimer timer = store.Loop.CreateTimer(
            s =>
                ((LoopCompletion<bool>)s!).TrySetException(
                    new TimeoutException(
                        $"A watch told only: {Story}{(Ended is null ? "" : ", then " + Ended.Message)}"
                    )
                ),
            waiter
        );
        timer.Arm(timeout);
        await waiter.Task;
    }

    private void AssertCall()
    {
        Assert.True(store.Loop.IsCurrent, "An observer is called on the loop.");
        Assert.True(begun, "An observer is never called inside Watch.");
        Assert.Null(Ended);
    }

    private void Check()
    {
        if (condition?.Invoke() == true)
            waiter!.TrySetResult(true);
    }
}

using Paxtor.Coordination;
using Paxtor.Foundation.Loop;
using Paxtor.Testing;

namespace Paxtor.Tests.Fakes;

/// <summary>
/// One node's way to <see cref="FakeData"/>, over a network that delays, refuses, loses and delivers late.
/// </summary>
internal sealed class FakeStore(Simulation simulation, SimulatedLoop loop, FakeData data) : ICoordinationStore
{
    private static readonly TimeSpan RequestTimeout = TimeSpan.FromMilliseconds(1800);
    private readonly Random random = simulation.CreateRandom();
    private readonly List<Action<bool>> observers = [];
    private readonly List<FakeWatch> watches = [];
    private TimeSpan busyUntil;

    public EventLoop Loop => loop;

    public StoreLimits Limits { get; } = new();

    public bool HasQuorum { get; private set; } = true;

    /// <summary>Chooses the fault of each mutating transaction, grant and revocation; null for none.</summary>
    public Func<Transaction?, Fault>? Faults { get; set; }

    /// <summary>How late a late request arrives after it was sent.</summary>
    public Func<TimeSpan> Lateness { get; set; } = static () => TimeSpan.FromSeconds(3);

    /// <summary>How long the store works on each request of this node. It serves and answers them in order.</summary>
    public TimeSpan ServiceTime { get; set; }

    public int OpenWatches => watches.Count;

    /// <summary>Whether it refuses new watches, as beyond the limit of a real store.</summary>
    public bool RefusesWatches { get; set; }

    /// <summary>
    /// Whether requests and watch events get through now. Requests made meanwhile are refused at once when it is known.
    /// </summary>
    public bool Connected { get; private set; } = true;

    /// <summary>Requests sent by this node: transactions.</summary>
    public int Commits { get; private set; }

    /// <summary>The number of keys in all responses to transactions.</summary>
    public int ItemsRead { get; private set; }

    public void Disconnect(TimeSpan noticedAfter)
    {
        Connected = false;
        simulation.After(noticedAfter, () => SetQuorum(Connected));
    }

    public void Connect()
    {
        Connected = true;
        simulation.After(Delay(), () => SetQuorum(Connected));
        foreach (FakeWatch watch in watches.ToArray())
            watch.Pump();
    }

    public IDisposable ObserveQuorum(Action<bool> observer)
    {
        observers.Add(observer);
        return new Registration(() => observers.Remove(observer));
    }

    public ValueTask<TransactionResult> CommitAsync(Transaction transaction)
    {
        Commits++;
        return SendAsync(
            () =>
            {
                TransactionResult result = data.Commit(transaction);
                ItemsRead += result.Results.Sum(static r => r.Items.Length);
                return result;
            },
            transaction.IsReadOnly ? Fault.None : Faults?.Invoke(transaction) ?? Fault.None,
            transaction.IsReadOnly
        );
    }

    public ValueTask<TimeSpan> GrantLeaseAsync(LeaseId lease, TimeSpan timeToLive) =>
        SendAsync(() => data.Grant(lease, timeToLive), Faults?.Invoke(null) ?? Fault.None, safe: false);

    public int KeepAlives { get; private set; }

    public ValueTask<TimeSpan> KeepAliveAsync(LeaseId lease)
    {
        KeepAlives++;
        return SendAsync(() => data.KeepAlive(lease), Fault.None, safe: true);
    }

    public async ValueTask RevokeLeaseAsync(LeaseId lease) =>
        await SendAsync(
                () =>
                {
                    data.Revoke(lease);
                    return true;
                },
                Faults?.Invoke(null) ?? Fault.None,
                safe: false
            )
            .ConfigureAwait(false);

    public IWatch Watch(WatchRequest request, IWatchObserver observer)
    {
        loop.AssertCurrent();
        FakeWatch watch = new(this, request, observer);
        watches.Add(watch);
        watch.Pump();
        return watch;
    }

    public ValueTask DisposeAsync() => ValueTask.CompletedTask;

    private TimeSpan Delay() => TimeSpan.FromMicroseconds(random.Next(100, 3000));

    private TimeSpan TimeUntilServed()
    {
        if (ServiceTime == TimeSpan.Zero)
            return Delay();
        busyUntil = (busyUntil > simulation.Now ? busyUntil : simulation.Now) + ServiceTime;
        return busyUntil - simulation.Now;
    }

    private ValueTask<T> SendAsync<T>(Func<T> apply, Fault fault, bool safe)
    {
        loop.AssertCurrent();
        LoopCompletion<T> completion = new(loop);
        if (fault == Fault.NoQuorum || (!Connected && !HasQuorum))
        {
            simulation.After(Delay(), () => Answer(completion, new NoQuorumException("no quorum")));
            return completion.Task;
        }

        if (fault == Fault.Denied)
        {
            simulation.After(Delay(), () =>
                Answer(completion, new PermissionDeniedException("not allowed") { IsFinal = true })
            );
            return completion.Task;
        }

        if (fault == Fault.Full)
        {
            simulation.After(Delay(), () => Answer(completion, new InvalidStoreRequestException("The store is full.")));
            return completion.Task;
        }

        // Every request is answered in time, if only by saying that nothing is known.
        simulation.After(RequestTimeout, () =>
            Answer(completion, safe ? new NoQuorumException("no answer") : new OutcomeUnknownException("no answer"))
        );
        if (!Connected || fault == Fault.Dropped)
            return completion.Task;
        simulation.After(fault == Fault.Late ? Lateness() : TimeUntilServed(), () =>
        {
            (T Result, StoreException? Error) outcome;
            try
            {
                outcome = (apply(), null);
            }
            catch (StoreException e)
            {
                outcome = (default!, e);
            }

            if (fault != Fault.None)
                return;
            simulation.After(ServiceTime == TimeSpan.Zero ? Delay() : TimeSpan.Zero, () =>
            {
                if (!Connected)
                    return;
                if (outcome.Error is { } error)
                    Answer(completion, error);
                else
                    loop.Post(static s => s.completion.TrySetResult(s.Result), (completion, outcome.Result));
            });
        });
        return completion.Task;
    }

    private void Answer<T>(LoopCompletion<T> completion, Exception error) =>
        loop.Post(static s => s.completion.TrySetException(s.error), (completion, error));

    private void SetQuorum(bool value) =>
        loop.Post(
            static s =>
            {
                if (s.Store.HasQuorum == s.value)
                    return;
                s.Store.HasQuorum = s.value;
                foreach (Action<bool> observer in s.Store.observers.ToArray())
                    observer(s.value);
            },
            (Store: this, value)
        );

    private sealed class Registration(Action end) : IDisposable
    {
        public void Dispose() => end();
    }

    /// <summary>Tells in order, each batch some time after the one before.</summary>
    private sealed class FakeWatch : IWatch
    {
        private readonly FakeStore store;
        private readonly WatchRequest request;
        private readonly IWatchObserver observer;
        private readonly bool isRefused;
        private long next;

        /// <summary>The history before this index has nothing left to tell. Bursts open thousands of watches.</summary>
        private int passed;
        private bool underWay;
        private bool disposed;

        public FakeWatch(FakeStore store, WatchRequest request, IWatchObserver observer)
        {
            this.store = store;
            this.request = request;
            this.observer = observer;
            next = request.FromRevision;
            isRefused = store.RefusesWatches;
            store.Data.Changed += Pump;
        }

        public void Dispose()
        {
            disposed = true;
            store.Data.Changed -= Pump;
            store.watches.Remove(this);
        }

        public void Pump()
        {
            if (underWay || disposed || !store.Connected)
                return;
            if (next <= store.Data.Compacted || isRefused)
            {
                underWay = true;
                store.Loop.Post(static w => w.End(), this);
                return;
            }

            List<WatchEvent> history = store.Data.History;
            while (passed < history.Count && !IsUntold(history[passed]))
                passed++;
            if (passed == history.Count)
                return;
            long revision = history[passed].Item.ModRevision;
            WatchEvent[] events =
            [
                .. history.Skip(passed).TakeWhile(e => e.Item.ModRevision == revision).Where(IsUntold),
            ];
            underWay = true;
            store.Simulation.After(store.Delay(), () =>
                store.Loop.Post(static s => s.Watch.Tell(s.revision, s.events), (Watch: this, revision, events))
            );
        }

        private bool IsUntold(WatchEvent change) =>
            change.Item.ModRevision >= next && request.Range.Contains(change.Item.Key.Span);

        private void Tell(long revision, WatchEvent[] events)
        {
            underWay = false;
            if (disposed)
                return;
            if (store.Connected)
            {
                next = revision + 1;
                observer.OnEvents(events, revision);
            }

            Pump();
        }

        private void End()
        {
            if (disposed)
                return;
            Dispose();
            observer.OnEnded(
                isRefused
                    ? new InvalidStoreRequestException("Too many watches are open.")
                    : new CompactedException(next, store.Data.Compacted)
            );
        }
    }

    private FakeData Data => data;

    private Simulation Simulation => simulation;
}

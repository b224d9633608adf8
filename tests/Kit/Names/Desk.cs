using System.Collections.Concurrent;

namespace Paxtor.Tests.Names;

/// <summary>
/// Records what the clerks of one test do, and lets them wait for the test. They find it by its id, which is a start
/// argument.
/// </summary>
internal sealed class Desk
{
    private static readonly ConcurrentDictionary<string, Desk> Desks = new();
    private static int made;

    private readonly Lock gate = new();
    private readonly List<Tenancy> tenancies = [];
    private readonly List<(Func<IReadOnlyList<Tenancy>, bool> Holds, TaskCompletionSource Met)> waits = [];
    private readonly TaskCompletionSource open = new(TaskCreationOptions.RunContinuationsAsynchronously);

    public Desk()
    {
        Id = $"desk{Interlocked.Increment(ref made)}";
        Desks[Id] = this;
    }

    public string Id { get; }

    /// <summary>Completes when waiting clerks may go on.</summary>
    public Task Opened => open.Task;

    /// <summary>All processes that ever had a name, in the order of their starts.</summary>
    public IReadOnlyList<Tenancy> Tenancies
    {
        get
        {
            lock (gate)
                return [.. tenancies];
        }
    }

    public static Desk Of(string id) => Desks[id];

    public void Open() => open.TrySetResult();

    public Tenancy Begin(NameTenure tenure, Pid pid)
    {
        Tenancy begun = new(tenure.Key, pid, tenure.Token);
        Change(() => tenancies.Add(begun));
        return begun;
    }

    /// <summary>Changes a tenancy.</summary>
    public void Change(Action change)
    {
        lock (gate)
        {
            change();
            foreach ((Func<IReadOnlyList<Tenancy>, bool> holds, TaskCompletionSource met) in waits)
            {
                if (holds(tenancies))
                    met.TrySetResult();
            }
        }
    }

    /// <summary>Completes when a condition holds.</summary>
    public async Task UntilAsync(Func<IReadOnlyList<Tenancy>, bool> holds, string what)
    {
        TaskCompletionSource met = new(TaskCreationOptions.RunContinuationsAsynchronously);
        lock (gate)
        {
            if (holds(tenancies))
                return;
            waits.Add((holds, met));
        }

        try
        {
            await met.Task.WaitAsync(Wait.Limit);
        }
        catch (TimeoutException)
        {
            Assert.Fail($"Did not come: {what}. There is: {string.Join("; ", Tenancies)}");
        }
    }

    /// <summary>Completes when this number of processes has had a name.</summary>
    public Task BeganAsync(LockKey key, int times) =>
        UntilAsync(t => t.Count(x => x.Key == key) >= times, $"start {times} of {key}");

    /// <summary>
    /// Checks that the tokens of each name grow, and that each process had ended when the next one began. Processes of
    /// killed nodes are an exception.
    /// </summary>
    public void Check(params string[] killed)
    {
        foreach (IGrouping<LockKey, Tenancy> name in Tenancies.GroupBy(static t => t.Key))
        {
            foreach ((Tenancy before, Tenancy after) in name.Zip(name.Skip(1)))
            {
                Assert.True(after.Token > before.Token, $"{after} came after {before}");
                Assert.True(
                    before.Ended || killed.Any(k => before.Pid.Node.StartsWith(k + "@", StringComparison.Ordinal)),
                    $"{after} began before the end of {before}"
                );
            }
        }
    }

    /// <summary>One process that had a name.</summary>
    internal sealed record Tenancy(LockKey Key, Pid Pid, long Token)
    {
        public bool IsHolding { get; set; }

        public bool Ended { get; set; }
    }
}

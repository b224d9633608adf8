using Paxtor.Testing.Linearizability;

namespace Paxtor.Tests.Locks;

/// <summary>The owners of one lock, as they see it. Checks that they may hold it together.</summary>
internal sealed class LockCrowd
{
    private readonly Lock gate = new();
    private readonly List<LockTenant> owners = [];

    /// <summary>Whether one owner may get a lock while another one holds it.</summary>
    public static bool MayMeet(LockMode held, LockMode asked) =>
        LockState.Explain([new LockTenant(1, held), new LockTenant(2, asked)]) is null;

    /// <summary>Adds an owner that has just got the lock.</summary>
    public void Enter(LockHandle held, LockMode mode)
    {
        lock (gate)
        {
            owners.Add(new LockTenant(held.Token, mode));
            owners.Sort(static (a, b) => a.Token.CompareTo(b.Token));
            string? broken = LockState.Explain([.. owners]);
            Assert.True(broken is null, $"{broken}: {string.Join(", ", owners)}");
        }
    }

    /// <summary>Removes an owner that is about to release the lock.</summary>
    public void Leave(LockHandle held)
    {
        lock (gate)
            owners.RemoveAll(o => o.Token == held.Token);
    }
}

namespace Paxtor.PostgreSql.Tests.Faults;

/// <summary>Checks that a lock never has two owners, and that its tokens grow.</summary>
internal sealed class LockOracle
{
    private readonly Lock gate = new();
    private readonly Dictionary<LockKey, LockHandle> owners = [];

    /// <summary>Records a grant.</summary>
    public void Granted(LockHandle held)
    {
        lock (gate)
        {
            // A caller that stalled until it lost the lock may report after its successor.
            if (!held.IsHeld)
                return;
            if (owners.GetValueOrDefault(held.Key) is { } before)
            {
                Assert.False(before.IsHeld, $"Two owners of {held.Key}: {before.Pid} and {held.Pid}.");
                Assert.True(held.Token > before.Token, $"Tokens do not grow: {held.Token} after {before.Token}.");
            }

            owners[held.Key] = held;
        }
    }
}

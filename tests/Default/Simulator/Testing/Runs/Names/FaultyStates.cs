using Paxtor.State;
using Paxtor.Tests.States;

namespace Paxtor.Testing.Tests.Runs.Names;

/// <summary>
/// Keeps the states of a run outside of the cluster. Answers get lost, requests are refused, and copies of a save
/// arrive late, also after the end of the node that has sent them.
/// </summary>
internal sealed class FaultyStates(Simulation simulation, LedgerAudit audit) : IStateStore
{
    private static readonly TimeSpan LongestDelay = TimeSpan.FromSeconds(30);

    private readonly MemoryStateStore inner = new();
    private readonly Random random = simulation.CreateRandom();
    private readonly Dictionary<LockKey, long> numbers = [];
    private readonly List<(LockKey Name, Action Save)> held = [];
    private TimeSpan refusedUntil;

    /// <summary>Whether nothing is disturbed any more. Late copies still arrive.</summary>
    public bool IsOver { get; set; }

    public ValueTask<string> GetIdAsync() => inner.GetIdAsync();

    public ValueTask<StoredState?> OpenAsync(LockKey name, long token) => inner.OpenAsync(name, token);

    public ValueTask<bool> SaveAsync(LockKey name, long token, long number, ReadOnlyMemory<byte> state)
    {
        if (!IsOver && simulation.Now < refusedUntil)
            throw new StateStoreException("The run refuses all requests for some time.");
        switch (IsOver ? -1 : random.Next(24))
        {
            case 0:
                audit.Counts.Add("answers to saves lost");
                Save(name, token, number, state);
                throw new IOException("The run has lost the answer.");
            case 1:
                Keep(name, () => Save(name, token, number, state));
                throw new IOException("The run has delayed the request.");
            case 2:
                Keep(name, () => Save(name, token, number, state));
                break;
            case 3:
                refusedUntil = simulation.Now + (random.NextDouble() * TimeSpan.FromSeconds(4));
                throw new StateStoreException("The run refuses it.");
        }

        return new(Save(name, token, number, state));
    }

    /// <summary>Delivers the copies of a name that wait for the moment at which they would do the most harm.</summary>
    public void Release(LockKey name)
    {
        Action[] saves = [.. held.Where(h => h.Name == name).Select(static h => h.Save)];
        // A save can make the next worst moment.
        held.RemoveAll(h => h.Name == name);
        foreach (Action save in saves)
            save();
    }

    private void Keep(LockKey name, Action save)
    {
        audit.Counts.Add("late copies of saves");
        double share = random.NextDouble();
        if (random.Next(2) == 0)
            held.Add((name, save));
        else
            simulation.After(LongestDelay * (share * share * share), save);
    }

    private bool Save(LockKey name, long token, long number, ReadOnlyMemory<byte> state)
    {
        // It never waits.
        if (!inner.SaveAsync(name, token, number, state).Result)
            return false;
        bool isNew = numbers.GetValueOrDefault(name) < number;
        numbers[name] = number;
        if (isNew)
            audit.Look(name, StateRecord.Decode(state) with { Token = token });
        return true;
    }
}

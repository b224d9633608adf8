using Paxtor.JobQueues;

namespace Paxtor.EntityFrameworkCore;

/// <summary>Keeps a <see cref="RelayLoop"/> running for each listed database. Thread-safe.</summary>
internal sealed class RelayLoops(OutboxTarget[] targets, TimeSpan pollInterval)
{
    private readonly PollLimits limits = new(pollInterval, targets[0].Log);
    private readonly Lock gate = new();
    private readonly Dictionary<OutboxSource, Dictionary<string, Running>> bySource = [];

    /// <summary>The loops that were removed, and may not have ended yet.</summary>
    private readonly List<Task> ending = [];

    /// <summary>The loops by the key, name and location of their address. It is replaced, never changed.</summary>
    private volatile ILookup<string, RelayLoop>? byAddress;

    /// <summary>Starts the loops of new databases, and stops those of databases that are no longer listed.</summary>
    /// <param name="lists">The databases of some sources. Together, so that the first polls know their number.</param>
    public void Update(IEnumerable<(OutboxSource Source, Dictionary<string, OutboxDatabase> Databases)> lists)
    {
        lock (gate)
        {
            ending.RemoveAll(static task => task.IsCompletedSuccessfully);
            foreach ((OutboxSource source, Dictionary<string, OutboxDatabase> databases) in lists)
                Update(source, databases);
            Running[] all = [.. bySource.Values.SelectMany(static loops => loops.Values)];
            limits.Databases = all.Length;
            byAddress = all.SelectMany(static running => EntriesOf(running.Loop))
                .ToLookup(static entry => entry.Text, static entry => entry.Loop, StringComparer.Ordinal);
            foreach (Running running in all)
                running.Start();
        }
    }

    /// <summary>Wakes the loops of an address, and returns whether there are any.</summary>
    public bool TryWake(OutboxAddress address, bool isInTransaction)
    {
        ILookup<string, RelayLoop>? loops = byAddress;
        if (loops is null)
            return false;
        RelayLoop[] found = [.. loops[loops.Contains(address.Key) ? address.Key : address.Name]];

        // A relay may have a login of its own. But where several logins share a location, each has its own table.
        if (found.Length == 0 && loops[address.Location].Count() == 1)
            found = [.. loops[address.Location]];
        foreach (RelayLoop loop in found)
            loop.Wake(isInTransaction, isCertain: found.Length == 1);
        return found.Length > 0;
    }

    public List<RelayLoop> Of(IEnumerable<OutboxSource> sources)
    {
        lock (gate)
            return [.. sources.Where(bySource.ContainsKey).SelectMany(s => bySource[s].Values).Select(r => r.Loop)];
    }

    public Task StopAsync()
    {
        lock (gate)
        {
            ending.AddRange(bySource.Values.SelectMany(static loops => loops.Values).Select(static r => r.StopAsync()));
            bySource.Clear();
            return Task.WhenAll(ending);
        }
    }

    private static IEnumerable<(string Text, RelayLoop Loop)> EntriesOf(RelayLoop loop)
    {
        OutboxAddress? address = loop.Relay.Database.Address;
        string[] texts = address is null ? [] : [address.Key, address.Name, address.Location];
        return texts.Distinct(StringComparer.Ordinal).Select(text => (text, loop));
    }

    private void Update(OutboxSource source, Dictionary<string, OutboxDatabase> databases)
    {
        Dictionary<string, Running> previous = bySource.GetValueOrDefault(source) ?? [];
        Dictionary<string, Running> current = new(StringComparer.Ordinal);
        foreach ((string key, OutboxDatabase database) in databases)
        {
            if (previous.Remove(key, out Running? running))
                running.Loop.Relay.Database = database;
            else
                running = new Running(new RelayLoop(new OutboxRelay(database, targets), limits, targets[0].Time));
            current.Add(key, running);
        }

        foreach (Running removed in previous.Values)
        {
            ending.Add(removed.StopAsync());
            OutboxLog.Removed(targets[0].Log, source.ContextType.Name, removed.Loop.Relay.Database.Name);
        }

        bySource[source] = current;
    }

#pragma warning disable CA1001 // StopAsync disposes it.
    private sealed class Running(RelayLoop loop)
#pragma warning restore CA1001
    {
        private readonly CancellationTokenSource stop = new();
        private Task? run;

        public RelayLoop Loop => loop;

        public void Start() => run ??= Task.Run(() => loop.RunAsync(stop.Token));

        public async Task StopAsync()
        {
            using (stop)
            {
                // On another thread, because Npgsql connects to the server to cancel a command.
                await Task.Run(stop.Cancel).ConfigureAwait(false);
                await run!.ConfigureAwait(false);
            }
        }
    }
}

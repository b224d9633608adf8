namespace Paxtor.Fixtures;

internal sealed partial class ClusterWriter
{
    /// <summary>Fills the store of PostgreSQL or etcd, and exports it.</summary>
    public async Task WriteOnServerAsync()
    {
        await using (PaxtorNode host = await StartClientAsync("host", Declare))
        {
            await StoreAsync(holder: null, host, half: 0);
            await StoreAsync(holder: null, host, half: 1);
            await WriteKeyPageAsync(host);
            await FailReminderAsync(host);
            await RunJobsAsync(host);
            await WriteJobsAsync(host);
            await WriteBillingAsync(host);
            await WriteQueuesAsync(host);
            await EndWorkersSessionAsync();
        }

        // It refuses while a node has a session. What follows has a lease, so it would not be exported anyway.
        await CommandAsync(["migrate", "export", Path.Combine(target, "migration")]);

        PaxtorNode holder = await StartClientAsync("holder", static o => o.Processes.Add<Keeper>());
        Held.Add(holder);
        foreach (LockKey key in keys.Append(Samples.LongKey))
            Held.Add(await holder.Locks.AcquireAsync(key));
        await holder.Names.Temporary.WhereIsAsync("temporary", ProcessSpec.For<Keeper>());
        await QueueAsync(holder);
        await WriteListingAsync(holder);
    }

    /// <summary>Leaves two snapshots: of an etcd that has lost its data, and after its tokens were raised.</summary>
    public async Task WriteOnEtcdAsync()
    {
        Directory.CreateDirectory(data);
        using EtcdProcess etcd = new(Path.Combine(work, "etcd-member"));
        await etcd.StartEmptyAsync();
        long token = 0;
        await using (PaxtorNode witness = await StartClientAsync("witness", static _ => { }))
        {
            while (token < 100)
                token = await Application.NextTokenAsync(witness);
            await etcd.StartEmptyAsync();
            await UntilAsync(async () => (await EtcdProcess.ListKeysAsync()).Contains("token-floor"));
        }

        await File.WriteAllTextAsync(Path.Combine(target, "rewound-token"), $"{token}\n");
        await EtcdProcess.SaveSnapshotAsync(Path.Combine(data, "rewound.db"));

        await CommandAsync(["tokens", "raise", "--above", "5000000"]);
        await WriteOnServerAsync();
        await EtcdProcess.SaveSnapshotAsync(Path.Combine(data, "filled.db"));
        DataArchive.Pack(data, Path.Combine(target, DataArchive.FileName));
    }
}

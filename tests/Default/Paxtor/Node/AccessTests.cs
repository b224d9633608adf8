using Paxtor.Coordination;
using Paxtor.Foundation.Wire;
using Paxtor.Locks;
using Paxtor.Loop;
using Paxtor.Names;
using Paxtor.Node;
using Paxtor.Quorum.Backup;
using Paxtor.Quorum.Leases;
using Paxtor.Quorum.Storage;
using Paxtor.Quorum.Wire;
using Paxtor.Sessions;
using Paxtor.State;
using Paxtor.Transport;

namespace Paxtor.Tests.Node;

/// <summary>What the roles of operator, member and viewer may do, and what they try all the same.</summary>
public sealed class AccessTests
{
    private static readonly ClusterSecret Secret = ClusterSecret.New();

    private static string Of(AccessRole role, params string[] prefixes) =>
        Secret.Derive(new PeerAccess(role, prefixes.Length == 0 ? null : prefixes)).Reveal();

    private static async Task<LoopbackCluster> StartAsync()
    {
        LoopbackCluster cluster = new() { Secret = Secret.Reveal() };
        await cluster.StartAsync();
        return cluster;
    }

    [Fact]
    public async Task A_viewer_reads_status_locks_and_names_and_changes_nothing()
    {
        await using LoopbackCluster cluster = await StartAsync();
        PaxtorNode member = await cluster.ClientAsync(Of(AccessRole.Member), static o => o.Processes.Add<Idle>());
        await using LockHandle held = await member.Locks.AcquireAsync("story", Wait.Limit);
        Pid named = await PidAsync(
            member,
            member.Names.Name("writer", ProcessSpec.For<Idle>(), new NameOptions { Restart = NameRestart.Permanent })
        );
        PaxtorNode viewer = await cluster.ClientAsync(Of(AccessRole.Viewer));

        Assert.Equal(held.Pid, await viewer.Locks.WhereIsAsync("story"));
        Assert.Equal("\"story\"", Assert.Single(await viewer.ListLocksAsync().ToListAsync()).Key.ToString());
        Assert.Equal(named, Assert.Single(await viewer.Names.ListAsync().ToListAsync()).Pid);
        await Wait.UntilAsync(async () =>
            (await viewer.GetVotersAsync()).All(static v => v is { IsReached: true, HasQuorum: true })
        );
        Assert.False(viewer.Status.SessionValid);
        Assert.NotEmpty((await viewer.ReadBackupAsync(onWait: null, CancellationToken.None)).State.Records);

        AccessDeniedException error = await Assert.ThrowsAsync<AccessDeniedException>(() =>
            viewer.Locks.AcquireAsync("other", Wait.Limit)
        );
        Assert.Contains("member", error.Message);
        await Assert.ThrowsAsync<AccessDeniedException>(() => viewer.Names.RemoveAsync("writer"));
        await Assert.ThrowsAsync<AccessDeniedException>(() => viewer.Admin.RaiseTokensAsync(1L << 50));
        await Assert.ThrowsAsync<AccessDeniedException>(() =>
            PidAsync(viewer, viewer.Names.Name("mine", ProcessSpec.For<Idle>()))
        );
        await Assert.ThrowsAnyAsync<PaxtorException>(() => PidAsync(viewer, named));
        Assert.True(await member.Names.IsAliveAsync("writer"));
    }

    [Fact]
    public async Task A_job_is_read_by_a_viewer_and_changed_by_a_member_whose_prefix_covers_it()
    {
        await using LoopbackCluster cluster = await StartAsync();
        PaxtorNode member = await cluster.ClientAsync(Of(AccessRole.Member, "orders/"));
        PaxtorNode other = await cluster.ClientAsync(Of(AccessRole.Member, "invoices/"));
        PaxtorNode viewer = await cluster.ClientAsync(Of(AccessRole.Viewer));
        LockKey job = "orders/report";
        RunRecord run = new(Schedule.Cron("@daily"), DateTimeOffset.UnixEpoch);
        Operation put = Operation.Put(StateKeys.OfSingleton(job), new StateRecord { Run = run.Encode() }.Encode());
        await OnStoreAsync(member, s => Commit(s, put));

        await member.Jobs.PauseAsync(job);
        foreach (PaxtorNode denied in (PaxtorNode[])[other, viewer])
        {
            await Assert.ThrowsAsync<AccessDeniedException>(() => denied.Jobs.ResumeAsync(job));
            // The voters refuse it too.
            await Assert.ThrowsAsync<AccessDeniedException>(() =>
                denied.OnStoreAsync(s => JobOrders.ResumeAsync(s, job))
            );
        }

        Assert.True(Assert.Single(await viewer.Jobs.ListAsync()).IsPaused);
        await cluster.Log.UntilAsync("reports: The application pauses the job \"orders/report\".");
        Assert.False(cluster.Log.Has("resumes the job"));
    }

    [Fact]
    public async Task A_topic_needs_a_prefix_for_its_name_and_one_for_a_subscribed_class()
    {
        await using LoopbackCluster cluster = await StartAsync();
        IPaxtorTopic<string> host = await JoinAsync(true, "texts", "ear");
        IPaxtorTopic<string> guest = await JoinAsync(false, "texts");
        IPaxtorTopic<string> stranger = await JoinAsync(false, "invoices");

        var messages = await guest.SubscribeAsync();
        await Assert.ThrowsAsync<AccessDeniedException>(() => stranger.SubscribeAsync());
        await Assert.ThrowsAsync<AccessDeniedException>(() => stranger.PublishAsync("no").AsTask());
        await guest.PublishAsync("yes");
        Assert.Equal("yes", (await messages.FirstAsync()).Value);
        await Assert.ThrowsAsync<AccessDeniedException>(() => guest.AddSubscriberAsync<Names.TopicTests.IEar>(1));
        await host.AddSubscriberAsync<Names.TopicTests.IEar>(1);

        async Task<IPaxtorTopic<string>> JoinAsync(bool hosts, params string[] prefixes)
        {
            PaxtorNode node = await cluster.ClientAsync(Of(AccessRole.Member, prefixes), o =>
            {
                o.Listen = "127.0.0.1:0";
                o.Processes.AddPaxtorTopic<string>("texts", hosts).AddClient<Names.TopicTests.IEar>("ear");
            });
            return node.Names.GetTopic<string>(1);
        }
    }

    /// <summary>The requests are written by hand, as a node would that does not check itself.</summary>
    [Fact]
    public async Task Voters_refuse_what_a_role_may_not_do()
    {
        await using LoopbackCluster cluster = await StartAsync();
        PaxtorNode victim = await cluster.ClientAsync(Of(AccessRole.Member));
        await using LockHandle held = await victim.Locks.AcquireAsync("orders/1", Wait.Limit);
        LeaseId lease = SessionOf(victim);
        KeyRange queue = LockQueueKeys.QueueOf("orders/1");
        StoreKey entry = (await OnStoreAsync(victim, s => s.CommitAsync(Transaction.Of(Operation.Get(queue)))))
            .Results[0]
            .First!
            .Key;
        byte[] session = (
            await OnStoreAsync(victim, s => s.CommitAsync(Transaction.Of(Operation.Get(SessionRecord.KeyOf(lease)))))
        )
            .Results[0]
            .First!.Value.ToArray();

        Func<ICoordinationStore, ValueTask>[] attacks =
        [
            s => Commit(s, Operation.Put(WellKnownKeys.TokenBase, new byte[8])),
            s => Commit(s, Operation.Delete(WellKnownKeys.TokenBase)),
            s => Commit(s, Operation.Delete(KeyRange.Prefix(StoreKey.FromText("paxtor/")))),
            s => Commit(s, Operation.Delete(SessionRecord.KeyOf(lease))),
            s => Commit(s, Operation.Put(SessionRecord.KeyOf(lease), session, lease)),
            s => Commit(s, Operation.Delete(entry)),
            s => Commit(s, Operation.Delete(queue)),
            s => Commit(s, Operation.Put(LockQueueKeys.EntryIn(queue, lease, 77), new byte[1], lease)),
            s => Commit(s, Operation.Put(StoreKey.FromText("mine"), new byte[1])),
            // What belongs to no session would never end, and a long lease not for long.
            s => Commit(s, Operation.Put(LockQueueKeys.EntryIn(queue, LeaseId.None, 1), new byte[1])),
            s => Commit(s, Operation.Put(NameKeys.TemporaryClaim("orders/1"), new byte[1])),
            s => s.GrantLeaseAsync(new LeaseId(4712), TimeSpan.FromHours(2)).Discard(),
            s => s.CommitAsync(new Transaction([Compare.CreateIs(entry, 0)], [], [Operation.Delete(entry)])).Discard(),
            s => s.RevokeLeaseAsync(lease),
            s => s.KeepAliveAsync(lease).Discard(),
        ];
        Func<ICoordinationStore, ValueTask>[] writes =
        [
            s => s.GrantLeaseAsync(new LeaseId(4711), TimeSpan.FromSeconds(60)).Discard(),
            s => Commit(s, Operation.Delete(NameKeys.Spec("orders/1"))),
        ];
        PaxtorNode member = await cluster.ClientAsync(Of(AccessRole.Member));
        PaxtorNode limited = await cluster.ClientAsync(Of(AccessRole.Member, "invoices/", "carts/"));
        PaxtorNode viewer = await cluster.ClientAsync(Of(AccessRole.Viewer));
        foreach (PaxtorNode attacker in (PaxtorNode[])[member, limited, viewer])
        {
            for (int i = 0; i < attacks.Length; i++)
            {
                PermissionDeniedException denied = await Assert.ThrowsAsync<PermissionDeniedException>(() =>
                    OnStoreAsync(attacker, attacks[i])
                );
                Assert.True(denied.Message.Contains("operator"), $"attack {i}: {denied.Message}");
            }
        }

        foreach (Func<ICoordinationStore, ValueTask> write in writes)
        {
            await Assert.ThrowsAsync<PermissionDeniedException>(() => OnStoreAsync(viewer, write));
            await OnStoreAsync(member, write);
        }

        await Assert.ThrowsAsync<PermissionDeniedException>(() => OnStoreAsync(limited, writes[1]));
        Assert.True(held.IsHeld);
        Assert.Equal(held.Pid, await viewer.Locks.WhereIsAsync("orders/1"));
        Assert.Contains(cluster.Log.Lines, l => l.Contains("Denied: ") && l.Contains(viewer.Name));
    }

    [Fact]
    public async Task A_member_may_be_limited_to_some_keys()
    {
        await using LoopbackCluster cluster = await StartAsync();
        PaxtorNode host = await cluster.ClientAsync(change: static o =>
        {
            o.Listen = "127.0.0.1:0";
            o.Processes.Add<Idle>();
        });
        PaxtorNode limited = await cluster.ClientAsync(Of(AccessRole.Member, "orders/"));
        foreach (LockKey key in (LockKey[])["orders/1", LockKey.Tuple("orders/eu", 5)])
            await (await limited.Locks.AcquireAsync(key, Wait.Limit)).DisposeAsync();
        foreach (
            LockKey key in (LockKey[])["order", "", 5, LockKey.Tuple(5, "orders/1"), LockKey.From(Array.Empty<int>())]
        )
            Assert.Contains(
                "orders/",
                (
                    await Assert.ThrowsAsync<AccessDeniedException>(() => limited.Locks.AcquireAsync(key, Wait.Limit))
                ).Message
            );

        // The process is started by the other node, whose credential allows all keys.
        await Wait.UntilAsync(() => limited.Processes.Members.Any(m => m.Name == host.Name));
        Assert.Equal(
            host.Name,
            (await PidAsync(limited, limited.Names.Name("orders/writer", ProcessSpec.For<Idle>()))).Node
        );
        AccessDeniedException error = await Assert.ThrowsAsync<AccessDeniedException>(() =>
            PidAsync(limited, limited.Names.Name("writer", ProcessSpec.For<Idle>()))
        );
        Assert.Contains("orders/", error.Message);

        // Nor does the other node start it for one that does not check itself.
        limited.NameService.Host.Access = PeerAccess.Full;
        ContractException refused = await Assert.ThrowsAsync<ContractException>(() =>
            PidAsync(limited, limited.Names.Name("writer", ProcessSpec.For<Idle>()))
        );
        Assert.Contains("orders/", refused.Message);
        Assert.Null(await host.Names.LookupAsync("writer"));
    }

    /// <summary>A leader may note when a lease ends before its session has begun.</summary>
    [Fact]
    public async Task A_session_that_was_slow_to_begin_is_that_of_its_node()
    {
        await using LoopbackCluster cluster = await StartAsync();
        LeaseId lease = new(4713);
        byte[] session = new SessionRecord("slow@x", 1).Encode();
        await OnStoreAsync(cluster.Nodes[0]!, async s =>
        {
            await s.GrantLeaseAsync(lease, Wait.Limit).ConfigureAwait(false);
            await s.CommitAsync(Transaction.Of(Operation.Put(LeaseCheckpoint.KeyOf(lease.Value), new byte[1], lease)))
                .ConfigureAwait(false);
            return await s.CommitAsync(Transaction.Of(Operation.Put(SessionRecord.KeyOf(lease), session, lease)))
                .ConfigureAwait(false);
        });
        PaxtorNode member = await cluster.ClientAsync(Of(AccessRole.Member));
        await Assert.ThrowsAsync<PermissionDeniedException>(() => OnStoreAsync(member, s => s.RevokeLeaseAsync(lease)));
    }

    /// <summary>
    /// A node that may not have a name is not asked for it, though it declares the class and has the fewest names.
    /// </summary>
    [Fact]
    public async Task A_limited_member_is_in_nobodys_way()
    {
        await using LoopbackCluster cluster = await StartAsync();
        static void Host(PaxtorOptions options)
        {
            options.Listen = "127.0.0.1:0";
            options.Processes.Add<Idle>();
        }

        PaxtorNode limited = await cluster.ClientAsync(Of(AccessRole.Member, "orders/"), Host);
        PaxtorNode host = await cluster.ClientAsync(Of(AccessRole.Member), Host);
        await Wait.UntilAsync(() => host.Processes.Members.Any(m => m.Name == limited.Name));
        for (int i = 0; i < 8; i++)
            Assert.Equal(
                host.Name,
                (await PidAsync(host, host.Names.Name($"writer {i}", ProcessSpec.For<Idle>()))).Node
            );
    }

    /// <summary>Reading a key may take long: the voter's loop must not do it for one that nobody may have.</summary>
    [Fact]
    public void Keys_beyond_the_limits_are_not_even_read()
    {
        ProtoWriter request = new();
        byte[] key =
        [
            .. "paxtor/names/t/"u8,
            (byte)KeyKind.Integer,
            0x80,
            0x80,
            0x40,
            .. Enumerable.Repeat((byte)0x55, 1 << 20),
        ];
        StoreCodec.WriteTransaction(request, Transaction.Of(Operation.Delete(new StoreKey(key))));
        string? refusal = new StoreAccess(new StoreLimits()).Refuse(
            new PeerAccess(AccessRole.Member),
            "a@x",
            request.Written,
            state: null!
        );
        Assert.Contains("at most 4096 are allowed", refusal);
    }

    [Fact]
    public async Task Who_changed_what_is_on_record()
    {
        await using LoopbackCluster cluster = await StartAsync();
        PaxtorNode member = await cluster.ClientAsync(Of(AccessRole.Member), static o => o.Processes.Add<Idle>());
        await (await member.Locks.AcquireAsync("formed", Wait.Limit)).DisposeAsync();
        await PidAsync(
            member,
            member.Names.Name("writer", ProcessSpec.For<Idle>(), new NameOptions { Restart = NameRestart.Permanent })
        );
        Assert.True(await member.Names.RemoveAsync("writer"));
        Assert.False(await member.Names.RemoveAsync("writer"));
        await OnStoreAsync(member, s =>
            s.CommitAsync(
                    new Transaction(
                        [Compare.CreateIs(NameKeys.Spec("a"), 1)],
                        [],
                        [Operation.Delete(NameKeys.Spec("a")), Operation.Delete(NameKeys.Spec("b"))]
                    )
                )
                .Discard()
        );
        await cluster.Nodes[0]!.Admin.RaiseTokensAsync(1L << 50);
        Assert.Single(cluster.Log.Lines, l =>
            l.Contains($"{member.Name} (member, from 127.0.0.1:")
            && l.Contains(") removed the permanent actor \"writer\".")
        );
        Assert.Single(cluster.Log.Lines, l =>
            l.Contains(") removed the permanent actor \"a\" and removed the permanent actor \"b\".")
        );
        Assert.Single(cluster.Log.Lines, l => l.Contains("(operator, from ") && l.Contains(") raised the token base"));

        // Two voters are a quorum while the third one still writes its files.
        await Wait.UntilAsync(() => cluster.Log.Lines.Count(l => l.Contains("bootstrapped cluster")) >= 3);
        Assert.Equal(3, cluster.Log.Lines.Count(l => l.Contains("bootstrapped cluster")));

        await cluster.StopAsync(2);
        using (PhysicalDisk disk = PhysicalDisk.OpenDirectory(cluster.DirectoryOf(2)))
            RestoreNote.Write(disk, DateTimeOffset.UnixEpoch, "the backup of Monday");
        await cluster.StartAsync(2);
        Assert.Single(cluster.Log.Lines, l =>
            l.Contains("restored the cluster at 1970-01-01 00:00:00Z from the backup of Monday.")
        );
    }

    private static ValueTask Commit(ICoordinationStore store, Operation operation) =>
        store.CommitAsync(Transaction.Of(operation)).Discard();

    private static LeaseId SessionOf(PaxtorNode node) => node.LockService!.Sessions.Valid!.Lease;

    private static Task OnStoreAsync(PaxtorNode node, Func<ICoordinationStore, ValueTask> action) =>
        OnStoreAsync(node, async s =>
        {
            await action(s).ConfigureAwait(false);
            return true;
        });

    private static async Task<T> OnStoreAsync<T>(PaxtorNode node, Func<ICoordinationStore, ValueTask<T>> action)
    {
        await Wait.UntilAsync(() => node.Status.HasQuorum);
        ICoordinationStore store = node.LockService!.Store;
        TaskCompletionSource<T> done = new(TaskCreationOptions.RunContinuationsAsynchronously);
        store.Loop.Post(
            static s => LoopTasks.Run(s.Store.Loop, RunAsync(s.Store, s.Action, s.Done)),
            (Store: store, Action: action, Done: done)
        );
        return await done.Task.WaitAsync(Wait.Limit);
    }

    private static async ValueTask RunAsync<T>(
        ICoordinationStore store,
        Func<ICoordinationStore, ValueTask<T>> action,
        TaskCompletionSource<T> done
    )
    {
        try
        {
            done.SetResult(await action(store).ConfigureAwait(false));
        }
        catch (Exception e)
        {
            done.SetException(e);
        }
    }

    /// <summary>Calls the process, and so has it started.</summary>
    private static Task<Pid> PidAsync(PaxtorNode node, ProcessRef process) =>
        node.Processes.Get<IIdle>(process, Deadlines.PatientCalls).WhoAsync().AsTask();

    [ProcessContract]
    internal interface IIdle
    {
        ValueTask<Pid> WhoAsync();
    }

    [Process("access.idle")]
    internal sealed class Idle(ProcessContext context) : IIdle
    {
        public ValueTask<Pid> WhoAsync() => new(context.Self);
    }
}

internal static class ValueTaskExtensions
{
    public static async ValueTask Discard<T>(this ValueTask<T> task) => await task.ConfigureAwait(false);
}

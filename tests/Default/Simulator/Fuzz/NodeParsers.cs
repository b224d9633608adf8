using Paxtor;
using Paxtor.Coordination;
using Paxtor.Foundation.Wire;
using Paxtor.Locks;
using Paxtor.Names;
using Paxtor.Processes;
using Paxtor.Quorum.Leases;
using Paxtor.Quorum.Membership;
using Paxtor.Quorum.Storage;
using Paxtor.Quorum.Tests.Voter.Kit;
using Paxtor.Quorum.Wire;
using Paxtor.Raft;
using Paxtor.Sessions;
using Paxtor.Testing;
using Paxtor.Testing.Network;
using Paxtor.Tests.Processes.Remoting;
using Paxtor.Transport;

namespace Fuzz;

/// <summary>
/// A whole node in the simulator, with a peer that sends any frames. The frames may cost the peer its connection and
/// the node nothing.
/// </summary>
internal static class NodeParsers
{
    // Most of the time would go into making files.
    private static readonly StorageOptions SmallFiles = new()
    {
        SegmentBytes = 32 << 10,
        EntryBytesMax = 16 << 10,
        BackgroundStepBytes = 32 << 10,
    };
    private const string Voter = "v2@sim";
    private static readonly Pid Far = new("raw@sim", 1, 7);

    public static Parser[] All { get; } =
    [
        new("member", static input => Run(input, Far.Node), [.. MemberSeeds()])
        {
            ExtraBytes = 32 << 20,
            Mutations = 100,
        },
        new("voter", static input => Run(input, Voter), [.. VoterSeeds()]) { ExtraBytes = 64 << 20, Mutations = 50 },
    ];

    private static List<byte[]> Run(byte[] input, string name)
    {
        SimulatedClusterOptions options = new()
        {
            Voters = name == Voter ? 3 : 1,
            Clients = 0,
            Processes = new ProcessOptions().Add<Echo>(),
        };
        SimulatedCluster cluster = new(new Simulation(1), options) { StorageOptions = SmallFiles };
        cluster.Fabric.DropsMalformed = true;
        cluster.Start();
        SimulatedNode node = cluster.Nodes[0];
        Until(cluster, () => node.ProcessRuntime!.Remoting!.Members.Count == cluster.Nodes.Count);
        if (name == Voter)
            cluster[Voter].Kill();
        RawPeer peer = new(cluster, name, node);
        Until(cluster, () => peer.IsConnected);
        peer.Send(FrameSamples.Written(static w => new HelloFrame { Version = 3, Serializer = "json" }.Write(w)));
        cluster.Simulation.RunFor(TimeSpan.FromMilliseconds(5));
        if (name == Voter)
            Join(node, peer, MemberKey.Load(cluster[Voter].Disk!));
        else
            Talk(node);
        cluster.Simulation.RunFor(TimeSpan.FromMilliseconds(5));
        Exception? invariant = null;
        cluster.OnNodeFailed = (_, error) =>
            invariant =
                error is RaftInvariantException && name == Voter
                    ? error
                    : throw new SimulationException($"The node has ended: {error.Message}", error);
        foreach (byte[] frame in Split(input))
        {
            if (!peer.Send(frame))
                break;
            cluster.Simulation.RunFor(TimeSpan.FromMilliseconds(5));
        }

        cluster.Simulation.RunFor(TimeSpan.FromSeconds(2));
        return peer.Received;
    }

    /// <summary>
    /// Takes the place of a voter. What such a peer says about the log may end a voter, but only as a broken rule of
    /// Raft.
    /// </summary>
    private static void Join(SimulatedNode node, RawPeer peer, MemberKey key)
    {
        StoredIdentity identity = IdentityStore.Load(node.Disk!)!;
        peer.Send(
            FrameSamples.Written(
                new FormationFrame
                {
                    Name = Voter,
                    ClusterId = identity.ClusterId,
                    State = FormationState.Formed,
                    MemberId = 2,
                    PublicKey = key.PublicKey,
                    Proof = key.Sign(MemberProof.Of(Voter, peer.Binding.Span)),
                    Voters = [.. identity.Voters.Select(static v => new FormationVoter(v.Name, v.Id))],
                }.Write
            )
        );
    }

    /// <summary>Calls of the node to the peer, which may answer them.</summary>
    private static void Talk(SimulatedNode node)
    {
        _ = node.Run(async () =>
        {
            await node
                .Processes.StartAsync(ProcessSpec.For<Echo>(), new StartOptions { Name = "echo" })
                .ConfigureAwait(true);
            IEcho echo = node.Processes.Get<IEcho>(Far);
            _ = Ignore(node.Locks.AcquireAsync("l"));
            _ = Ignore(
                node.Processes.Get<IEcho>(
                        node.Names.Name(
                            "n",
                            ProcessSpec.For<Echo>(),
                            new NameOptions { Restart = NameRestart.Permanent }
                        )
                    )
                    .AddAsync(1)
                    .AsTask()
            );
            _ = Ignore(echo.AddAsync(1).AsTask());
            _ = Ignore(echo.ReferAsync(ProcessRef.Named("x")).AsTask());
            _ = Ignore(echo.ListAsync(["x"], CancellationToken.None).AsTask());
            await echo.TellAsync(Far).ConfigureAwait(true);
            _ = Ignore(node.Processes.StartAsync(ProcessSpec.For<Echo>(), new StartOptions { Node = Far.Node }));
            _ = Ignore(ReadAllAsync(echo));
        });
    }

    private static async Task ReadAllAsync(IEcho echo)
    {
        await foreach (ExitReason _ in echo.EndsAsync(ExitReason.Killed).ConfigureAwait(true))
        {
            // Until the peer ends it.
        }
    }

    private static async Task Ignore(Task task) =>
        await task.ConfigureAwait(
            ConfigureAwaitOptions.ContinueOnCapturedContext | ConfigureAwaitOptions.SuppressThrowing
        );

    /// <summary>What the node itself sends, answers to its calls, and one frame of each other kind.</summary>
    private static IEnumerable<byte[]> MemberSeeds()
    {
        foreach (byte[] sent in Run([], Far.Node))
            yield return Join(sent);
        for (uint index = 0; index < 6; index++)
        {
            RequestId id = new(index, 1);
            yield return Join(FrameSamples.Written(w => new ReplyFrame { Id = id, Payload = [8, 2] }.Write(w)));
            yield return Join(
                FrameSamples.Written(w =>
                    new ReplyFrame
                    {
                        Id = id,
                        Status = ReplyStatus.Faulted,
                        Fault = FrameSamples.Fault,
                    }.Write(w)
                )
            );
            yield return Join(
                FrameSamples.Written(w =>
                {
                    int mark = ItemFrame.Begin(w, id);
                    ExitReasonSeed(w);
                    w.EndMessage(mark);
                })
            );
        }

        foreach (byte[] frame in FrameSamples.All().Concat(CodecSamples.All).Concat(Requests()))
            yield return Join(frame);
    }

    /// <summary>What a member writes into the store, and other nodes read.</summary>
    private static IEnumerable<byte[]> Requests()
    {
        byte[] claim = new ClaimRecord(Far, "echo", 1_000, 0).Encode();
        byte[] spec = new SpecRecord("echo", [], OnLost.FailFast, 0).Encode();
        byte[] entry = new LockQueueRecord(Far, 1_000).Encode(new ProtoWriter());
        Operation[] writes =
        [
            Operation.Put(
                SessionRecord.KeyOf(new LeaseId(7)),
                new SessionRecord(Far.Node, 1) { Endpoint = "h:1", Classes = [1] }.Encode()
            ),
            Operation.Put(NameKeys.PermanentClaim("n"), claim),
            Operation.Put(NameKeys.Spec("n"), spec),
            Operation.Put(LockQueueKeys.EntryIn(LockQueueKeys.QueueOf("l"), new LeaseId(7), 1), entry),
            Operation.Put(WellKnownKeys.TokenBase, new byte[8]),
            Operation.Put(LeaseCheckpoint.KeyOf(7), new LeaseCheckpoint(1, 1, 1_000, false).Encode()),
            Operation.Delete(KeyRange.Prefix(default)),
        ];
        foreach (Operation write in writes)
            yield return Request(RequestOperation.Write, w => StoreCodec.WriteTransaction(w, Transaction.Of(write)));
        yield return Request(RequestOperation.Read, static w =>
            StoreCodec.WriteTransaction(w, Transaction.Of(Operation.Get(KeyRange.Prefix(default))))
        );
        yield return Request(RequestOperation.Write, static w =>
            StoreCodec.WriteGrantLease(w, new LeaseId(7), TimeSpan.FromSeconds(5))
        );
        yield return Request(RequestOperation.KeepAlive, static w => StoreCodec.WriteKeepAlive(w, new LeaseId(7)));
        yield return Request(RequestOperation.Status, static _ => { });
        byte[] target = FrameSamples.Written(static t =>
            StoreCodec.WriteWatchRequest(t, new WatchRequest(KeyRange.Prefix(default), 1))
        );
        yield return FrameSamples.Written(w => new WatchOpenFrame { Watch = 1, Target = target }.Write(w));
    }

    private static byte[] Request(RequestOperation operation, Action<ProtoWriter> write)
    {
        byte[] payload = FrameSamples.Written(write);
        return FrameSamples.Written(writer =>
        {
            new RequestFrame
            {
                Id = 5,
                Operation = operation,
                RemainingMilliseconds = 1_800,
            }.WriteHead(writer, payload.Length);
            writer.Raw(payload);
        });
    }

    private static IEnumerable<byte[]> VoterSeeds()
    {
        foreach (RaftMessage message in (RaftMessage[])[CodecSamples.Append, CodecSamples.Reject, CodecSamples.Vote])
            yield return Join(CodecSamples.Of(message with { From = 2, To = 1 }));
        foreach (RaftMessageType type in Enum.GetValues<RaftMessageType>())
            yield return Join(
                CodecSamples.Of(
                    new RaftMessage
                    {
                        Type = type,
                        From = 2,
                        To = 1,
                        Term = 2,
                        LogIndex = 3,
                        LogTerm = 1,
                        Commit = 3,
                        Context = 1,
                    }
                )
            );
        foreach (byte[] frame in CodecSamples.All)
            yield return Join(frame);
    }

    private static void ExitReasonSeed(ProtoWriter writer) =>
        Paxtor.Processes.ExitReasonCodec.Write(writer, 1, ExitReason.Killed);

    private static byte[] Join(params byte[][] frames) =>
        [.. frames.SelectMany(static f => (byte[])[(byte)Math.Min(f.Length, 255), .. f])];

    private static IEnumerable<byte[]> Split(byte[] input)
    {
        for (int at = 0, frames = 0; at < input.Length && frames < 20; frames++)
        {
            int length = input[at] == 255 ? input.Length : input[at];
            int end = Math.Min(input.Length, at + 1 + length);
            yield return input[(at + 1)..end];
            at = end;
        }
    }

    private static void Until(SimulatedCluster cluster, Func<bool> condition)
    {
        if (!cluster.Simulation.RunUntil(condition, TimeSpan.FromMinutes(1)))
            throw new InvalidOperationException("The simulated cluster did not start.");
    }

    private sealed class RawPeer : INetworkHandler
    {
        private readonly SimulatedLoop loop;
        private readonly SimulatedNetwork network;
        private PeerId peer;

        public RawPeer(SimulatedCluster cluster, string name, SimulatedNode to)
        {
            loop = cluster.Simulation.CreateLoop(name);
            network = cluster.Fabric.CreateNetwork(name, loop);
            loop.RunNow(() =>
            {
                peer = network.Open(to.Name, "sim:1");
                network.Start(this);
            });
        }

        public bool IsConnected => network.IsConnected(peer);

        public ReadOnlyMemory<byte> Binding => network.InfoOf(peer).Binding;

        public List<byte[]> Received { get; } = [];

        public bool Send(byte[] frame)
        {
            loop.RunNow(() =>
            {
                network.TrySend(peer, frame);
                network.Flush();
            });
            return IsConnected;
        }

        public void OnConnected(PeerId connected) { }

        public void OnDisconnected(PeerId disconnected) { }

        public void OnFrame(PeerId from, ReadOnlySpan<byte> frame) => Received.Add(frame.ToArray());
    }
}

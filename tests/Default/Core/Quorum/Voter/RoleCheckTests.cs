using Microsoft.Extensions.Logging;
using Paxtor.Quorum.Access;
using Paxtor.Quorum.StateMachine;
using Paxtor.Quorum.Tests.Voter.Kit;
using Paxtor.Quorum.Wire;
using Paxtor.Testing;
using Paxtor.Transport;

namespace Paxtor.Quorum.Tests.Voter;

/// <summary>How voters hold a client to its role, and what they log of it.</summary>
public sealed class RoleCheckTests
{
    private const string Peer = "raw@sim";
    private readonly TestLog log = new(LogLevel.Trace);

    /// <summary>A follower that lags allows what the leader knows better.</summary>
    [Fact]
    public void Leader_ChecksWhatAFollowerForwards()
    {
        ClusterRun run = Started(
            new PeerAccess(AccessRole.Member, ["a"]),
            static (client, state) => state.Revision > 1 ? client : null,
            out HashSet<string> blind
        );
        run.Put(run.Client, "k", "v");
        SimulatedNode follower = run.Followers.First();
        blind.Add(follower.Name);
        RawPeer peer = new(run, Peer);
        peer.Send(follower, RawPeer.Put(1, "mine"));
        run.Until(() => peer.Responses.Any(), "an answer");
        Assert.Equal(
            (ResponseStatus.Denied, "raw@sim: member of the keys a…"),
            (peer.Responses.Single().Status, peer.Responses.Single().Message)
        );
        Assert.Null(run.Get(run.Client, "mine"));
        Assert.Single(log.Lines, static l => l.Contains(": Denied: ", StringComparison.Ordinal));
    }

    [Fact]
    public void DeniedRequests_AreLoggedAtABoundedRate()
    {
        ClusterRun run = Started(new PeerAccess(AccessRole.Viewer), static (client, _) => client, out _);
        RawPeer peer = new(run, Peer);
        peer.Send(run.Leader!, [.. Enumerable.Range(1, 1000).Select(static i => RawPeer.Put((ulong)i, "k"))]);
        run.Until(() => peer.Responses.Count() == 1000, "all answers");
        Assert.Single(log.Lines);
        run.For(TimeSpan.FromSeconds(11));
        peer.Send(run.Leader!, RawPeer.Put(1001, "k"));
        run.Until(() => peer.Responses.Count() == 1001, "an answer");
        Assert.Contains(" 1000 requests", log.Lines.Last(), StringComparison.Ordinal);
    }

    /// <summary>A client that uses the number of its request again does not hide what the first one did.</summary>
    [Fact]
    public void Change_IsOnRecord_WhateverElseHasItsNumber()
    {
        ClusterRun run = Started(new PeerAccess(AccessRole.Member), static (_, _) => null, out _);
        RawPeer peer = new(run, Peer);
        peer.Send(
            run.Leader!,
            RawPeer.Put(7, "recorded"),
            RawPeer.Request(7, RequestOperation.Status, static _ => { })
        );
        run.Until(() => peer.Responses.Count() == 2, "the answers");
        Assert.EndsWith(
            ": raw@sim (member, from an unknown address) wrote it. ",
            Assert.Single(log.Lines),
            StringComparison.Ordinal
        );
    }

    [Fact]
    public void Viewer_CannotPassForAVoter()
    {
        ClusterRun run = Started(new PeerAccess(AccessRole.Viewer), static (_, _) => null, out _);
        run.Cluster.Fabric.DropsMalformed = true;
        RawPeer peer = new(run, Peer);
        peer.Send(
            run.Leader!,
            CodecSamples.Written(static w => new FormationFrame { Name = Peer, Voters = [new("v1@sim", 1)] }.Write(w))
        );
        run.Until(() => peer.Disconnects == 1, "the connection to be dropped");
        Assert.Null(run.Leader!.Voter!.Status.Problem is { Length: > 0 } problem ? problem : null);
    }

    private ClusterRun Started(
        PeerAccess access,
        Func<string, StoreStateMachine, string?> refuse,
        out HashSet<string> blind
    )
    {
        HashSet<string> allowing = blind = [];
        ClusterRun run = new();
        run.Cluster.Fabric.AccessOf = name => name == Peer ? access : PeerAccess.Full;
        run.Cluster.AdjustVoter = o =>
            o with
            {
                Access = new Rules((client, state) => allowing.Contains(o.Name) ? null : refuse(client, state)),
                AuditLog = log,
            };
        run.Cluster.Start();
        run.WaitForLeader();
        log.Clear();
        return run;
    }

    private sealed class Rules(Func<string, StoreStateMachine, string?> refuse) : IStoreAccess
    {
        public string? Refuse(PeerAccess access, string peer, ReadOnlySpan<byte> request, StoreStateMachine state) =>
            refuse($"{peer}: {access}", state);

        public RecordedChange? Describe(ReadOnlySpan<byte> request) =>
            request.IndexOf("recorded"u8) >= 0 ? new RecordedChange("wrote it", null) : null;
    }
}

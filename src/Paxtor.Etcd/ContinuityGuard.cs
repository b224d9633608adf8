using Microsoft.Extensions.Logging;
using Paxtor.Coordination;
using Paxtor.Etcd.Wire;
using Paxtor.Foundation.Loop;

namespace Paxtor.Etcd;

/// <summary>
/// Checks that all responses come from one etcd cluster whose history only grows. Otherwise the node must have no
/// session.
/// </summary>
/// <remarks>
/// <para>A cluster that is restored from a snapshot keeps the leases of the snapshot and, with the same flags, its id.
/// Only the revision shows that locks were forgotten, and that tokens would be given again.</para>
/// <para>The node goes on when the token base is at least the greatest token that it knew of. It is not enough that the
/// revision catches up, because other nodes may have seen a greater one.</para>
/// </remarks>
[OnLoop]
internal sealed partial class ContinuityGuard(ILogger logger)
{
    /// <summary>The cluster of each endpoint, by its last response. A failure does not erase it.</summary>
    private readonly Dictionary<Uri, ulong> clusters = [];

    /// <summary>The cluster that <see cref="Revision"/> belongs to. 0 before the first response.</summary>
    private ulong cluster;

    /// <summary>
    /// The number of times that the history broke. Responses to earlier requests may belong to either.
    /// </summary>
    private int epoch;

    private long tokenBase;

    /// <summary>The token base that the node waits for; 0 if it does not wait.</summary>
    private long required;

    /// <summary>Why the node waits for <see cref="required"/>.</summary>
    private string cause = "";

    /// <summary>Whether the token keys have ever allowed this node a session.</summary>
    private bool wasAllowed;

    private volatile string problem = "";

    /// <summary>The id of the etcd cluster. 0 before the first response. Thread-safe.</summary>
    public ulong Cluster => Volatile.Read(ref cluster);

    /// <summary>The highest revision that the cluster is known to have reached.</summary>
    public long Revision { get; private set; }

    /// <summary>Whether the endpoints belong to several clusters. Then no request may be sent to any.</summary>
    public bool IsSplit { get; private set; }

    /// <summary>Why the node must have no session, with the remedy; empty if it may have one. Thread-safe.</summary>
    public string Problem => problem;

    /// <summary>Whether the node must have no session.</summary>
    public bool IsBlocked => problem.Length > 0;

    /// <summary>Called when <see cref="Problem"/> has changed. What was read before may not be true any more.</summary>
    public Action? OnChanged { get; set; }

    /// <summary>
    /// Called with a transaction that stops the other nodes, whenever a read shows that it is missing.
    /// </summary>
    public Action<Transaction>? OnFloorMissing { get; set; }

    /// <summary>
    /// What the response to a request that is sent now must reach. Responses overtake each other, so they are not
    /// compared with what is known when they arrive.
    /// </summary>
    public Expectation Expected => new(epoch, Revision, tokenBase);

    /// <summary>
    /// Checks the cluster of a response whose revision may lag, as those of keep-alives and watches do.
    /// </summary>
    /// <returns>Whether the response may be used.</returns>
    public bool Admit(Uri endpoint, ResponseHeader header)
    {
        // Some refusals have an empty header.
        if (header.Cluster == 0 || (header.Cluster == cluster && clusters.GetValueOrDefault(endpoint) == cluster))
            return !IsSplit;
        clusters[endpoint] = header.Cluster;
        if (cluster == 0)
            cluster = header.Cluster;
        IsSplit = clusters.Values.Any(id => id != header.Cluster);
        if (IsSplit || header.Cluster == cluster)
        {
            Update();
            return !IsSplit;
        }

        ulong former = cluster;
        cluster = header.Cluster;
        Break($"etcd was restored or replaced: its cluster id is {cluster:x}, but this node has used {former:x}.");
        return false;
    }

    /// <summary>Checks a linearizable response.</summary>
    /// <returns>Whether the response may be used.</returns>
    public bool Admit(Uri endpoint, ResponseHeader header, Expectation expected)
    {
        if (expected.Epoch != epoch || !Admit(endpoint, header))
            return false;
        if (header.Revision < expected.Revision)
        {
            Break(
                $"etcd was restored from a snapshot or has lost data: {endpoint} is at revision {header.Revision}, but this node has seen revision {Revision}."
            );
            return false;
        }

        Reach(header.Revision);
        return true;
    }

    /// <summary>Records a revision from a response that was admitted.</summary>
    public void Reach(long revision) => Revision = Math.Max(Revision, revision);

    /// <summary>Checks the token keys in a linearizable response that was admitted.</summary>
    /// <returns>Whether the response may be used.</returns>
    public bool Admit(TokenKeys keys, Expectation expected)
    {
        if (keys.Base is not { } read)
            return true;
        if (read < expected.TokenBase)
        {
            Break(
                $"etcd was restored from a snapshot or has lost data: its token base is {read}, but this node has seen {tokenBase}."
            );
            return false;
        }

        tokenBase = Math.Max(tokenBase, read);
        if (keys.Floor > Math.Max(required, tokenBase))
        {
            required = keys.Floor;
            if (cause.Length == 0)
                cause = $"etcd was restored or replaced: another node has seen fencing tokens up to {required} before.";
        }
        else if (tokenBase >= required)
        {
            (required, cause) = (0, "");
        }
        else if (keys.Floor < required && read + keys.Revision < required)
        {
            // A second read has confirmed it. One stale response must not stop all nodes.
            OnFloorMissing?.Invoke(keys.SetFloor(required));
        }

        Update();
        wasAllowed |= !IsBlocked;
        return true;
    }

    /// <summary>
    /// Blocks the node until the tokens are raised, because etcd has another history than it has seen.
    /// </summary>
    public void Break(string why)
    {
        required = Math.Max(required, Math.Max(1, tokenBase + Revision));
        cause = why;
        epoch++;
        Revision = tokenBase = 0;
        Update();
    }

    private void Update()
    {
        string now =
            IsSplit
                ? $"The endpoints belong to different etcd clusters, which would grant the same lock: {string.Join(", ", clusters.Select(static c => $"{c.Key} to {c.Value:x}"))}. List the members of one cluster in Paxtor:Etcd:Endpoints, the same on every node, and restart the nodes. If etcd was restored or replaced, first run 'paxtor tokens raise' (docs/deploy/etcd.md)."
            : required > 0
                ? $"{cause} No lock is granted, because fencing tokens could repeat. Wait for one Paxtor:SessionTimeToLive plus any SessionGrace, so that all former owners have stopped, then run 'paxtor tokens raise --above {required + WellKnownKeys.TokenBaseStep}' with --engine etcd and the endpoints and prefix of this node."
            : "";
        if (now == problem)
            return;
        problem = now;
        if (!IsBlocked)
            LogResumed(logger);
        else if (wasAllowed || IsSplit)
            LogBlocked(logger, now);
        else
            LogWaits(logger, now); // It has lost nothing, and may be the command that raises the tokens.
        OnChanged?.Invoke();
    }

    [LoggerMessage(Level = LogLevel.Error, Message = "This node is abandoning its session. {Problem}")]
    private static partial void LogBlocked(ILogger logger, string problem);

    [LoggerMessage(Level = LogLevel.Warning, Message = "This node cannot begin a session. {Problem}")]
    private static partial void LogWaits(ILogger logger, string problem);

    [LoggerMessage(
        Level = LogLevel.Information,
        Message = "Fencing tokens from etcd are safe again. The node resumes."
    )]
    private static partial void LogResumed(ILogger logger);
}

/// <summary>What a node knew of etcd when it sent a request.</summary>
internal readonly record struct Expectation(int Epoch, long Revision, long TokenBase);

using Microsoft.Extensions.Logging;
using Paxtor.Foundation.Loop;
using Paxtor.Foundation.Time;
using Paxtor.Processes;
using Paxtor.Sessions;
using Paxtor.Transport;

namespace Paxtor.Node;

/// <summary>
/// Watches the other nodes that survive pauses. While one is paused, calls do not time out, because any call may depend
/// on it. When the process of one has ended, its long lease is revoked.
/// </summary>
/// <remarks>
/// A paused process leaves its connections open, and sends nothing. So this node keeps a connection to each of them.
/// </remarks>
[OnLoop]
internal sealed partial class PausingMembers(
    EventLoop loop,
    TcpNetwork network,
    NodeSettings settings,
    ulong directory,
    Func<string, bool> isKeptByQuorum,
    ILogger log
) : IDisposable
{
    /// <summary>How often such nodes, and those that watch them, send a sign of life.</summary>
    public static readonly TimeSpan PingInterval = TimeSpan.FromMilliseconds(200);

    private static readonly TimeSpan Silence = PingInterval * 2.5;

    /// <summary>
    /// Calls wait for that many more looks after a pause, which makes up for the time that it took to notice the pause.
    /// Otherwise each step in a debugger would use up half a second of their timeouts.
    /// </summary>
    private const int LooksAfterPause = 4;

    /// <summary>A node that merely connects, or is busy, is not worth a line in the log.</summary>
    private const int LooksUntilLogged = 10;

    /// <summary>The nodes that this one dials.</summary>
    private readonly Dictionary<string, (PeerId Peer, string Endpoint)> kept = new(StringComparer.Ordinal);
    private readonly HashSet<string> undialable = new(StringComparer.Ordinal);

    /// <summary>The leases that are being revoked, or cannot be.</summary>
    private readonly HashSet<long> reported = [];
    private NodeServices? services;
    private LoopTimer? timer;
    private int looksHeld;
    private int looksToHold;

    public CallClock Calls { get; } = new(loop.Time);

    /// <summary>
    /// Returns the clock of this node if it survives pauses. Its session counts by that clock and its lease by real
    /// time, so within one time to live the clock may leave out no more than the lease is longer.
    /// </summary>
    public static PausingClock? StartClock(NodeSettings settings, ILogger logger)
    {
        if (settings.Pauses is not { Reason: { } reason, Allowance: var allowance })
            return null;
        if (allowance > TimeSpan.Zero)
        {
            LogSurvivesPauses(
                logger,
                settings.Name,
                reason,
                $" If its machine fails, other nodes wait {allowance.TotalMinutes:0} minutes for them."
            );
            // etcd may grant a longer time to live than was asked for.
            TimeSpan window = settings.Session.TimeToLive + settings.Session.Grace + TimeSpan.FromMinutes(2);
            // The session's margin covers the drift of clocks within a time to live, but not within hours.
            return new PausingClock(BootTimeProvider.Instance, allowance * 0.999, window).Start();
        }

        LogSurvivesPauses(logger, settings.Name, reason, "");
        PausingClock clock = PausingClock.StartUnlimited();
        clock.SkipsPauses = false; // until its voter is known to be alone
        return clock;
    }

    /// <summary>Makes a node that has a long lease give it up, if it meets a node of another machine.</summary>
    public static void StopIfShared(PausingClock clock, SessionManager sessions, ILogger logger) =>
        sessions.OnShared = other =>
        {
            clock.SkipsPauses = false;
            sessions.Record = sessions.Record with { Process = "" };
            LogShared(logger, other);
        };

    /// <summary>Whether this object keeps a connection to a node. Then other code must not close it.</summary>
    public bool Keeps(string name) => kept.ContainsKey(name);

    public void Start(NodeServices started)
    {
        services = started;
        network.MayPause = name => started.Members!.Find(name) is { Process.Length: > 0 };
        timer = loop.CreateTimer(static s => ((PausingMembers)s!).Look(), this);
        timer.Arm(PingInterval);
    }

    public void Dispose()
    {
        timer?.Dispose();
        Calls.Hold(false);
    }

    private void Look()
    {
        timer!.Arm(PingInterval);
        Member[] members = [.. services!.Members!.AllSessions.Where(static m => m.Process.Length > 0)];
        long own = services.Sessions.Record.Incarnation;
        string? waitsFor = null;
        foreach (Member member in members.Where(m => m.Name != settings.Name || m.Incarnation != own))
        {
            ProcessMark? mark = ProcessMark.Parse(member.Process);
            // An earlier start held the lock of the data directory as long as it ran. The name alone proves nothing:
            // the voter that this one replaces may still run.
            bool hadDirectory = member.Name == settings.Name && directory != 0 && mark?.Directory == directory;
            bool? exists = mark?.Exists() ?? (hadDirectory ? false : null);
            if (exists == false)
                Revoke(member, mark!.CrashDelay);
            else if (member.Name != settings.Name && IsPaused(member, exists == true))
                waitsFor = member.Name;
        }

        reported.IntersectWith(members.Select(static m => m.Lease.Value));
        foreach ((string name, (PeerId peer, _)) in kept)
        {
            // A node that leaves closes the connection itself, after its last replies.
            if (Array.Exists(members, m => m.Name == name) || network.IsConnected(peer))
                continue;
            kept.Remove(name);
            if (!isKeptByQuorum(name))
                network.Close(peer);
        }

        looksToHold = waitsFor is null ? Math.Max(looksToHold - 1, 0) : LooksAfterPause + 1;
        if (looksToHold == 0)
            looksHeld = 0;
        else if (waitsFor is not null && ++looksHeld == LooksUntilLogged)
            LogPaused(log, waitsFor);
        Calls.Hold(looksToHold > 0);
    }

    private void Revoke(Member member, TimeSpan delay)
    {
        if (settings.Security.Access.Role == AccessRole.Operator && reported.Add(member.Lease.Value))
            services!.CrashNotices.Revoke(member.Name, member.Incarnation, new CrashNotice(member.Lease, delay));
    }

    private bool IsPaused(Member member, bool isHere)
    {
        if (!ReferenceEquals(services!.Members!.Find(member.Name), member))
            return false;
        Keep(member);
        // One that was paused before this node started cannot complete a connection.
        return network.SilenceOf(member.Name) is { } silence
            ? silence >= Silence
            : isHere && network.AwaitsAnswer(member.Name);
    }

    private void Keep(Member member)
    {
        if (
            member.Endpoint is not { } endpoint
            || kept.GetValueOrDefault(member.Name).Endpoint == endpoint
            || isKeptByQuorum(member.Name)
            || undialable.Contains(endpoint)
        )
            return;
        try
        {
            kept[member.Name] = (network.Open(member.Name, endpoint), endpoint);
        }
        catch (TransportException)
        {
            undialable.Add(endpoint); // a call to that node fails with the same exception
        }
    }

    [LoggerMessage(
        EventId = 232,
        Level = LogLevel.Information,
        Message = "The node {Node} survives breakpoints, because {Reason}: during a pause, calls do not time out, and "
            + "it keeps its locks and actors.{Price} Paxtor:SurvivePauses=false turns this off."
    )]
    private static partial void LogSurvivesPauses(ILogger logger, string node, string reason, string price);

    [LoggerMessage(
        EventId = 238,
        Level = LogLevel.Information,
        Message = "This node does not survive breakpoints after all, because it shares its cluster with {Node}, on "
            + "another machine."
    )]
    private static partial void LogShared(ILogger logger, string node);

    [LoggerMessage(
        EventId = 233,
        Level = LogLevel.Information,
        Message = "The node {Node} is paused, as at a breakpoint. Calls do not time out until it continues."
    )]
    private static partial void LogPaused(ILogger log, string node);
}

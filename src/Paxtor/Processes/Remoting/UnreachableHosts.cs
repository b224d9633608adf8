using Microsoft.Extensions.Logging;
using Paxtor.Foundation.Loop;
using Paxtor.Transport;

namespace Paxtor.Processes;

/// <summary>
/// The members with virtual actors to which this node has failed to connect. It dials them until they answer or leave,
/// so that health recovers without another call.
/// </summary>
[OnLoop]
internal sealed partial class UnreachableHosts(Remoting remoting, ILogger log)
{
    /// <summary>Also how long a host may be unreachable unreported, since the member list lags behind a stop.</summary>
    private static readonly TimeSpan Tick = TimeSpan.FromSeconds(2);

    private readonly OrderedDictionary<NodeLink, Outage> outages = [];
    private volatile string? problem;

    /// <summary>Why the node is degraded, or null. Thread-safe.</summary>
    public string? Problem => problem;

    public void OnFailure(NodeLink link, string reason)
    {
        if (outages.TryGetValue(link, out Outage? known))
        {
            known.Reason = reason;
            return;
        }

        Member? host = remoting.Members.Find(link.Name);
        if (host is null || host.Classes.Count == 0 || remoting.Access.Role == AccessRole.Viewer)
            return;
        LoopTimer timer = remoting.Loop.CreateTimer(_ => OnTick(link), null);
        outages.Add(link, new Outage(host, timer) { Reason = reason });
        timer.Arm(Tick);
    }

    public void Forget(NodeLink link)
    {
        if (!outages.Remove(link, out Outage? outage))
            return;
        outage.Timer.Dispose();
        Publish();
        if (outage.IsReported && link.IsConnected)
            LogReachable(log, link.Name);
    }

    private void OnTick(NodeLink link)
    {
        Outage outage = outages[link];
        if (outage.Host.HasLeft)
        {
            Forget(link);
            return;
        }

        if (!outage.IsReported)
            LogUnreachable(log, link.Name, outage.Address, outage.Reason);
        outage.IsReported = true;
        Publish();
        outage.Timer.Arm(Tick);
        link.Connect();
    }

    private void Publish()
    {
        Outage? first = outages.Values.FirstOrDefault(static o => o.IsReported);
        problem = first is null
            ? null
            : $"This node cannot reach the actors and topics at {first.Address}. {first.Reason}";
    }

    [LoggerMessage(
        335,
        LogLevel.Warning,
        "This node cannot reach the actors and topics of {Node} at {Address}, although that node has a session. "
            + "{Reason} If it has crashed, they move when its session expires."
    )]
    private static partial void LogUnreachable(ILogger log, string node, string address, string reason);

    [LoggerMessage(336, LogLevel.Information, "This node reaches {Node} again.")]
    private static partial void LogReachable(ILogger log, string node);

    private sealed class Outage(Member host, LoopTimer timer)
    {
        public Member Host => host;

        public LoopTimer Timer => timer;

        public string Address => host.Endpoint ?? "an unknown address";

        public required string Reason { get; set; }

        public bool IsReported { get; set; }
    }
}

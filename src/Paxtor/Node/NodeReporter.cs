using Paxtor.Foundation.Text;
using Paxtor.Loop;
using Paxtor.Names;
using Paxtor.Processes;
using Paxtor.Sessions;

namespace Paxtor.Node;

/// <summary>Reports the state of a node to other threads: its status, health checks and gauges. Thread-safe.</summary>
internal sealed class NodeReporter(NodeRuntime node)
{
    /// <summary>How often the state of a store is published that does not report its changes.</summary>
    private static readonly TimeSpan PublishInterval = TimeSpan.FromSeconds(1);

    /// <summary>Written only on the loop, and replaced as a whole.</summary>
    private volatile NodeState state = new(VoterRoleNames.Client, "", HasQuorum: false, 0, "");

    public NodeState State => state;

    /// <summary>The events that this node keeps. Null with the embedded quorum, which keeps them itself.</summary>
    public MemberHistory? History { get; private set; }

    public PaxtorNodeStatus Status
    {
        get
        {
            NodeState now = state;
            bool runs = node.Failure.Error is null && !node.Shutdown.HasBegun;
            Session? session = runs ? node.Services?.Sessions.Valid : null;
            string? problem =
                node.Failure.Error is { } error ? error.Message
                : node.Settings.Security.Revocation is { } revocation ? revocation
                : now.Problem.Length > 0 ? now.Problem
                : node.Services?.Sessions.ProtocolProblem;
            return new PaxtorNodeStatus(
                node.Settings.Name,
                now.Role,
                now.Leader.Length > 0 ? now.Leader : null,
                runs && now.HasQuorum,
                session is not null,
                session?.Lease.ToString(),
                now.Revision,
                Secrets.Redact(problem)
            );
        }
    }

    /// <summary>Publishes the first state, and adds the node to the gauges. On the loop.</summary>
    public void Start()
    {
        Publish();
        NodeGauges.Add(node, node.Settings.Name, node.Settings.Cluster);
        ProcessGauges.Add(node.Processes, node.Settings.Cluster);
        NameMetrics.Add(node.Names, node.Settings.Cluster);
        node.Shutdown.Add(StopPhase.Abort, () =>
        {
            NodeGauges.Remove(node);
            ProcessGauges.Remove(node.Processes);
            NameMetrics.Remove(node.Names);
        });
    }

    /// <summary>Follows a store that keeps no events, and reports only changes of its quorum. On the loop.</summary>
    public void PollStore()
    {
        History = new MemberHistory(node.Services.Members!, node.Loop.Time);
        node.Services.Sessions.AnnouncesLeave = true;
        node.Store.ObserveQuorum(_ => Publish());
        node.After(PublishInterval, timer =>
        {
            Publish();
            timer.ArmTick(PublishInterval);
        });
    }

    /// <summary>Reads the state from the engine. On the loop.</summary>
    public void Publish()
    {
        state = node.Engine.ReadState(node);
        if (state.IsSplit)
            node.LoseSession(); // the other cluster does not wait for the time to live
    }

    /// <summary>Waits until this node knows another node as a member.</summary>
    public async Task WhenMemberAsync(string name, CancellationToken cancellationToken)
    {
        TaskCompletionSource found = new(TaskCreationOptions.RunContinuationsAsynchronously);
        IDisposable? registration = null;
        MemberList members = node.Services.Members!;
        await node
            .Loop.RunOnLoopAsync(() =>
            {
                registration = members.Observe(Look);
                Look();
            })
            .ConfigureAwait(false);
        try
        {
            await found.Task.WaitAsync(cancellationToken).ConfigureAwait(false);
        }
        finally
        {
            node.Loop.Post(static r => r.Dispose(), registration!);
        }

        void Look()
        {
            if (members.Find(name) is not null)
                found.TrySetResult();
        }
    }
}

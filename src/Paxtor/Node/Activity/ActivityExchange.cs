using Paxtor.Foundation.Loop;
using Paxtor.Loop;
using Paxtor.Processes;

namespace Paxtor.Node;

/// <summary>Asks the other nodes what they have done in the last minutes, and answers their questions.</summary>
/// <remarks>
/// Every node has connections to the voters. So a voter passes on a question for a node without a connection to the one
/// that asks, and passes the answer back. That opens no connection, and also works for a viewer and for nodes that do
/// not listen.
/// </remarks>
[OnLoop]
internal sealed class ActivityExchange(Remoting remoting, ActivityRecorder recorder) : IActivityHandler
{
    /// <summary>The number of nodes to which a cluster without voters is asked over new connections.</summary>
    public const int MaxDialed = 100;

    /// <summary>The number of times that a node is asked in a round, each time through another voter.</summary>
    private const int Attempts = 3;

    private static readonly TimeSpan AttemptTimeout = TimeSpan.FromMilliseconds(700);

    /// <summary>The age from which a report leaves a visible gap. An answer may miss its round.</summary>
    private static readonly TimeSpan StaleAge = ActivityRecorder.Period * 2;

    /// <summary>The latest answer of each node, also of those that have left since.</summary>
    private readonly Dictionary<string, (IReadOnlyList<ActivitySample> Samples, long At)> reports = [];
    private readonly List<(HashSet<string> Awaited, LoopAutoResetEvent Done)> rounds = [];

    private string Node => remoting.Runtime.Node;

    private TimeProvider Time => remoting.Loop.Time;

    /// <summary>Starts to record at intervals.</summary>
    public void Start() => recorder.Start(Forget);

    public void Close() => recorder.Close();

    /// <summary>Asks all nodes that have a session, and waits about 2 s at most. Needs no quorum.</summary>
    /// <param name="dials">Whether to connect to nodes, because the engine has no voters that could reach them.</param>
    public async ValueTask<ClusterActivity> ReadAsync(bool dials)
    {
        MemberList members = remoting.Members;
        LoopAutoResetEvent done = new(remoting.Loop);
        if (!members.IsLoaded)
        {
            using IDisposable loading = members.Observe(done.Set);
            await done.WaitAsync(AttemptTimeout);
        }

        HashSet<string> awaited = [.. members.All.Select(static m => m.Name).Where(name => name != Node)];
        rounds.Add((awaited, done));
        for (int attempt = 0; attempt < Attempts && awaited.Count > 0; attempt++)
        {
            Ask(awaited, attempt, dials);
            await done.WaitAsync(AttemptTimeout);
        }

        rounds.Remove((awaited, done));
        return ClusterActivity.Of(
            [(TimeSpan.Zero, recorder.Read()), .. reports.Values.Select(r => (Time.GetElapsedTime(r.At), r.Samples))],
            [.. awaited.Where(name => members.Find(name) is not null && IsStale(name)).Order(StringComparer.Ordinal)]
        );
    }

    /// <inheritdoc/>
    public void OnFrame(NodeLink link, ActivityFrame frame, bool isFromViewer)
    {
        bool isAnswer = frame.Samples.Count > 0;
        if (isAnswer && isFromViewer)
            return;
        if (frame.To != Node)
        {
            // Only from its sender, so that no frame can circle.
            if (frame.From == link.Name)
                remoting.LinkOf(frame.To)?.Offer(frame.Encode());
        }
        else if (!isAnswer)
        {
            link.Offer(new ActivityFrame(Node, frame.From, recorder.Read()).Encode());
        }
        else if (frame.From != Node && remoting.Members.Find(frame.From) is not null)
        {
            reports[frame.From] = (frame.Samples, Time.GetTimestamp());
            foreach ((HashSet<string> awaited, LoopAutoResetEvent done) in rounds.ToArray())
            {
                if (awaited.Remove(frame.From) && awaited.Count == 0)
                    done.Set();
            }
        }
    }

    private void Ask(HashSet<string> awaited, int attempt, bool dials)
    {
        NodeLink[] voters =
        [
            .. remoting
                .Members.All.Where(m => remoting.IsKeptByQuorum(m.Name))
                .Select(m => remoting.LinkOf(m.Name))
                .OfType<NodeLink>()
                .Where(static link => link.IsConnected)
                // Those that have answered come first: a stalled voter passes nothing on.
                .OrderBy(link => IsStale(link.Name)),
        ];
        int place = 0;
        foreach (Member member in remoting.Members.All.OrderBy(static m => m.Name, StringComparer.Ordinal))
        {
            bool isDialed = dials && member.Endpoint is not null && place++ < MaxDialed;
            if (!awaited.Contains(member.Name))
                continue;
            ReadOnlySpan<byte> question = new ActivityFrame(Node, member.Name, []).Encode();
            if (remoting.LinkOf(member.Name) is { IsConnected: true } link)
                link.Offer(question);
            else if (isDialed && attempt == 0)
                remoting.LinkTo(member.Name).Send(question, FrameUrgency.MayWait, 0, null);
            else if (voters.Length > 0)
                voters[attempt % voters.Length].Offer(question);
        }
    }

    private bool IsStale(string node) =>
        !reports.TryGetValue(node, out (IReadOnlyList<ActivitySample> Samples, long At) report)
        || Time.GetElapsedTime(report.At) > StaleAge;

    private void Forget()
    {
        foreach ((string node, (_, long at)) in reports)
        {
            if (Time.GetElapsedTime(at) > ActivityRecorder.Period * ActivityRecorder.Periods)
                reports.Remove(node);
        }
    }
}

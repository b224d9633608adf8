using Paxtor.Foundation.Loop;
using Paxtor.Processes;
using Paxtor.Quorum.History;

namespace Paxtor.Node;

/// <summary>
/// The latest events of a cluster whose store keeps none, such as etcd. This node derives them from its list of
/// members, and adds the actions that were made on it.
/// </summary>
[OnLoop]
internal sealed class MemberHistory
{
    /// <summary>
    /// The time after which a node that does not listen counts as joined. Commands such as <c>paxtor locks</c> end
    /// before, and would otherwise fill the list.
    /// </summary>
    private static readonly TimeSpan ShortStay = TimeSpan.FromSeconds(10);

    private readonly TimeProvider clock;
    private readonly EventList events = new();
    private readonly List<(Member Member, DateTimeOffset At)> joining = [];
    private int actions;

    public MemberHistory(MemberList members, TimeProvider clock)
    {
        this.clock = clock;
        members.OnJoined = OnJoined;
        members.OnLeft = OnLeft;
    }

    /// <summary>Returns the newest events, in the order of their times.</summary>
    public IReadOnlyList<HistoryEvent> Read()
    {
        DateTimeOffset now = clock.GetUtcNow();
        foreach ((Member member, DateTimeOffset at) in joining)
        {
            if (now - at >= ShortStay)
                Join(member, at);
        }

        joining.RemoveAll(j => now - j.At >= ShortStay);
        return events.All;
    }

    /// <summary>Adds an action of an operator.</summary>
    public void Add(string node, string change) =>
        Set($"action {++actions}", clock.GetUtcNow(), HistoryKind.Action, node, change);

    private void OnJoined(Member member)
    {
        if (member.Endpoint is null)
            joining.Add((member, clock.GetUtcNow()));
        else
            Join(member, clock.GetUtcNow());
    }

    private void OnLeft(Member member)
    {
        int joined = joining.FindIndex(j => j.Member.Lease == member.Lease);
        if (joined >= 0)
        {
            DateTimeOffset at = joining[joined].At;
            joining.RemoveAt(joined);
            if (member.IsLeaving && clock.GetUtcNow() - at < ShortStay)
                return;
            Join(member, at);
        }

        string text = member.IsLeaving
            ? $"{member.Name} ended its session."
            : $"{member.Name} was lost. It crashed, or did not reach the store in time.";
        Set($"{member.Lease} ended", clock.GetUtcNow(), HistoryKind.SessionEnded, member.Name, text);
    }

    private void Join(Member member, DateTimeOffset at) =>
        Set($"{member.Lease} joined", at, HistoryKind.NodeJoined, member.Name, $"{member.Name} joined.");

    private void Set(string id, DateTimeOffset at, HistoryKind kind, string node, string text) =>
        events.Set(new HistoryEvent(id, at, kind, node, text));
}

using Microsoft.Extensions.Logging.Abstractions;
using Paxtor.Coordination;
using Paxtor.Node;
using Paxtor.Processes;
using Paxtor.Sessions;
using Paxtor.Tests.Fakes;

namespace Paxtor.Tests.Node;

/// <summary>A node derives the events of the cluster from its list of members.</summary>
public sealed class MemberHistoryTests
{
    private readonly FakeWorld world = new(nodes: 1);
    private MemberHistory? history;

    [Fact]
    public void Events_NameWhoJoined_WhoLeft_AndWhoWasLost_ButNoCommandThatSoonEnds()
    {
        world.Ready();
        Put(1, new SessionRecord("before@h", 1) { Endpoint = "h:1" });
        world.A.Loop.RunNow(() =>
        {
            MemberList members = new(world.A.Store, NullLogger.Instance);
            history = new MemberHistory(members, world.A.Loop.Time);
            members.Start();
        });
        world.Run(1);
        Assert.Empty(Texts());

        Put(2, new SessionRecord("web@h", 1) { Endpoint = "h:2" });
        Put(3, new SessionRecord("command@h", 1));
        Put(4, new SessionRecord("client@h", 1));
        Put(5, new SessionRecord("crasher@h", 1));
        world.Run(5);
        Assert.Equal(["web@h joined."], Texts());

        End(3, "command@h", isLeaving: true);
        End(5, "crasher@h", isLeaving: false);
        world.Run(6);
        string[] all =
        [
            "web@h joined.",
            "client@h joined.",
            "crasher@h joined.",
            "crasher@h was lost. It crashed, or did not reach the store in time.",
        ];
        Assert.Equal(all.Order(), Texts().Order());

        End(2, "web@h", isLeaving: true);
        End(1, "before@h", isLeaving: false);
        world.Run(1);
        Assert.Equal(
            ["web@h ended its session.", "before@h was lost. It crashed, or did not reach the store in time."],
            Texts().Skip(all.Length)
        );
    }

    private string[] Texts()
    {
        string[] texts = [];
        world.A.Loop.RunNow(() => texts = [.. history!.Read().Select(static e => e.Text)]);
        return texts;
    }

    private void End(long lease, string node, bool isLeaving)
    {
        if (isLeaving)
            Write(lease, new SessionRecord(node, 1) { IsLeaving = true });
        world.Data.Revoke(new LeaseId(lease));
    }

    private void Put(long lease, SessionRecord record)
    {
        world.Data.Grant(new LeaseId(lease), TimeSpan.FromHours(1));
        Write(lease, record);
    }

    private void Write(long lease, SessionRecord record) =>
        world.Data.Commit(
            Transaction.Of(Operation.Put(SessionRecord.KeyOf(new LeaseId(lease)), record.Encode(), new LeaseId(lease)))
        );
}

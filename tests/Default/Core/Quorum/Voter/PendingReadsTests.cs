using Microsoft.Extensions.Logging.Abstractions;
using Paxtor.Quorum.Connections;
using Paxtor.Quorum.Tests.Voter.Kit;
using Paxtor.Quorum.Voter;
using Paxtor.Testing;

namespace Paxtor.Quorum.Tests.Voter;

public sealed class PendingReadsTests
{
    private readonly PendingReads reads = new(
        new Responder(
            new QuorumVoterOptions { Name = "a", Voters = [new("a", "h:1")] },
            new Outbox(new NoNetwork(), new LocalLink(new Simulation(1).CreateLoop("a"))),
            new AuditTrail(NullLogger.Instance, TimeProvider.System)
        )
    );

    [Fact]
    public void Read_WaitsForItsIndex_AndForWhatClientsWereTold()
    {
        Add(context: 1, atLeast: 12);
        Assert.Null(reads.TakeReady(20));
        reads.Confirm(1, 10);
        Assert.Null(reads.TakeReady(11));
        Assert.NotNull(reads.TakeReady(12));
    }

    /// <summary>
    /// The next leader may not have the entries. If the log stayed shorter, all later reads would wait.
    /// </summary>
    [Fact]
    public void Read_DoesNotWaitForEntriesThatWereLostWithTheLeadership()
    {
        Add(context: 1, atLeast: 12);
        Add(context: 2, atLeast: 0);
        reads.Confirm(1, 10);
        reads.StopLeading();
        reads.Confirm(2, 11);
        Assert.True(reads.TakeReady(9) is { Context: 1, IsOutdated: true });
        Assert.Equal(2UL, reads.TakeReady(11)?.Context);
    }

    private void Add(ulong context, ulong atLeast)
    {
        ReadIndexRound round = new();
        (round.Context, round.AtLeast) = (context, atLeast);
        reads.Add(round);
    }
}

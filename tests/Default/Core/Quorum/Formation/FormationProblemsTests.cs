using Microsoft.Extensions.Logging.Abstractions;
using Paxtor.Quorum.Connections;
using Paxtor.Quorum.Formation;
using Paxtor.Transport;

namespace Paxtor.Quorum.Tests.Formation;

public sealed class FormationProblemsTests
{
    /// <summary>
    /// A voter that was away while all others were replaced may also see problems with single nodes. They do not say
    /// what its operator must do.
    /// </summary>
    [Fact]
    public void ThisVoterWasRemoved_IsShownBeforeOtherProblems()
    {
        FormationProblems problems = new(TimeProvider.System, NullLogger.Instance);
        PeerConnection a = new(new PeerId(0), "a@x"),
            b = new(new PeerId(1), "b@x");
        problems.Record(a, "a@x has lost its disk.", mayPass: false);
        problems.Record(b, "b@x says that this voter was removed.", mayPass: false, isRemoval: true);
        Assert.Equal("b@x says that this voter was removed.", problems.Current);
        problems.Forget(b);
        Assert.Equal("a@x has lost its disk.", problems.Current);
    }
}

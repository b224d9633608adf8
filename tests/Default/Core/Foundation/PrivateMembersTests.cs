using Paxtor.Foundation.DotNetPrivate;

namespace Paxtor.Foundation.Tests;

public sealed class PrivateMembersTests
{
    [Fact]
    public void ThisRuntime_HasThemAll() => Assert.Empty(PrivateMembers.FindLosses());
}

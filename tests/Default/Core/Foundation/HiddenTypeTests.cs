using System.ComponentModel;
using System.Reflection;

namespace Paxtor.Foundation.Tests;

/// <summary>Released types stay public, but IntelliSense omits those that no application needs.</summary>
public sealed class HiddenTypeTests
{
    [Theory]
    [InlineData(typeof(Paxtor.Foundation.Loop.EventLoop))]
    [InlineData(typeof(Paxtor.Raft.RaftNode))]
    [InlineData(typeof(Paxtor.Transport.TcpNetwork))]
    public void InnerLibrary_ShowsNoType(Type member) => Assert.All(member.Assembly.GetExportedTypes(), AssertHidden);

    [Fact]
    public void SessionTypes_AreHidden() =>
        Assert.All([typeof(SessionLoss), typeof(SessionOptions), typeof(SessionState)], AssertHidden);

    private static void AssertHidden(Type type) =>
        Assert.Equal(EditorBrowsableState.Never, type.GetCustomAttribute<EditorBrowsableAttribute>()?.State);
}

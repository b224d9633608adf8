using System.Net.Sockets;

namespace Paxtor.Transport.Tests;

public sealed class EventThreadTests
{
    /// <summary>
    /// The switch is an internal one of .NET. Should a new version lack it, nodes still work, but a blocked thread pool
    /// costs them their sessions again.
    /// </summary>
    [Fact]
    public void Use_OnUnix_IsSupportedByThisRuntime()
    {
        using Socket socket = new(SocketType.Stream, ProtocolType.Tcp);
        EventThread.Use(socket);
        Assert.Equal(!OperatingSystem.IsWindows(), EventThread.IsSupported);
    }
}

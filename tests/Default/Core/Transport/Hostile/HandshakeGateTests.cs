using System.Net.Sockets;
using Microsoft.Extensions.Logging.Abstractions;

namespace Paxtor.Transport.Tests;

/// <summary>Which stranger a full gate closes.</summary>
public sealed class HandshakeGateTests
{
    [Theory]
    [InlineData(200, 0)]
    [InlineData(200, 3)]
    [InlineData(0, 200)]
    public void ManyOfOneKind_ReplaceOnlyOneAnother(int bytesOfPeer, int bytesOfOthers)
    {
        HandshakeGate gate = new(4, 100, new(NullLogger.Instance, "n", TimeProvider.System), TimeProvider.System);
        HandshakePlace[] places = [Enter(bytesOfPeer), .. Enumerable.Repeat(bytesOfOthers, 20).Select(Enter)];
        Array.ForEach(places, static p => p.Socket.Dispose());
        Assert.Equal([places[0], .. places[^3..]], places.Where(static p => p.Kind == PlaceKind.Stranger));

        HandshakePlace Enter(int received) => gate.Enter(new Socket(SocketType.Stream, ProtocolType.Tcp), received);
    }
}

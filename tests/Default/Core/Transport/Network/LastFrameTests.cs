namespace Paxtor.Transport.Tests;

/// <summary>What a peer sends just before it crashes.</summary>
[NeedsLinux("received data that stays readable after a reset")]
public sealed class LastFrameTests
{
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_frame_that_has_arrived_is_handled_although_a_send_fails_first(bool tls)
    {
        using TransportSecurity? secret = tls ? TransportSecurity.FromSecret(ClusterSecret.New()) : null;
        await using var a = new TestNode("a@x", security: secret);
        await using var b = new TestNode("b@x", security: secret);
        PeerId toB = default;
        a.OnConnect = peer => toB = peer;
        PeerId toA = await b.OpenAsync(a);
        await a.UntilConnectedAsync("b@x");
        await b.UntilConnectedAsync("a@x");
        using ManualResetEventSlim busy = new();
        using ManualResetEventSlim closed = new();

        Task<bool> sending = a.RunAsync(n =>
        {
            busy.Set();
            Assert.True(closed.Wait(Wait.Limit));
            // The first write makes the peer's system reset the connection, and the next ones fail.
            for (int i = 0; i < 10; i++)
            {
                n.Network.TrySend(toB, "late"u8);
                n.Network.Flush();
            }

            return true;
        });
        await Wait.UntilAsync(() => busy.IsSet);
        await b.RunAsync(n =>
        {
            Assert.True(n.Network.TrySend(toA, "last"u8));
            n.Network.Flush();
            n.Network.Close(toA);
            return true;
        });
        closed.Set();
        await sending;

        await a.UntilAsync(n => n.Disconnects == 1);
        Assert.Equal([("b@x", "last")], a.Frames);
    }
}

namespace Paxtor.Transport.Tests;

public sealed class ConnectionBindingTests
{
    /// <summary>
    /// The node in the middle has the secret, and connections to both others. What one of them signs for it is of no
    /// use on the connection to the other.
    /// </summary>
    [Fact]
    public async Task Both_ends_of_a_connection_know_its_binding_and_no_other_connection_has_it()
    {
        using TransportSecurity security = TransportSecurity.FromSecret(ClusterSecret.New());
        await using TestNode a = new("a@x", security: security);
        await using TestNode b = new("b@x", security: security);
        await using TestNode middle = new("m@x", security: security);
        byte[][] ends =
        [
            .. await ConnectAsync(a, b),
            .. await ConnectAsync(a, middle),
            .. await ConnectAsync(middle, b),
        ];
        Assert.All(ends, static e => Assert.Equal(32, e.Length));
        Assert.Equal(ends[0], ends[1]);
        Assert.Equal(ends[2], ends[3]);
        Assert.Equal(ends[4], ends[5]);
        Assert.Equal(3, ends.Select(Convert.ToHexString).Distinct().Count());
    }

    [Fact]
    public async Task Without_TLS_there_is_no_binding()
    {
        await using TestNode a = new("a@x");
        await using TestNode b = new("b@x");
        Assert.All(await ConnectAsync(a, b), Assert.Empty);
    }

    private static async Task<byte[][]> ConnectAsync(TestNode dialer, TestNode listener)
    {
        await dialer.OpenAsync(listener);
        await dialer.UntilConnectedAsync(listener.Name);
        await listener.UntilConnectedAsync(dialer.Name);
        return [await BindingOf(dialer, listener.Name), await BindingOf(listener, dialer.Name)];
    }

    private static Task<byte[]> BindingOf(TestNode node, string peer) =>
        node.RunAsync(n =>
            n.Network.InfoOf(Enumerable.Range(0, 10).Select(i => new PeerId(i)).First(p => n.Network.NameOf(p) == peer))
                .Binding.ToArray()
        );
}

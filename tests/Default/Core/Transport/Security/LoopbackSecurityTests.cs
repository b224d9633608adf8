namespace Paxtor.Transport.Tests;

/// <summary>Nodes of one machine that prove their secret to each other without TLS.</summary>
public sealed class LoopbackSecurityTests
{
    private readonly ClusterSecret secret = ClusterSecret.New();

    [Fact]
    public async Task Nodes_with_one_secret_talk_and_know_the_binding_of_their_connection()
    {
        await using TestNode a = New("a@localhost", secret);
        await using TestNode b = New("b@localhost", secret);
        PeerId peer = await a.OpenAsync(b);
        await a.UntilConnectedAsync(b.Name);
        await b.UntilConnectedAsync(a.Name);
        Assert.True(await a.SendAsync(peer, "hello"));
        await b.UntilAsync(static n => n.Frames.Count == 1);
        byte[] binding = await a.RunAsync(n => n.Network.InfoOf(peer).Binding.ToArray());
        Assert.Equal(32, binding.Length);
        Assert.Equal(binding, await b.RunAsync(static n => n.Network.InfoOf(new PeerId(0)).Binding.ToArray()));
    }

    [Fact]
    public async Task A_node_with_another_secret_is_refused()
    {
        await using TestNode a = New("a@localhost", ClusterSecret.New());
        await using TestNode b = New("b@localhost", secret);
        await a.OpenAsync(b);
        await a.Log.UntilAsync("does not know the secret");
        Assert.Equal((0, 0), (a.Connects, b.Connects));
    }

    [Fact]
    public async Task A_stranger_gets_no_more_than_random_bytes_and_a_proof()
    {
        await using TestNode node = New("b@localhost", secret);
        using RawClient stranger = await RawClient.ConnectAsync(node);
        await stranger.SendAsync(new byte[64]);
        Assert.Equal(64, (await stranger.UntilClosedAsync()).Length);
        await node.Log.UntilAsync("does not know the secret");
        Assert.Equal(0, node.Connects);
    }

    /// <summary>A stranger with the port of an ended node passes the proofs of two members on to each other.</summary>
    [Fact]
    public async Task A_proof_counts_on_its_own_connection_alone()
    {
        await using TestNode a = New("a@localhost", secret);
        await using TestNode b = New("b@localhost", secret);
        await using Proxy between = new(b.Port);
        await a.OpenAsync(b.Name, between.Endpoint);
        await a.Log.UntilAsync("does not know the secret");
        Assert.Equal((0, 0), (a.Connects, b.Connects));
    }

    [Fact]
    public void Other_machines_are_refused()
    {
        using TransportSecurity security = TransportSecurity.FromLoopbackSecret(secret);
        security.CheckEndpoint("localhost:1");
        Assert.Throws<TransportException>(() => security.CheckEndpoint("*:1"));
        Assert.Throws<TransportException>(() => security.CheckEndpoint("render1.example:1"));
    }

    private static TestNode New(string name, ClusterSecret secret) =>
        new(name, security: TransportSecurity.FromLoopbackSecret(secret));
}

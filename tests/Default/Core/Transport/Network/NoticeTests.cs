using System.Net.Sockets;
using System.Text;

namespace Paxtor.Transport.Tests;

/// <summary>
/// Notices that a node prepares, and that reach the other node only when they are written to the socket.
/// </summary>
public sealed class NoticeTests
{
    private static readonly CancellationToken None = CancellationToken.None;

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    [NeedsLinux("a socket that two owners write to")]
    public async Task A_notice_arrives_when_its_bytes_are_written(bool encrypted)
    {
        ClusterSecret secret = ClusterSecret.New();
        await using var receiver = new TestNode("a@test", security: Security());
        await using var sender = new TestNode("b@test", security: Security());
        using NoticeConnection first = await PrepareAsync(sender, receiver, "first");
        using NoticeConnection second = await PrepareAsync(sender, receiver, "second");
        await WriteAsync(second);
        await receiver.UntilAsync(static n => n.Notices.Count > 0);
        Assert.Equal(
            [("b@test", sender.Options.Incarnation, "second")],
            await receiver.RunAsync(static n => n.Notices.ToArray())
        );
        Assert.False(first.Ended.IsCompleted);

        TransportSecurity Security() => encrypted ? TransportSecurity.FromSecret(secret) : TransportSecurity.None;
    }

    [Fact]
    public async Task The_end_of_the_receiver_ends_the_connection()
    {
        await using var sender = new TestNode("b@test");
        NoticeConnection prepared;
        await using (var receiver = new TestNode("a@test"))
            prepared = await PrepareAsync(sender, receiver, "never sent");
        await prepared.Ended.WaitAsync(Wait.Limit);
        prepared.Dispose();
    }

    [Fact]
    public async Task A_node_with_another_name_gets_no_notice()
    {
        await using var sender = new TestNode("b@test");
        await using var receiver = new TestNode("a@test");
        TransportException error = await Assert.ThrowsAsync<TransportException>(() =>
            sender.Network.PrepareNoticeAsync("c@test", receiver.Endpoint, "x"u8.ToArray(), None)
        );
        Assert.Contains("c@test", error.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(AccessRole.Member)]
    [InlineData(AccessRole.Viewer)]
    internal async Task A_node_cannot_prepare_the_notice_of_another_one(AccessRole role)
    {
        ClusterSecret secret = ClusterSecret.New();
        TransportSecurity member = TransportSecurity.FromSecret(secret.Derive(new PeerAccess(AccessRole.Member)));
        await using var receiver = new TestNode("a@test", security: TransportSecurity.FromSecret(secret));
        await using var node = new TestNode("b@test", security: member);
        if (role == AccessRole.Member)
        {
            await node.OpenAsync(receiver);
            await receiver.UntilConnectedAsync(node.Name);
        }

        await using var impostor = new TestNode(
            node.Name,
            o => o with { Incarnation = node.Options.Incarnation },
            TransportSecurity.FromSecret(secret.Derive(new PeerAccess(role)))
        );
        await Assert.ThrowsAsync<TransportException>(() => PrepareAsync(impostor, receiver, "not its own"));
        (await PrepareAsync(node, receiver, "its own")).Dispose();
    }

    private static Task<NoticeConnection> PrepareAsync(TestNode from, TestNode to, string text) =>
        from.Network.PrepareNoticeAsync(to.Name, to.Endpoint, Encoding.UTF8.GetBytes(text), None);

    /// <summary>Writes as another process does: to the same socket, without the stream of this one.</summary>
    private static async Task WriteAsync(NoticeConnection prepared)
    {
        using SafeSocketHandle copy = new(prepared.Handle.DangerousGetHandle(), ownsHandle: false);
        using Socket socket = new(copy);
        Assert.Equal(prepared.Notice.Length, await socket.SendAsync(prepared.Notice));
    }
}

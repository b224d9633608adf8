using Microsoft.Extensions.Logging.Abstractions;
using Paxtor.Foundation.Loop;
using Paxtor.Processes;
using Paxtor.Transport;

namespace Paxtor.Tests.Processes.Remoting;

/// <summary>
/// A node that proves who it is and then sends what makes no sense: it costs that connection, and the other node
/// nothing.
/// </summary>
public sealed class HostilePeerTests
{
    [Fact]
    public async Task Garbage_CostsTheConnectionAndNothingElse()
    {
        await using Nodes nodes = await Nodes.StartAsync();
        (_, IProbe probe) = await nodes.ProbeAsync("a", "b", new Board());
        Random random = new(3);
        byte[][] frames = [.. FrameSamples.All()];
        List<Exception> fatal = [];
        using SerialLoop loop = new(TimeProvider.System, 1, fatal.Add);
        TcpNetworkOptions options = new()
        {
            LocalName = "hostile@localhost",
            Incarnation = 5,
            DialBackoffMin = TimeSpan.FromMilliseconds(1),
            DialBackoffMax = TimeSpan.FromMilliseconds(2),
        };
        await using TcpNetwork network = new(loop, options, NullLogger.Instance);
        Stranger stranger = new(network, random, frames);
        network.Start(stranger);
        loop.Post(
            static s => s.network.Open("a@localhost", s.Endpoint),
            (network, Endpoint: nodes.Voter["a@".Length..])
        );
        await stranger.Done.WaitAsync(Wait.Limit);
        for (int i = 1; i <= 100; i++)
            Assert.Equal(i, await probe.AddAsync(1));
        Assert.Empty(fatal);
    }

    [Fact]
    public async Task HelloFrameOfProtocol1_CostsTheConnection_AndTheLogNamesTheNode()
    {
        using TempFolder folder = new();
        TestLog log = new();
        string endpoint = $"127.0.0.1:{OwnPorts.Take(1)[0]}";
        PaxtorOptions options = new()
        {
            Name = "a@127.0.0.1",
            Listen = endpoint,
            DataDirectory = folder["data"],
        };
        options.Quorum.Add(PaxtorOptions.SingleQuorum);
        await using PaxtorNode node = await PaxtorNode.StartAsync(options.Patient(), log);
        List<Exception> fatal = [];
        using SerialLoop loop = new(TimeProvider.System, 1, fatal.Add);
        await using TcpNetwork network = new(loop, new() { LocalName = "old@h", Incarnation = 5 }, NullLogger.Instance);
        network.Start(new Outdated(network));
        loop.Post(n => n.Open(node.Name, endpoint), network);
        await log.UntilAsync($"'old@h' uses protocol 1, but '{node.Name}' uses protocol {NodeProtocol.Current}");
        Assert.True(log.Has("closed its connection to old@h"));
        Assert.Empty(fatal);
    }

    private sealed class Outdated(TcpNetwork network) : INetworkHandler
    {
        public void OnConnected(PeerId peer)
        {
            network.TrySend(
                peer,
                FrameSamples.Written(static w => new HelloFrame { Version = 2, Serializer = "json" }.Write(w))
            );
            network.Flush();
        }

        public void OnDisconnected(PeerId peer) { }

        public void OnFrame(PeerId peer, ReadOnlySpan<byte> frame) { }
    }

    /// <summary>On each connection: a hello, or none, then frames with flipped bytes until it is dropped.</summary>
    private sealed class Stranger(TcpNetwork network, Random random, byte[][] frames) : INetworkHandler
    {
        private const int Losses = 50;
        private readonly TaskCompletionSource done = new(TaskCreationOptions.RunContinuationsAsynchronously);
        private int lost;

        public Task Done => done.Task;

        public void OnConnected(PeerId peer)
        {
            if (random.Next(4) != 0)
                network.TrySend(
                    peer,
                    FrameSamples.Written(static w => new HelloFrame { Version = 3, Serializer = "json" }.Write(w))
                );
            for (int i = 0; i < 200; i++)
            {
                byte[] frame = [.. frames[random.Next(frames.Length)]];
                for (int flips = random.Next(4); flips > 0 && frame.Length > 1; flips--)
                    frame[random.Next(1, frame.Length)] = (byte)random.Next(256);
                network.TrySend(peer, frame);
            }

            network.Flush();
        }

        public void OnDisconnected(PeerId peer)
        {
            if (++lost == Losses)
                done.TrySetResult();
        }

        public void OnFrame(PeerId peer, ReadOnlySpan<byte> frame)
        {
            // Whatever it answers.
        }
    }
}

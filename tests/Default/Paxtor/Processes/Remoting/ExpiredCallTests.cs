using Paxtor.Testing;
using Paxtor.Tests.Names;

namespace Paxtor.Tests.Processes.Remoting;

/// <summary>
/// Local and remote calls that time out while their handler runs. In real time, a stall could let the call expire
/// first, and then the handler is never run.
/// </summary>
public sealed class ExpiredCallTests
{
    private static readonly CallOptions Hasty = new() { Timeout = TimeSpan.FromSeconds(3) };

    private readonly Board board = new();
    private readonly SimulatedCluster cluster = SimulatedNameTests.Start(
        1,
        new ProcessOptions().Add<Probe>().Add<Streamer>()
    );

    private SimulatedNode Caller => cluster["c1@sim"];

    [Theory]
    [InlineData("c1@sim")]
    [InlineData("c2@sim")]
    public void Timeout_CallerIsTold_HandlersTokenIsCancelled(string host) =>
        SimulatedNameTests.Run(cluster, Caller, async () =>
        {
            Pid pid = await Caller.Processes.StartAsync(
                ProcessSpec.For<Probe>(board.Id, ""),
                new StartOptions { Node = host }
            );
            IProbe probe = Caller.Processes.Get<IProbe>(pid, Hasty);
            TimeoutException error = await Assert.ThrowsAsync<TimeoutException>(() =>
                probe.WaitForCancelAsync(CancellationToken.None)
            );
            Assert.Contains("may have been done", error.Message, StringComparison.Ordinal);
            Assert.Equal(1, await probe.AddAsync(1));
            Assert.Contains("cancelled", board.Lines);
        });

    [Theory]
    [InlineData("c1@sim")]
    [InlineData("c2@sim")]
    public void NextItemTakesTooLong_StreamEndsOnBothSides(string host) =>
        SimulatedNameTests.Run(cluster, Caller, async () =>
        {
            Pid pid = await Caller.Processes.StartAsync(
                ProcessSpec.For<Streamer>(board.Id),
                new StartOptions { Node = host }
            );
            await Assert.ThrowsAsync<TimeoutException>(async () =>
            {
                await foreach (int item in Caller.Processes.Get<IStreamer>(pid, Hasty).EventsAsync())
                    Assert.Fail($"{item} came.");
            });
            await Caller.Delay(TimeSpan.FromSeconds(1));
            Assert.Contains("events let go", board.Lines);
        });
}

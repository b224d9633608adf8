using Paxtor.Pool.Members;
using Paxtor.Pool.Workers;

namespace Paxtor.Pool.Tests.Faults;

/// <summary>What the next master would read at each step of a worker's start.</summary>
public sealed class WantedWorkersTests
{
    private const string Node = "pool@a";

    private static readonly WorkerLocation Local = new(new PoolHost("localhost", 2), Node, IsHere: true);

    private readonly WantedWorkers wanted = new("a");

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void NewWorker_CountsFromItsJoin_UnlessItsStartFails(bool failed)
    {
        wanted.BeginStart(Local);
        Assert.Empty(wanted.Read());
        wanted.Join(Node);
        Assert.Equal("a", wanted.Read()[Node].Name);
        wanted.EndStart(Node, failed);
        Assert.Equal(!failed, wanted.Read().ContainsKey(Node));
    }

    [Fact]
    public void LostWorker_OutlastsAFailedRestart_AndRejoinsWithNewSettings()
    {
        WorkerLocation larger = Local with { Settings = new PoolHost("localhost", 8) };
        Join(Local);
        wanted.EndStart(Node, failed: false);

        wanted.BeginStart(larger);
        wanted.EndStart(Node, failed: true);
        Assert.Equal(2, wanted.Read()[Node].Slots);
        Join(larger);
        Assert.Equal(8, wanted.Read()[Node].Slots);
    }

    [Fact]
    public void Worker_DrainedBeforeItsStartCompletes_StaysAway()
    {
        Join(Local);
        wanted.Remove(Node);
        wanted.EndStart(Node, failed: false);
        Assert.Empty(wanted.Read());
    }

    [Fact]
    public void StandbysAndAttachedNodes_AreNoWorkers()
    {
        Join(Local with { IsStandby = true });
        wanted.Join("shop@b");
        Assert.Empty(wanted.Read());
    }

    private void Join(WorkerLocation location)
    {
        wanted.BeginStart(location);
        wanted.Join(location.Node);
    }
}

using System.Runtime.CompilerServices;
using Paxtor.Coordination;

namespace Paxtor.Testing.Tests.Runs.Processes;

/// <summary>
/// What a process has when others are told of its end: no lock, whatever fails or still runs meanwhile.
/// </summary>
public sealed class SimulatedEndTests
{
    private bool refuses;

    [Fact]
    public void ReleaseThatFailsAtFirst_IsTriedAgain_BeforeTheEndIsTold()
    {
        Run(
            (cluster, world, node) =>
                async () =>
                {
                    Pid pid = await node.Processes.StartAsync(ProcessSpec.For<Actor>(world.Id, "", false));
                    await node.Processes.Get<IActor>(pid).ActAsync(ActKind.Lock, pid, 1, null);
                    Assert.Equal(pid, await node.Locks.WhereIsAsync("lock 1"));
                    refuses = true;
                    Task<ExitReason> ended = node.Processes.WaitForExitAsync(pid);
                    node.Processes.Exit(pid, ExitReason.Shutdown);
                    await node.Delay(TimeSpan.FromSeconds(2));
                    Assert.False(ended.IsCompleted);
                    refuses = false;
                    Assert.Equal(ExitReason.Shutdown, await ended);
                    Assert.Null(await node.Locks.WhereIsAsync("lock 1"));
                }
        );
    }

    [Fact]
    public void LockThatIsAskedForWhileTheNameIsReleased_IsRefused()
    {
        Run(
            (cluster, world, node) =>
                async () =>
                {
                    NameOptions here = new() { Placement = c => c.Single(n => n.Member.Name == node.Name) };
                    Pid pid = await node.Names.Temporary.WhereIsAsync(
                        "key",
                        ProcessSpec.For<Actor>(world.Id, "", false),
                        here
                    );
                    await node.Processes.Get<IActor>(pid).ActAsync(ActKind.LockAtEnd, pid, 4, null);
                    refuses = true;
                    Task<ExitReason> ended = node.Processes.WaitForExitAsync(pid);
                    node.Processes.Exit(pid, ExitReason.Shutdown);
                    await node.Delay(TimeSpan.FromSeconds(2));
                    refuses = false;
                    await ended;
                    Assert.Null(await node.Locks.WhereIsAsync("lock 4"));
                    Assert.Equal(1, world.Counts["locks too late"]);
                }
        );
    }

    private void Run(
        Func<SimulatedCluster, ProcessWorld, SimulatedNode, Func<Task>> code,
        [CallerMemberName] string world = ""
    ) =>
        ProcessStory.Run(world, TimeSpan.FromMinutes(2), code, (_, store) =>
            new RefusingStore(store, t => refuses && t.Then.Any(static o => o.Kind == OperationKind.Delete))
        );
}

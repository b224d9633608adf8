using System.Runtime.CompilerServices;
using Paxtor.Coordination;
using Paxtor.Names;

namespace Paxtor.Testing.Tests.Runs.Processes;

/// <summary>The removal of a permanent name ends its process and returns, whatever its host has seen so far.</summary>
public sealed class SimulatedRemovalTests
{
    private const string Host = "c2@sim";

    private static readonly NameOptions OnHost = new()
    {
        Restart = NameRestart.Permanent,
        Placement = static c => c.Single(static n => n.Member.Name == Host),
    };

    private SimulatedCluster cluster = null!;
    private Predicate<Transaction> refuses = static _ => false;
    private Predicate<Transaction> answersLate = static _ => false;

    [Fact]
    public void BeforeItsHostHasReadTheNames()
    {
        refuses = static t => t.Then.Any(static o => o.Range.Start == NameKeys.Permanents);
        Run(
            async (node, name) =>
            {
                Pid pid = (await node.Processes.WhereIsAsync(name))!.Value;
                Task<bool> removed = node.Names.RemoveAsync("key");
                await node.Delay(TimeSpan.FromSeconds(2));
                Assert.False(removed.IsCompleted);
                refuses = static _ => false;
                Assert.True(await removed);
                Assert.False(await node.Processes.IsAliveAsync(pid));
            }
        );
    }

    [Fact]
    public void BeforeItsHostKnowsThatItHasTheName()
    {
        answersLate = static t => t.Then.Any(static o => o.Range.Start == NameKeys.Spec("key") && o.Value.Length > 0);
        Run(
            async (node, name) =>
            {
                Task use = UseAsync(node, name);
                while (!await node.Names.RemoveAsync("key"))
                    await node.Delay(TimeSpan.FromMilliseconds(10));
                await use;
            }
        );
    }

    [Fact]
    public void WhileACallerCreatesItAgainAtOnce()
    {
        Run(
            async (node, name) =>
            {
                Task removals = RemoveOftenAsync();
                while (!removals.IsCompleted)
                    await UseAsync(node, name);
                await removals;

                async Task RemoveOftenAsync()
                {
                    for (int i = 0; i < 20; i++)
                    {
                        await node.Delay(TimeSpan.FromMilliseconds(50));
                        await node.Names.RemoveAsync("key");
                    }
                }
            }
        );
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void WhileItWaitsToMove_ItIsNotCreatedAgain(bool hasMail)
    {
        Run(
            async (node, name) =>
            {
                Pid pid = (await node.Processes.WhereIsAsync(name))!.Value;
                Task busy = node
                    .Processes.Get<IActor>(pid)
                    .CallAsync(pid, 1, TimeSpan.FromSeconds(3), default)
                    .AsTask();
                if (hasMail)
                    node.Processes.Get<IActor>(name).Tell(pid, 2);
                await node.Delay(TimeSpan.FromMilliseconds(100));
                cluster[Host].Leave();
                await node.Delay(TimeSpan.FromMilliseconds(500));
                Assert.Equal(pid, await node.Names.LookupAsync("key"));
                Assert.True(await node.Names.RemoveAsync("key"));
                await Assert.ThrowsAsync<CallFaultedException>(() => busy);
                await node.Delay(TimeSpan.FromSeconds(5));
                Assert.Null(await node.Names.LookupAsync("key"));
            }
        );
    }

    [Fact]
    public void WhileItExitsWithMessagesLeft_ItIsNotCreatedAgain()
    {
        Run(
            async (node, name) =>
            {
                Pid pid = (await node.Processes.WhereIsAsync(name))!.Value;
                await node.Processes.Get<IActor>(pid).ActAsync(ActKind.Lock, pid, 1, null);
                // The release of its lock holds up that of its name.
                refuses = static t => t.Then.Any(static o => o.Kind == OperationKind.Delete);
                Task busy = node
                    .Processes.Get<IActor>(name)
                    .CallAsync(pid, 1, TimeSpan.FromSeconds(3), default)
                    .AsTask();
                node.Processes.Get<IActor>(name).Tell(pid, 2);
                await node.Delay(TimeSpan.FromMilliseconds(100));
                node.Processes.Exit(pid, ExitReason.Shutdown);
                await Assert.ThrowsAnyAsync<PaxtorException>(() => busy);
                await node.Delay(TimeSpan.FromMilliseconds(100));
                Task<bool> removed = node.Names.RemoveAsync("key");
                await node.Delay(TimeSpan.FromMilliseconds(500));
                Assert.False(removed.IsCompleted);
                refuses = static _ => false;
                Assert.True(await removed);
                await node.Delay(TimeSpan.FromSeconds(5));
                Assert.Null(await node.Names.LookupAsync("key"));
            }
        );
    }

    [Fact]
    public void BeforeTheTargetOfItsMoveKnowsThatItHasTheName()
    {
        Run(
            async (node, name) =>
            {
                Pid first = (await node.Processes.WhereIsAsync(name))!.Value;
                StoreKey claim = NameKeys.PermanentClaim("key");
                answersLate = t => t.Then.Any(o => o.Kind == OperationKind.Put && o.Range.Start == claim);
                cluster[Host].Leave();
                await node.Delay(TimeSpan.FromMilliseconds(500));
                Pid? second = await node.Names.LookupAsync("key");
                Assert.NotNull(second);
                Assert.NotEqual(first, second);
                Assert.True(await node.Names.RemoveAsync("key"));
                await node.Delay(TimeSpan.FromSeconds(5));
                Assert.Null(await node.Names.LookupAsync("key"));
            }
        );
    }

    private static async Task UseAsync(SimulatedNode node, ProcessRef name)
    {
        try
        {
            await node.Processes.WhereIsAsync(name);
        }
        catch (ProcessException)
        {
            // It was removed while it started.
        }

        await node.Delay(TimeSpan.FromMilliseconds(1));
    }

    private void Run(Func<SimulatedNode, ProcessRef, Task> code, [CallerMemberName] string id = "") =>
        ProcessStory.Run(
            id,
            TimeSpan.FromSeconds(30),
            (made, world, caller) =>
            {
                cluster = made;
                ProcessRef name = caller.Names.Name("key", ProcessSpec.For<Actor>(world.Id, "", false), OnHost);
                return () => code(caller, name);
            },
            (node, store) =>
                new RefusingStore(store, t => node.Name == Host && refuses(t)) { AnswersLate = t => answersLate(t) }
        );
}

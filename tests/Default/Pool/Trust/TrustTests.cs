using System.Reflection;
using Paxtor.Pool.Code;
using Paxtor.Pool.Tests.Jobs;
using Paxtor.Pool.Tests.Kit;

namespace Paxtor.Pool.Tests.Trust;

/// <summary>What members can have run on the master and on attached nodes.</summary>
public sealed class TrustTests
{
    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Master_AskedToStartAProgram_Refuses(bool takesJobs)
    {
        await using WorkerPool pool = await WorkerPool.StartAsync(
            new PoolOptions
            {
                Name = "trust-master",
                Hosts = [],
                MasterTakesJobs = takesJobs,
                Output = TextWriter.Null,
            }
        );
        await using Attacker attacker = await Attacker.JoinAsync(pool, pool.Node);
        await RefusesPrograms(attacker, pool.Node, takesJobs ? "[PoolJob]" : "MasterTakesJobs");
    }

    [Fact]
    public async Task AttachedNode_AskedToStartAProgramOrForItsFiles_Refuses()
    {
        await using Application voter = await Application.StartAsync("voter");
        await using Application a = await Application.StartAsync("a", voter.Node);
        await voter.Node.WhenMemberAsync(a.Node.Name, default);
        await using WorkerPool pool = await WorkerPool.StartAsync(
            new PoolOptions
            {
                Name = "trust-attached",
                Host = "localhost",
                Node = voter.Node,
                Hosts = [],
            }
        );
        await pool.AttachAsync(a.Node.Name);
        await using Attacker attacker = await Attacker.JoinAsync(pool, pool.Node, a.Node.Name);
        await RefusesPrograms(attacker, a.Node.Name, "[PoolJob]");

        StartOptions there = new() { Node = a.Node.Name };
        ProcessStartException error = await Assert.ThrowsAsync<ProcessStartException>(() =>
            attacker.Processes.StartAsync(ProcessSpec.For<MasterCodeProcess>(), there)
        );
        Assert.Contains("is not the master", error.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Master_AskedForAMarkedMethod_TakesValuesFromTheSenderAndNoTypesOrObjects()
    {
        await using WorkerPool pool = await WorkerPool.StartAsync(
            new PoolOptions { Name = "trust-marked", Hosts = [] }
        );
        await using Attacker attacker = await Attacker.JoinAsync(pool, pool.Node);
        Assert.Equal(pool.Node, await pool.RunAsync(() => Work.Where()).WaitAsync(Wait.Limit));
        Assert.Null(
            await attacker.AskAsync(
                pool.Node,
                attacker.Call(Method(nameof(Marked.Where)), null, ReceiverKind.None, null)
            )
        );

        MethodInfo ofService = typeof(IMarked).GetMethod(nameof(IMarked.OfService))!;
        Trap trap = new();
        int before = Sprung.Times;
        ReadOnlyMemory<byte>[] calls =
        [
            attacker.Call(Method(nameof(Marked.Beside)), null, ReceiverKind.None, null),
            attacker.Call(typeof(Untouched).GetMethod(nameof(Untouched.Touch))!, null, ReceiverKind.None, null),
            attacker.Call(
                Method(nameof(Marked.NameOf)).MakeGenericMethod(typeof(Untouched)),
                null,
                ReceiverKind.None,
                null
            ),
            attacker.Call(
                Method(nameof(Marked.Echo)).MakeGenericMethod(typeof(Trap)),
                null,
                ReceiverKind.None,
                null,
                trap
            ),
            attacker.Call(Method(nameof(Marked.OfObject)), typeof(Trap), ReceiverKind.Value, trap),
            attacker.Call(Method(nameof(Marked.OfObject)), typeof(Marked), ReceiverKind.Value, new Marked()),
            attacker.Call(Method(nameof(Marked.Where)), typeof(Trap), ReceiverKind.Value, trap),
            attacker.Call(Method(nameof(Marked.Where)), typeof(Trap), ReceiverKind.Service, null),
            attacker.Call(ofService, typeof(Trap), ReceiverKind.Service, null),
            attacker.Call(ofService, typeof(Trap), ReceiverKind.Value, trap),
        ];
        foreach (ReadOnlyMemory<byte> call in calls)
            Assert.Contains("[PoolJob]", await attacker.AskAsync(pool.Node, call), StringComparison.Ordinal);
        Assert.Equal(before, Sprung.Times);
    }

    [Fact]
    public async Task Worker_ThatStartsJobs_SendsTheMasterMarkedOnesOnly()
    {
        await using JobNetwork network = await JobNetwork.StartAsync(workers: 2, masterTakesJobs: true);
        IPool worker = network.Pools[1];
        JobOptions onMaster = new() { Node = network.MasterNode.Name };
        Assert.Equal(onMaster.Node, await worker.RunAsync(() => Marked.Where(), onMaster).WaitAsync(Wait.Limit));
        JobCodeException refused = await Assert.ThrowsAsync<JobCodeException>(() =>
            worker.RunAsync(() => Work.Where(), onMaster).WaitAsync(Wait.Limit)
        );
        Assert.Contains("mark it with [PoolJob]", refused.Message, StringComparison.Ordinal);

        // As many as surely reach each member that takes them.
        string[] nodes = await Task.WhenAll(Enumerable.Range(0, 100).Select(_ => worker.RunAsync(() => Work.Where())))
            .WaitAsync(Wait.Limit);
        Assert.DoesNotContain(onMaster.Node, nodes);
        await foreach (JobResult<int, string> result in worker.MapAsync(Enumerable.Range(0, 100), _ => Work.Where()))
            Assert.NotEqual(onMaster.Node, result.Node);
    }

    [Fact]
    public async Task AttachedNodes_RunMarkedJobs_AndAnyOnceOneTakesThem()
    {
        await using Application voter = await Application.StartAsync("voter");
        await using Application a = await Application.StartAsync("a", voter.Node);
        await using Application open = await Application.StartAsync("open", voter.Node, acceptCode: true);
        await voter.Node.WhenMemberAsync(a.Node.Name, default);
        await voter.Node.WhenMemberAsync(open.Node.Name, default);
        PoolOptions options = new()
        {
            Name = "trust-open",
            Host = "localhost",
            Node = voter.Node,
            Hosts = [],
            MasterTakesJobs = false,
        };
        await using WorkerPool pool = await WorkerPool.StartAsync(options);
        await pool.AttachAsync(a.Node.Name);
        Assert.Equal(a.Node.Name, await pool.RunAsync(() => Marked.Where()).WaitAsync(Wait.Limit));
        JobCodeException refused = await Assert.ThrowsAsync<JobCodeException>(() =>
            pool.RunAsync(() => Work.Where()).WaitAsync(Wait.Limit)
        );
        Assert.Contains("mark it with [PoolJob]", refused.Message, StringComparison.Ordinal);
        refused = await Assert.ThrowsAsync<JobCodeException>(async () =>
            await pool.MapAsync([1], _ => Work.Where()).GetAsyncEnumerator().MoveNextAsync()
        );
        Assert.Contains("mark it with [PoolJob]", refused.Message, StringComparison.Ordinal);

        await pool.AttachAsync(open.Node.Name);
        Assert.Equal(
            [PoolMemberKind.Master, PoolMemberKind.Attached, PoolMemberKind.Attached],
            pool.Members.Select(static m => m.Kind)
        );
        Assert.Equal(open.Node.Name, await pool.RunAsync(() => Work.Where()).WaitAsync(Wait.Limit));
    }

    private static MethodInfo Method(string name) => typeof(Marked).GetMethod(name)!;

    private static async Task RefusesPrograms(Attacker attacker, string victim, string why)
    {
        // Its own name, and the name of the victim: a message can claim any origin.
        foreach (string? origin in new[] { null, victim })
        {
            string? refusal = await attacker.AskAsync(victim, attacker.StartOfProgram, origin);
            Assert.False(File.Exists(attacker.Trace), "a program ran");
            Assert.Contains(why, refusal, StringComparison.Ordinal);
            ExitReason end = await attacker.StartAsync(victim, attacker.StartOfProgram, origin);
            Assert.False(File.Exists(attacker.Trace), "a program ran");
            Assert.Contains(why, end.Fault?.Message, StringComparison.Ordinal);
        }
    }
}

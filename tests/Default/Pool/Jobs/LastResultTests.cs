using Paxtor.Pool.Jobs;
using Paxtor.Pool.Members;

namespace Paxtor.Pool.Tests.Jobs;

/// <summary>A result that arrives just before the loss of its member.</summary>
public sealed class LastResultTests
{
    [Fact]
    public async Task Result_ThatIsStillInTheMailbox_IsNotLostWithItsMember()
    {
        await using JobNetwork network = await JobNetwork.StartAsync(declare: static o => o.Add<SlowResults>());
        PoolNode master = network.MasterNode;
        IProcesses processes = master.Node.Processes;
        Pid results = (await processes.WhereIsAsync(ProcessRef.Named(IJobResults.Name, master.Name)))!.Value;
        processes.Exit(results, ExitReason.Killed);
        await processes.WaitForExitAsync(results);
        await master.StartNamedAsync<SlowResults>(IJobResults.Name, default);
        Task<int> job = network.Pool.RunAsync(() => Seven());
        await Work.Gate("last result arrived").Task.WaitAsync(Wait.Limit);
        // Otherwise the job would fail by its start.
        await network.Dispatchers[0].HostOf(network.Workers[0].Name).CountAsync();

        await network.Workers[0].Node.KillAsync();
        await processes.WaitForExitAsync(ProcessRef.Named(IJobHost.Name, network.Workers[0].Name));
        Work.Gate("last result may pass").SetResult("");

        Assert.Equal(7, await job.WaitAsync(Wait.Limit));
    }

    public static int Seven() => 7;

    [Process("tests.slow-results")]
    internal sealed class SlowResults(AwaitedJobs jobs) : IJobResults
    {
        public async ValueTask EndedAsync(JobOutcome outcome)
        {
            Work.Gate("last result arrived").SetResult("");
            await Work.Gate("last result may pass").Task;
            jobs.Ended(outcome);
        }

        public ValueTask BeginsAloneAsync(long number) => default;

        public ValueTask<bool> AddPieceAsync(long number, int length, int offset, ReadOnlyMemory<byte> piece) =>
            throw new NotSupportedException();

        public IAsyncEnumerable<ReadOnlyMemory<byte>> ReadValueAsync(Guid hash, CancellationToken cancellationToken) =>
            throw new NotSupportedException();
    }
}

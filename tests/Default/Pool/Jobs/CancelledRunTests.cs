using System.Collections.Concurrent;
using System.Reflection;
using System.Runtime.CompilerServices;
using Paxtor.Pool.Jobs;

namespace Paxtor.Pool.Tests.Jobs;

public sealed class CancelledRunTests
{
    [Fact]
    public async Task Caller_GetsItsCancellation_EvenIfTheWorkerReportsTheExitAtOnce()
    {
        const string Worker = "w1@localhost";
        await using JobNetwork network = await JobNetwork.StartAsync();
        JobDispatcher master = network.Dispatchers[0];
        IJobHost host = DispatchProxy.Create<IJobHost, InstantExit>();
        ((InstantExit)host).Between(master, master.HostOf(Worker));
        SendersOf(master)[Worker] = new JobSender(host);
        using CancellationTokenSource source = new();
        Task<string> run = network.Pool.RunAsync(
            () => Work.WaitAsync("exits at once", default),
            cancellationToken: source.Token
        );
        await Work.Gate("exits at once begun").Task.WaitAsync(Wait.Limit);

        await source.CancelAsync();

        OperationCanceledException error = await Assert.ThrowsAnyAsync<OperationCanceledException>(() => run);
        Assert.Equal(source.Token, error.CancellationToken);
        await Wait.UntilAsync(() => network.Dispatchers[1].Runner.Queue.Unended == 0);
    }

    [UnsafeAccessor(UnsafeAccessorKind.Field, Name = "senders")]
    private static extern ref ConcurrentDictionary<string, JobSender> SendersOf(JobDispatcher dispatcher);

    /// <summary>Reports a job's exit before the thread that requested it goes on, as if that were preempted.</summary>
    internal class InstantExit : DispatchProxy
    {
        private JobDispatcher master = null!;
        private IJobHost worker = null!;

        public void Between(JobDispatcher from, IJobHost to) => (master, worker) = (from, to);

        protected override object? Invoke(MethodInfo? targetMethod, object?[]? args)
        {
            object? result = targetMethod!.Invoke(worker, args);
            if (targetMethod.Name == nameof(IJobHost.CancelAsync))
                master.Awaited.Ended(new JobOutcome { Number = (long)args![1]!, Kind = JobOutcomeKind.ExitRequested });
            return result;
        }
    }
}

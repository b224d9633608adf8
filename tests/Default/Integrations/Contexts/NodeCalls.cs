using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Paxtor.JobQueues;
using Paxtor.Testing;

namespace Paxtor.Contexts.Tests;

/// <summary>The operation of a node, its host, and the cluster for tests.</summary>
internal static class NodeCalls
{
    public static void Make(BlockedCaller caller, PaxtorNode node, string folder)
    {
        PaxtorQuorum quorum = node.Quorum;
        caller.Call("PaxtorNode.GetVotersAsync", () => node.GetVotersAsync());
        caller.Call("PaxtorNode.BackupAsync", () => node.BackupAsync(Path.Combine(folder, "backup")));
        QuorumStatus status = caller.Call("PaxtorQuorum.GetAsync", () => quorum.GetAsync());
        caller.Call("PaxtorQuorum.SetPolicyAsync", () => quorum.SetPolicyAsync(status.Policy));
        caller.Call("PaxtorQuorum.SetVotersAsync", () => quorum.SetVotersAsync([node.Name]));
        Assert.Throws<QuorumChangeException>(() =>
            caller.Call("PaxtorQuorum.ReplaceAsync", () => quorum.ReplaceAsync("none@127.0.0.1"))
        );

        UseQueues(caller, node);
        TestCluster cluster = new();
        PaxtorNode joined = caller.Call("TestCluster.StartNodeAsync", () => cluster.StartNodeAsync());
        caller.Call("LockExtensions.AcquireAsync", () => joined.Locks.AcquireAsync("a", LockMode.Shared));
        Host(caller, cluster);
        caller.Call("TestCluster.AdvanceAsync", () => cluster.AdvanceAsync(TimeSpan.FromSeconds(1)));
        caller.Call("TestCluster.DisposeAsync", cluster.DisposeAsync);
    }

    private static void Host(BlockedCaller caller, TestCluster cluster)
    {
        HostApplicationBuilder builder = new(new HostApplicationBuilderSettings { DisableDefaults = true });
        builder.AddPaxtor(static o => o.Processes.CallTimeout = Wait.Limit);
        builder.Services.AddClusterSingleton<Singleton>("singleton").AddTestCluster(cluster);
        builder.Services.AddClusterSingleton<Singleton>("job", Schedule.Every(TimeSpan.FromDays(1)));
        builder.Services.AddProcess<Account>().AddSingleton<IOutgoingCallFilter, Filter>();
        IHost host = builder.Build();
        ILocks locks = host.Services.GetRequiredService<ILocks>();
        // A request before the start waits for it.
        caller.Call("IHost.StartAsync", () =>
            Task.WhenAll(locks.AcquireAsync("b", LockMode.Shared), host.StartAsync())
        );
        INames names = host.Services.GetRequiredService<INames>();
        caller.Call("CallFilterContext.InvokeAsync", () => names.Get<IAccount>("filtered").SaveAsync());
        UseJobs(caller, host.Services.GetRequiredService<IScheduledJobs>());
        caller.Call("IHost.StopAsync", () => host.StopAsync());
        caller.Run("IHost.Dispose", host.Dispose);
    }

    private static void UseJobs(BlockedCaller caller, IScheduledJobs jobs)
    {
        caller.Call("IScheduledJobs.ListAsync", () => jobs.ListAsync());
        caller.Call("IScheduledJobs.GetAsync", () => jobs.GetAsync("job"));
        caller.Call("IScheduledJobs.PauseAsync", () => jobs.PauseAsync("job"));
        caller.Call("IScheduledJobs.ResumeAsync", () => jobs.ResumeAsync("job"));
        caller.Call("IScheduledJobs.RunNowAsync", () => jobs.RunNowAsync("job"));
        caller.Call("IScheduledJobs.CancelAsync", () => jobs.CancelAsync("job"));
    }

    private static void UseQueues(BlockedCaller caller, PaxtorNode node)
    {
        IJobQueues queues = node.GetJobQueues();
        string id = caller.Call("IJobQueue.EnqueueAsync", () => node.GetJobQueue<int>("queue").EnqueueAsync(1)).Id;
        caller.Call("IJobQueues.ListAsync", () => queues.ListAsync());
        caller.Call("IJobQueues.GetAsync", () => queues.GetAsync("queue"));
        caller.Read("IJobQueues.ListJobsAsync", () => queues.ListJobsAsync("queue", QueuedJobState.Ready));
        caller.Read("IJobQueues.ListFailingJobsAsync", () => queues.ListFailingJobsAsync("queue"));
        caller.Call("IJobQueues.GetJobAsync", () => queues.GetJobAsync("queue", id));
        caller.Call("IJobQueues.CancelAsync", () => queues.CancelAsync("queue", id));
        caller.Call("IJobQueues.RetryAsync", () => queues.RetryAsync("queue", id));
        caller.Call("IJobQueues.DeleteAsync", () => queues.DeleteAsync("queue", id));
        caller.Call("IJobQueues.PauseAsync", () => queues.PauseAsync("queue"));
        caller.Call("IJobQueues.ResumeAsync", () => queues.ResumeAsync("queue"));
    }

    private sealed class Filter : IOutgoingCallFilter
    {
        public ValueTask InvokeAsync(OutgoingCallContext context) => context.InvokeAsync();
    }

    private sealed class Singleton : BackgroundService
    {
        protected override Task ExecuteAsync(CancellationToken stoppingToken) =>
            new TaskCompletionSource().Task.WaitAsync(stoppingToken);
    }
}

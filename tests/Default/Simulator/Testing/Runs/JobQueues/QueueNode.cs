using Microsoft.Extensions.Logging;
using Paxtor.Coordination;
using Paxtor.JobQueues;
using Paxtor.Sessions;

namespace Paxtor.Testing.Tests.Runs.JobQueues;

/// <summary>One incarnation of a node, with its client, workers and handler.</summary>
internal sealed class QueueNode
{
    /// <summary>How often a handler looks at its token.</summary>
    private static readonly TimeSpan Step = TimeSpan.FromMilliseconds(200);

    private readonly RunState run;
    private readonly RequestLedger requests;
    private readonly QueueAudit audit;
    private readonly QueueWorkers? workers;
    private readonly int workerCount;
    private readonly HashSet<string> postponed = [];

    public QueueNode(RunState run, RequestLedger requests, QueueAudit audit, SimulatedNode node, int workerCount)
    {
        this.run = run;
        this.requests = requests;
        this.audit = audit;
        this.workerCount = workerCount;
        Node = node;
        Loop = node.Loop!;
        QueueStore queue = new(QueueAudit.Keys.Name, node.Services!, new StoreFailures(run));
        Client = new QueueClient(queue, run.Cluster.Options.SessionTimeToLive);
        if (workerCount == 0)
            return;

        JobQueueOptions options = new()
        {
            Workers = workerCount,
            LimitPerKey = audit.Limit,
            MaxRetries = QueueAudit.MaxRetries,
            BackOff = TimeSpan.FromMilliseconds(run.Plan.Seed % 3 * 100),
            RunTimeout = run.Plan.Seed % 4 < 2 ? TimeSpan.FromSeconds(2) : null,
            KeepCompleted = TimeSpan.FromSeconds(2),
        };
        NodeWorkerLimit? limit = null;
        if (run.Plan.Seed % 7 == 0)
        {
            limit = new NodeWorkerLimit(workerCount);
            options.Workers *= 2;
        }

        workers = new QueueWorkers(queue, options, Bind, limit);
        workers.Start();
    }

    public SimulatedNode Node { get; }

    public SimulatedLoop Loop { get; }

    public QueueClient Client { get; }

    /// <summary>The jobs whose handlers have not returned.</summary>
    public HashSet<string> Handling { get; } = [];

    public int HandlersStarted { get; private set; }

    public bool IsStopping { get; private set; }

    public bool IsUp => Loop.IsAlive && !Node.IsLeaving && !IsStopping;

    public bool IsHealthyWorker => workers is not null && IsUp && Session is not null;

    public bool HasFreeWorker => IsHealthyWorker && Handling.Count < workerCount;

    private Session? Session => Client.Queue.Node.Sessions.Valid;

    /// <summary>Runs code on the node's loop. An exception fails the run.</summary>
    public void Post(Func<Task> code) => Loop.Post(start => run.Follow(start()), code);

    /// <summary>Stops the workers as a host does: their attempts get some time, and are then cancelled.</summary>
    public async Task StopAsync()
    {
        IsStopping = true;
        if (workers is null)
            return;
        Loop.CreateTimer(_ => workers.CancelAll(), null).Arm(Step);
        await workers.StopAsync().ConfigureAwait(false);
        if (Handling.Count > 0 || audit.Running.Values.Any(attempt => attempt.Job.Lease == Session?.Lease.Value))
            run.Fail($"The workers of {Node.Name} have stopped before their attempts had ended.");
        run.Counts.Add("graceful stops");
    }

    private Func<RunningAttempt, Task> Bind(byte[] arguments)
    {
        JobPlan plan = requests.PlanOf(arguments);
        if (plan.IsUnreadable)
            throw new PlannedException();
        return attempt => HandleAsync(plan, attempt.Info, attempt.Token);
    }

    private async Task HandleAsync(JobPlan plan, JobAttempt told, CancellationToken token)
    {
        Attempt attempt = audit.Start(told);
        if (Session?.Lease.Value != attempt.Job.Lease)
            throw run.Fail($"A handler of {told.Id} starts after its session has ended.");
        if (Handling.Contains(told.Id) || Handling.Count == workerCount)
            run.Fail($"{Node.Name} runs {told.Id} twice at once, or without a free worker.");
        attempt.Loop = Loop;
        attempt.Session = Session;
        attempt.Cancellation = token;
        attempt.IsInHandler = true;
        Handling.Add(told.Id);
        HandlersStarted++;

        await WorkAsync(plan, attempt).ConfigureAwait(true);

        bool fails = told.Number <= plan.Failures;
        if (!attempt.IsValid)
            run.Counts.Add("attempts that outlived their session");
        attempt.HasSucceeded = attempt.IsValid && !token.IsCancellationRequested && !fails;
        attempt.IsInHandler = false;
        Handling.Remove(told.Id);
        if (!plan.IgnoresToken)
            token.ThrowIfCancellationRequested();
        if (fails && run.Plan.Seed % 5 == 0 && postponed.Add(told.Id))
            throw new PostponeJobException(2 * Step);
        if (fails)
            throw new PlannedException();
    }

    private async Task WorkAsync(JobPlan plan, Attempt attempt)
    {
        for (TimeSpan left = plan.Length; left > TimeSpan.Zero; left -= Step)
        {
            bool wasStale = !attempt.IsValid;
            await Node.Delay(left < Step ? left : Step).ConfigureAwait(true);
            bool isCancelled = attempt.Cancellation.IsCancellationRequested;
            if (wasStale && !isCancelled)
                run.Fail($"A stale attempt at {attempt.Job.Id} is not cancelled.");
            if (isCancelled && !plan.IgnoresToken)
                return;
        }
    }

    /// <summary>Its text is stored. A stack trace depends on the JIT, so seeds would not replay.</summary>
    private sealed class PlannedException : Exception
    {
        public override string ToString() => "It fails as planned.";
    }

    /// <summary>The queue's loops catch and log all exceptions, which would hide a bug.</summary>
    private sealed class StoreFailures(RunState run) : ILogger
    {
        public IDisposable? BeginScope<TState>(TState state)
            where TState : notnull => null;

        public bool IsEnabled(LogLevel logLevel) => true;

        public void Log<TState>(
            LogLevel logLevel,
            EventId eventId,
            TState state,
            Exception? exception,
            Func<TState, Exception?, string> formatter
        )
        {
            if (eventId.Name == nameof(QueueLog.StoreFailed) && exception is not PermissionDeniedException)
                run.Fail($"The queue has logged an unexpected exception: {exception}");
        }
    }
}

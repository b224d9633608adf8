using System.Linq.Expressions;
using System.Security.Cryptography;
using Paxtor.Pool.Code;
using Paxtor.Pool.Facade;
using Paxtor.Pool.Files;
using Paxtor.Pool.Jobs;
using Paxtor.Pool.Load;
using Paxtor.Pool.Members;
using Paxtor.Pool.Workers;
using Paxtor.Pools;

namespace Paxtor;

/// <summary>
/// Implements <see cref="IPool"/> for one member. To start a pool, use <see cref="WorkerPool.StartAsync"/>.
/// </summary>
public class JobPool : IPool
{
    private static readonly TimeSpan LongTimeout = TimeSpan.FromMinutes(1);
    private static readonly TimeSpan AskAgain = TimeSpan.FromSeconds(1);
    private readonly PoolNode node;
    private readonly LoadService load;
    private readonly WorkerResources resources;

    /// <param name="node">The member's node, which has not joined yet.</param>
    /// <param name="load">Knows the loads of all members. Null to create it.</param>
    /// <param name="resources">What the member has for jobs. Null for all that this machine has.</param>
    internal JobPool(PoolNode node, LoadService? load = null, WorkerResources? resources = null)
    {
        this.node = node;
        View = new RunningPool(this);
        this.resources = resources ?? WorkerResources.OfThisMachine;
        this.load = load
            ?? new LoadService(node, new Random(RandomNumberGenerator.GetInt32(int.MaxValue)), this.resources.Slots);
    }

    /// <inheritdoc/>
    public string Name => node.PoolName;

    /// <inheritdoc/>
    public string Node => node.Name;

    /// <inheritdoc/>
    public string Master => node.Master;

    /// <inheritdoc/>
    public IProcesses Processes => node.Processes;

    /// <inheritdoc/>
    public IReadOnlyList<PoolMember> Members => load.Read();

    /// <summary>Shows the pool to code that does not depend on this package.</summary>
    internal IPoolView View { get; }

    /// <summary>The member's node.</summary>
    internal PoolNode Member => node;

    /// <summary>The loads of the members.</summary>
    internal LoadService Loads => load;

    /// <summary>Gives the jobs of this member to other members, and runs those that it is given.</summary>
    internal JobDispatcher Jobs { get; private set; } = null!;

    /// <summary>Declares the process classes of a member. Called before its node starts.</summary>
    internal static void Declare(ProcessOptions options)
    {
        LoadService.Declare(options);
        JobDispatcher.Declare(options);
    }

    /// <summary>Starts to report the load and to take jobs. Called before the node becomes a member.</summary>
    /// <param name="code">Finds the code of jobs that run here. Null to choose it by the member's role.</param>
    /// <param name="output">
    /// Shows the output of jobs that this member's code starts. Null for the program's output.
    /// </param>
    /// <param name="reportsLoad">Whether members report their loads. Some tests set the loads instead.</param>
    /// <param name="cancellationToken">Cancels the start.</param>
    internal async Task BeginAsync(
        CodeSource? code = null,
        TextWriter? output = null,
        bool reportsLoad = true,
        CancellationToken cancellationToken = default
    )
    {
        WorkerResources own = resources with { Slots = load.Queue.Cores };
        Jobs = new JobDispatcher(this, node, load, own, code ?? CodeSources.For(node), output);
        try
        {
            await Jobs.StartProcessesAsync(cancellationToken).ConfigureAwait(false);
            if (node.IsMaster)
                await StartMasterProcessesAsync(cancellationToken).ConfigureAwait(false);
            if (reportsLoad)
                await load.StartAsync(cancellationToken).ConfigureAwait(false);
        }
        catch
        {
            await EndAsync().ConfigureAwait(false);
            throw;
        }
    }

    /// <summary>
    /// Starts the processes that give files and code to the other members. Called on the master. The services of the
    /// node must contain a <see cref="FileRoot"/>.
    /// </summary>
    internal async Task StartMasterProcessesAsync(CancellationToken cancellationToken)
    {
        await node.StartNamedAsync<MasterFilesProcess>(IMasterFiles.Name, cancellationToken).ConfigureAwait(false);
        await node.StartNamedAsync<MasterCodeProcess>(IMasterCode.Name, cancellationToken).ConfigureAwait(false);
    }

    /// <inheritdoc/>
    public ValueTask<string> GetNodeAsync(CancellationToken cancellationToken = default) =>
        cancellationToken.IsCancellationRequested
            ? ValueTask.FromCanceled<string>(cancellationToken)
            : new ValueTask<string>(load.Choose());

    /// <inheritdoc/>
    public async Task<AttachResult> AttachAsync(string node, CancellationToken cancellationToken = default)
    {
        ArgumentException.ThrowIfNullOrWhiteSpace(node);
        return await RequestAttachAsync(node, cancellationToken).ConfigureAwait(false);
    }

    /// <inheritdoc/>
    public async Task DrainAsync(string node, CancellationToken cancellationToken = default)
    {
        ArgumentException.ThrowIfNullOrWhiteSpace(node);
        cancellationToken.ThrowIfCancellationRequested();
        PoolMemberInfo? member = Member.Find(node);
        await RequestDrainAsync(node, member, cancellationToken).ConfigureAwait(false);
        // A job must not wait for the end of its own member, which waits for the end of the job.
        if (member is not null && node != Node)
            await Member.WhenLeftAsync(member, cancellationToken).ConfigureAwait(false);
    }

    /// <inheritdoc/>
    public async Task StopAsync(CancellationToken cancellationToken = default) =>
        await RequestStopAsync(cancellationToken).ConfigureAwait(false);

    /// <inheritdoc/>
    public ValueTask<Pid> SpawnAsync(
        Expression<Action> job,
        JobOptions? options = null,
        CancellationToken cancellationToken = default
    ) => Spawn(job, options, cancellationToken);

    /// <inheritdoc/>
    public ValueTask<Pid> SpawnAsync(
        Expression<Func<Task>> job,
        JobOptions? options = null,
        CancellationToken cancellationToken = default
    ) => Spawn(job, options, cancellationToken);

    /// <inheritdoc/>
    public ValueTask<Pid> SpawnAsync(
        Expression<Func<ValueTask>> job,
        JobOptions? options = null,
        CancellationToken cancellationToken = default
    ) => Spawn(job, options, cancellationToken);

    /// <inheritdoc/>
    public ValueTask<Pid> SpawnLinkAsync(
        ProcessContext caller,
        Expression<Action> job,
        JobOptions? options = null,
        CancellationToken cancellationToken = default
    ) => SpawnLink(caller, job, options, cancellationToken);

    /// <inheritdoc/>
    public ValueTask<Pid> SpawnLinkAsync(
        ProcessContext caller,
        Expression<Func<Task>> job,
        JobOptions? options = null,
        CancellationToken cancellationToken = default
    ) => SpawnLink(caller, job, options, cancellationToken);

    /// <inheritdoc/>
    public ValueTask<Pid> SpawnLinkAsync(
        ProcessContext caller,
        Expression<Func<ValueTask>> job,
        JobOptions? options = null,
        CancellationToken cancellationToken = default
    ) => SpawnLink(caller, job, options, cancellationToken);

    /// <inheritdoc/>
    public Task RunAsync(
        Expression<Action> job,
        JobOptions? options = null,
        CancellationToken cancellationToken = default
    ) => Run(job, options, cancellationToken);

    /// <inheritdoc/>
    public Task RunAsync(
        Expression<Func<Task>> job,
        JobOptions? options = null,
        CancellationToken cancellationToken = default
    ) => Run(job, options, cancellationToken);

    /// <inheritdoc/>
    public Task RunAsync(
        Expression<Func<ValueTask>> job,
        JobOptions? options = null,
        CancellationToken cancellationToken = default
    ) => Run(job, options, cancellationToken);

    /// <inheritdoc/>
    public Task<T> RunAsync<T>(
        Expression<Func<T>> job,
        JobOptions? options = null,
        CancellationToken cancellationToken = default
    ) => Run<T>(job, options, cancellationToken);

    /// <inheritdoc/>
    public Task<T> RunAsync<T>(
        Expression<Func<Task<T>>> job,
        JobOptions? options = null,
        CancellationToken cancellationToken = default
    ) => Run<T>(job, options, cancellationToken);

    /// <inheritdoc/>
    public Task<T> RunAsync<T>(
        Expression<Func<ValueTask<T>>> job,
        JobOptions? options = null,
        CancellationToken cancellationToken = default
    ) => Run<T>(job, options, cancellationToken);

    /// <inheritdoc/>
    public IAsyncEnumerable<JobResult<TIn, TOut>> MapAsync<TIn, TOut>(
        IEnumerable<TIn> inputs,
        Expression<Func<TIn, TOut>> job,
        MapOptions? options = null,
        CancellationToken cancellationToken = default
    ) => Jobs.MapAsync<TIn, TOut>(inputs, job, options, cancellationToken);

    /// <inheritdoc/>
    public IAsyncEnumerable<JobResult<TIn, TOut>> MapAsync<TIn, TOut>(
        IEnumerable<TIn> inputs,
        Expression<Func<TIn, Task<TOut>>> job,
        MapOptions? options = null,
        CancellationToken cancellationToken = default
    ) => Jobs.MapAsync<TIn, TOut>(inputs, job, options, cancellationToken);

    /// <inheritdoc/>
    public IAsyncEnumerable<JobResult<TIn, TOut>> MapAsync<TIn, TOut>(
        IEnumerable<TIn> inputs,
        Expression<Func<TIn, ValueTask<TOut>>> job,
        MapOptions? options = null,
        CancellationToken cancellationToken = default
    ) => Jobs.MapAsync<TIn, TOut>(inputs, job, options, cancellationToken);

    /// <summary>
    /// Ends the parts of this member. The jobs are the first, because they may report and print until they have ended.
    /// </summary>
    internal async ValueTask EndAsync()
    {
        await Jobs.DisposeAsync().ConfigureAwait(false);
        await load.DisposeAsync().ConfigureAwait(false);
    }

    // The requests to the master. WorkerPool, whose process is the master, makes them without a message.

    private protected virtual async Task<AttachResult> RequestAttachAsync(
        string other,
        CancellationToken cancellationToken
    )
    {
        AttachResult result = default;
        await AskMasterAsync(async m => result = await m.AttachAsync(other, cancellationToken).ConfigureAwait(false))
            .ConfigureAwait(false);
        return result;
    }

    /// <summary>Returns when the drain has begun.</summary>
    /// <param name="other">The name of the member to drain.</param>
    /// <param name="member">That member. Null if this node does not know it.</param>
    /// <param name="cancellationToken">Ends the wait.</param>
    private protected virtual Task RequestDrainAsync(
        string other,
        PoolMemberInfo? member,
        CancellationToken cancellationToken
    )
    {
        if (member is not null && node.Limits.MasterFailover)
            return AskToDrainAsync(member, cancellationToken);
        return AskMasterAsync(m => m.DrainAsync(other, asked: 0).AsTask());
    }

    /// <summary>Returns when the pool has stopped.</summary>
    private protected virtual async Task RequestStopAsync(CancellationToken cancellationToken)
    {
        while (true)
        {
            try
            {
                await AskMaster().StopAsync().ConfigureAwait(false);
            }
            catch (Exception e)
                when (e is CallInterruptedException or NodeUnreachableException or ProcessNotFoundException)
            {
                // The master is stopping, or has stopped. That ends this member as well, unless there is a standby.
            }

            try
            {
                TimeSpan patience = node.Limits.MasterFailover ? AskAgain : Timeout.InfiniteTimeSpan;
                await node.MasterLost.WaitAsync(patience, node.Time, cancellationToken).ConfigureAwait(false);
                return;
            }
            catch (TimeoutException)
            {
                // There may be another master now, which does not know of the request.
            }
        }
    }

    private IPoolMaster AskMaster() => node.GetNamed<IPoolMaster>(IPoolMaster.Name, Master, LongTimeout);

    /// <exception cref="PoolException">The master refuses, or does not answer.</exception>
    private async Task AskMasterAsync(Func<IPoolMaster, Task> request)
    {
        try
        {
            await request(AskMaster()).ConfigureAwait(false);
        }
        catch (CallFaultedException e)
        {
            throw new PoolException(e.Fault.Message, e);
        }
        catch (Exception e) when (e is ProcessException or TimeoutException)
        {
            throw new PoolException($"The master {Master} of pool {Name} is not responding: {e.Message}", e);
        }
    }

    /// <summary>
    /// Asks the master to drain a member. Asks again if the master may be lost before the next one would know of it.
    /// </summary>
    private async Task AskToDrainAsync(PoolMemberInfo member, CancellationToken cancellationToken)
    {
        for (long asked = 0; ; asked = member.Incarnation)
        {
            try
            {
                await AskMasterAsync(m => m.DrainAsync(member.Node, asked).AsTask()).ConfigureAwait(false);
            }
            catch (PoolException e)
                when (e.InnerException
                        is CallInterruptedException
                            or NodeUnreachableException
                            or ProcessNotFoundException
                    && !node.MasterLost.IsCompleted
                )
            {
                // There will be another master.
            }

            if (await IsDrainingAsync(member, cancellationToken).ConfigureAwait(false))
                return;
        }
    }

    /// <summary>
    /// Waits for a while until the list of members shows that a member is drained, or has left. A master announces only
    /// what the next one would know.
    /// </summary>
    private async Task<bool> IsDrainingAsync(PoolMemberInfo member, CancellationToken cancellationToken)
    {
        Task limit = Task.Delay(AskAgain, node.Time, cancellationToken);
        while (true)
        {
            (IReadOnlyList<PoolMemberInfo> members, Task changed) = node.Table.Read();
            if (node.MasterLost.IsCompleted || !members.Any(m => m == member && !m.IsDraining))
                return true;
            if (await Task.WhenAny(changed, limit).ConfigureAwait(false) != limit)
                continue;
            await limit.ConfigureAwait(false);
            return false;
        }
    }

    private ValueTask<Pid> Spawn(LambdaExpression job, JobOptions? options, CancellationToken cancellationToken) =>
        Jobs.SpawnAsync(JobCapture.Capture(job, Jobs.Serializer), options, cancellationToken);

    private ValueTask<Pid> SpawnLink(
        ProcessContext caller,
        LambdaExpression job,
        JobOptions? options,
        CancellationToken cancellationToken
    ) => Jobs.SpawnLinkAsync(caller, JobCapture.Capture(job, Jobs.Serializer), options, cancellationToken);

    private Task<object?> Run(LambdaExpression job, JobOptions? options, CancellationToken cancellationToken) =>
        Jobs.RunAsync(JobCapture.Capture(job, Jobs.Serializer), options, cancellationToken);

    private async Task<T> Run<T>(LambdaExpression job, JobOptions? options, CancellationToken cancellationToken)
    {
        CapturedJob captured = JobCapture.Capture(job, Jobs.Serializer, typeof(T));
        return (T)(await Jobs.RunAsync(captured, options, cancellationToken).ConfigureAwait(false))!;
    }
}

using System.Diagnostics.CodeAnalysis;
using Microsoft.Extensions.DependencyInjection.Extensions;
using Microsoft.Extensions.Hosting;
using Paxtor;
using Paxtor.Hosting;
using Paxtor.Node;
using Paxtor.Trimming;

namespace Microsoft.Extensions.DependencyInjection;

/// <summary>
/// Extension methods that register singletons and scheduled jobs: hosted services that run on one node at a time.
/// </summary>
public static class ClusterSingletonServiceCollectionExtensions
{
    /// <summary>
    /// Registers a singleton: a <see cref="BackgroundService"/> that runs on one elected node at a time. Call this
    /// method and <c>AddPaxtor</c> on every node that may run it.
    /// </summary>
    /// <typeparam name="TService">
    /// The background service. Each tenure has its own scope and instance, which are disposed afterwards. Inject
    /// <see cref="SingletonTenure"/> for the fencing token. Do not also register the class with
    /// <c>AddHostedService</c>.
    /// </typeparam>
    /// <param name="services">The service collection.</param>
    /// <param name="key">
    /// The singleton's key, unique in the cluster. The owner of the lock with this key runs the service, so do not use
    /// it for another lock.
    /// </param>
    /// <param name="configure">Configures the options; null for the defaults.</param>
    /// <param name="cluster">
    /// The name passed to <c>AddPaxtor</c>. Null for the default node. The health check of a named node is
    /// <c>paxtor.name.singletons</c>.
    /// </param>
    /// <exception cref="InvalidOperationException">Another singleton has this key.</exception>
    /// <exception cref="ArgumentException">The key is the default value, or an option is invalid.</exception>
    /// <remarks>
    /// <para>A node joins the election once its host has started. When a graceful shutdown begins, the service is
    /// stopped, and then the node that has waited longest takes over immediately. After a crash, the takeover waits for
    /// the session TTL, unless <see cref="PaxtorOptions.SessionWitness"/> reports the crash. An elected node whose
    /// thread pool is starved yields to the next one.</para>
    /// <para>If the node loses its session, the stopping token is cancelled before another node can take over, unless
    /// the process is paused. By default, a service that does not stop in time terminates the process; see
    /// <see cref="ClusterSingletonOptions.OnLost"/>.</para>
    /// <para>When the service returns, <see cref="ClusterSingletonOptions.WhenCompleted"/> applies. Completion is not
    /// recorded, so the service runs again after a failover. If it throws, the host keeps running: the node gives up
    /// leadership and waits for <see cref="ClusterSingletonOptions.BackOff"/>, during which the
    /// <c>paxtor.singletons</c> health check is degraded.</para>
    /// </remarks>
    public static IServiceCollection AddClusterSingleton<[DynamicallyAccessedMembers(Instances.Constructors)] TService>(
        this IServiceCollection services,
        LockKey key,
        Action<ClusterSingletonOptions>? configure = null,
        string? cluster = null
    )
        where TService : BackgroundService =>
        Add(services, cluster ?? Options.Options.DefaultName, key, typeof(TService), configure);

    /// <summary>
    /// Registers a scheduled job: a <see cref="BackgroundService"/> that runs once per due time, on one node. Call this
    /// method on every node that may run it.
    /// </summary>
    /// <typeparam name="TService">
    /// A background service whose <c>ExecuteAsync</c> returns when the work for one due time is done. Each run has its
    /// own scope and instance. Inject <see cref="SingletonTenure"/> to read <see cref="SingletonTenure.Due"/>.
    /// </typeparam>
    /// <param name="services">The service collection.</param>
    /// <param name="key">
    /// The job's key, unique in the cluster. Runs are recorded under it, so a new key starts with no history.
    /// </param>
    /// <param name="schedule">The due times. The first one is counted from the first start with this schedule.</param>
    /// <param name="configure">Configures the options; null for the defaults.</param>
    /// <param name="cluster">The name passed to <c>AddPaxtor</c>. Null for the default node.</param>
    /// <exception cref="InvalidOperationException">Another singleton has this key.</exception>
    /// <exception cref="ArgumentException">
    /// The key is the default value, an option is invalid, or the schedule was created by <see cref="Schedule.In"/>.
    /// </exception>
    /// <remarks>
    /// <para>The cluster records the start and completion of each run. A run that is recorded as complete is never
    /// repeated, but an interrupted one is (<see cref="ClusterSingletonOptions.WhenInterrupted"/>), so make the job
    /// idempotent.</para>
    /// <para>If no node is running at a due time, the job runs at the next start, once for the latest time missed
    /// (<see cref="ClusterSingletonOptions.WhenMissed"/>).</para>
    /// <para>At shutdown, a run has <see cref="PaxtorOptions.StopTimeout">time to finish</see>. One that returns after
    /// its stopping token was cancelled counts as interrupted.</para>
    /// <para>If a run overruns the next due time, the next run starts right after it, for the latest due time. One node
    /// keeps the leadership between runs, unless <see cref="SingletonCompletion.HandOver"/> makes the nodes take turns.
    /// The data of the health check <c>paxtor.singletons</c> shows the next due time on that node.</para>
    /// <para>After a change of schedule, an interrupted run is first repeated for its own due time, unless
    /// <see cref="ClusterSingletonOptions.WhenInterrupted"/> skips it. Another spelling of the same times is not a
    /// change. A <see cref="Schedule.At"/> time before the last run only logs a warning, because it may come from an
    /// older version of the application, whose run has already happened.</para>
    /// <para>Setting the clock back by up to an hour repeats nothing. Beyond that, an error is logged and due times are
    /// counted from the current time.</para>
    /// <para>If the leader's thread pool is starved at a due time, the next node runs the job, without using a
    /// retry.</para>
    /// </remarks>
    public static IServiceCollection AddClusterSingleton<[DynamicallyAccessedMembers(Instances.Constructors)] TService>(
        this IServiceCollection services,
        LockKey key,
        Schedule schedule,
        Action<ClusterSingletonOptions>? configure = null,
        string? cluster = null
    )
        where TService : BackgroundService
    {
        ArgumentNullException.ThrowIfNull(schedule);
        if (schedule.From(default) != schedule)
            throw new ArgumentException(
                $"The singleton {key} has the schedule '{schedule}', which would be reset on every start. Use "
                    + "Schedule.At or Schedule.Every.",
                nameof(schedule)
            );
        return Add(services, cluster ?? Options.Options.DefaultName, key, typeof(TService), configure, schedule);
    }

    private static IServiceCollection Add(
        IServiceCollection services,
        string cluster,
        LockKey key,
        [DynamicallyAccessedMembers(Instances.Constructors)] Type service,
        Action<ClusterSingletonOptions>? configure,
        Schedule? schedule = null
    )
    {
        ArgumentNullException.ThrowIfNull(services);
        key.ThrowIfDefault();
        ClusterSingletonOptions options = new() { HasSchedule = schedule is not null };
        configure?.Invoke(options);
        SingletonRegistration registration = new(cluster, key, service, options, schedule);
        OptionErrors.Check($"The singleton {registration}", options.Validate);
        if (
            schedule is null
            && (options.MaxRetries is not null || options.RunTimeout > TimeSpan.Zero || options.RunAtStart)
        )
            throw new ArgumentException(
                $"The singleton {key} has no schedule, but sets {nameof(options.MaxRetries)}, "
                    + $"{nameof(options.RunTimeout)} or {nameof(options.RunAtStart)}. Pass a schedule to "
                    + "AddClusterSingleton, or remove the option.",
                nameof(configure)
            );
        SingletonRules.CheckKeyIsFree(registration, services);
        services.AddSingleton(registration);
        services.Configure<PaxtorOptions>(cluster, o =>
            o.Work.Add(new DeclaredWork(WorkKind.Singleton, key, service, options.ChosenOnLost))
        );
        services.TryAddScoped<SingletonTenureAccessor>();
        services.TryAddScoped(static s => s.GetRequiredService<SingletonTenureAccessor>().Tenure);
        services.AddSingleton<IHostedService>(s => new SingletonRunner(registration, s));
        return services;
    }
}

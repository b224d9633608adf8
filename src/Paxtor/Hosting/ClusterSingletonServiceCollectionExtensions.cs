using System.ComponentModel;
using System.Diagnostics.CodeAnalysis;
using System.Runtime.CompilerServices;
using Microsoft.Extensions.DependencyInjection.Extensions;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Hosting;
using Paxtor;
using Paxtor.Foundation.Time;
using Paxtor.Hosting;
using Paxtor.Trimming;

namespace Microsoft.Extensions.DependencyInjection;

/// <summary>Adds hosted services that run on exactly one node of a cluster.</summary>
public static class ClusterSingletonServiceCollectionExtensions
{
    /// <summary>
    /// Adds a <see cref="BackgroundService"/> that runs on only one node of the cluster at a time. Its stopping token
    /// is cancelled when the node loses the ownership. Call this method on every node that may run the service. The
    /// application must also call <c>AddPaxtor</c>.
    /// </summary>
    /// <typeparam name="TService">
    /// An ordinary background service. Each tenure has its own scope and its own instance, which are disposed at its
    /// end. <see cref="SingletonTenure"/> can be injected. It has the key, the fencing token and the lost signal. Do
    /// not add the service by <c>AddHostedService</c> too.
    /// </typeparam>
    /// <param name="services">The services.</param>
    /// <param name="key">
    /// The key, different for each singleton of a cluster. The owner of the lock with this key runs the service, so do
    /// not use the same key for another lock.
    /// </param>
    /// <param name="configure">Sets the options. Null for the defaults.</param>
    /// <param name="cluster">
    /// The name that <c>AddPaxtor</c> gave the node. Null for the default node. The health check of a named node is
    /// <c>paxtor.name.singletons</c>.
    /// </param>
    /// <exception cref="InvalidOperationException">Another singleton has this key.</exception>
    /// <exception cref="ArgumentException">The key is the default value, or an option is wrong.</exception>
    /// <remarks>
    /// <para>The start of the host does not wait for the service or a quorum. When the host stops, it stops the service
    /// first, as it does with every hosted service. Then the node releases the ownership, and the node that has waited
    /// longest takes over at once. If a node dies, another takes over after the session's time to live.</para>
    /// <para>When the ownership is lost, the stopping token is cancelled before another node can own the singleton. If
    /// the service does not end in time, its node ends (<see cref="ClusterSingletonOptions.OnLost"/>).</para>
    /// <para>When the service returns, this tenure needs no more work
    /// (<see cref="ClusterSingletonOptions.WhenCompleted"/>). When it throws, the node releases the ownership and
    /// pauses before it tries again (<see cref="ClusterSingletonOptions.BackOff"/>). During the pause the health check
    /// <c>paxtor.singletons</c> is degraded. The host goes on.</para>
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
    /// Adds a <see cref="BackgroundService"/> that runs once for each due time, on one node of the cluster.
    /// <see cref="SingletonTenure.Due"/> says for which. Call this method on every node that may run the service.
    /// </summary>
    /// <typeparam name="TService">
    /// A background service whose <c>ExecuteAsync</c> returns when the work for one due time is done. Each run has its
    /// own scope and its own instance. <see cref="SingletonTenure"/> can be injected.
    /// </typeparam>
    /// <param name="services">The services.</param>
    /// <param name="key">
    /// The key, different for each singleton of a cluster. The last run is recorded under it. A new key has none.
    /// </param>
    /// <param name="schedule">The due times. The first one is counted from the first start with this schedule.</param>
    /// <param name="configure">Sets the options. Null for the defaults.</param>
    /// <param name="cluster">The name that <c>AddPaxtor</c> gave the node. Null for the default node.</param>
    /// <exception cref="InvalidOperationException">Another singleton has this key.</exception>
    /// <exception cref="ArgumentException">
    /// The key is the default value, an option is wrong, or the schedule is made by <see cref="Schedule.In"/>.
    /// </exception>
    /// <remarks>
    /// <para>The cluster records when a run begins, and when it has returned. A run that has returned is never
    /// repeated. One that has begun and not returned is repeated
    /// (<see cref="ClusterSingletonOptions.WhenInterrupted"/>). So make it harmless to do the same work twice.</para>
    /// <para>If no node is there at a due time, the service runs at the next start, once for the latest time missed
    /// (<see cref="ClusterSingletonOptions.WhenMissed"/>).</para>
    /// <para>A run that returns because its stopping token was cancelled counts as interrupted. If a run overruns
    /// the next due time, the next run starts right after it, for the latest due time. One node keeps the ownership
    /// between runs, unless <see cref="SingletonCompletion.HandOver"/> makes the nodes take turns. The data of the
    /// health check <c>paxtor.singletons</c> shows the next due time on that node.</para>
    /// <para>After a change of schedule, an interrupted run is first repeated for its own due time, unless
    /// <see cref="ClusterSingletonOptions.WhenInterrupted"/> skips it. Another spelling of the same times is not a
    /// change. A <see cref="Schedule.At"/> time before the last run only logs a warning, because it may come from
    /// an older version of the application, whose run has already happened.</para>
    /// <para>Setting the clock back by up to an hour repeats nothing. Beyond that, an error is logged and due times
    /// are counted from the current time.</para>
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

    /// <summary>
    /// Adds a singleton whose key is the full name of the class. If you rename the class, it becomes another singleton.
    /// While nodes of both versions run, both singletons run.
    /// </summary>
    /// <typeparam name="TService">An ordinary background service.</typeparam>
    /// <param name="services">The services.</param>
    /// <param name="configure">Sets the options. Null for the defaults.</param>
    /// <exception cref="InvalidOperationException">The singleton was added before.</exception>
    public static IServiceCollection AddClusterSingleton<[DynamicallyAccessedMembers(Instances.Constructors)] TService>(
        this IServiceCollection services,
        Action<ClusterSingletonOptions>? configure = null
    )
        where TService : BackgroundService =>
        Add(services, Options.Options.DefaultName, typeof(TService).FullName!, typeof(TService), configure);

    /// <summary>Adds a singleton to the default cluster.</summary>
    /// <typeparam name="TService">An ordinary background service.</typeparam>
    /// <param name="services">The services.</param>
    /// <param name="key">The key, different for each singleton of a cluster.</param>
    /// <param name="configure">Sets the options. Null for the defaults.</param>
    [EditorBrowsable(EditorBrowsableState.Never)]
    public static IServiceCollection AddClusterSingleton<[DynamicallyAccessedMembers(Instances.Constructors)] TService>(
        this IServiceCollection services,
        LockKey key,
        Action<ClusterSingletonOptions>? configure
    )
        where TService : BackgroundService =>
        Add(services, Options.Options.DefaultName, key, typeof(TService), configure);

    /// <summary>Adds a singleton to one of several clusters.</summary>
    /// <typeparam name="TService">An ordinary background service.</typeparam>
    /// <param name="services">The services.</param>
    /// <param name="name">The name that <c>AddPaxtor</c> gave the node.</param>
    /// <param name="key">The key, different for each singleton of a cluster.</param>
    /// <param name="configure">Sets the options. Null for the defaults.</param>
    [EditorBrowsable(EditorBrowsableState.Never)]
    [OverloadResolutionPriority(-1)]
    public static IServiceCollection AddClusterSingleton<[DynamicallyAccessedMembers(Instances.Constructors)] TService>(
        this IServiceCollection services,
        string name,
        LockKey key,
        Action<ClusterSingletonOptions>? configure = null
    )
        where TService : BackgroundService
    {
        ArgumentNullException.ThrowIfNull(name);
        return Add(services, name, key, typeof(TService), configure);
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
        ClusterSingletonOptions options = new();
        configure?.Invoke(options);
        options.Validate();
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
        SingletonRegistration registration = new(cluster, key, service, options, schedule);
        SingletonRules.CheckKeyIsFree(registration, services);
        bool isFirst = !services.Any(d =>
            !d.IsKeyedService && d.ImplementationInstance is SingletonRegistration other && other.Cluster == cluster
        );
        services.AddSingleton(registration);
        if (options.OnLost == OnLost.FailFast)
            services.Configure<PaxtorOptions>(cluster, static o => o.HasFailFastSingleton = true);
        services.TryAddScoped<SingletonTenureAccessor>();
        services.TryAddScoped(static s => s.GetRequiredService<SingletonTenureAccessor>().Tenure);
        services.AddSingleton<IHostedService>(s => new SingletonRunner(registration, s));
        if (isFirst)
        {
            string check = cluster.Length > 0 ? $"paxtor.{cluster}.singletons" : "paxtor.singletons";
            services
                .AddHealthChecks()
                .Add(
                    new HealthCheckRegistration(
                        check,
                        s => new SingletonCheck(cluster, s, BootTimeProvider.Instance),
                        failureStatus: null,
                        ["paxtor"]
                    )
                );
        }

        return services;
    }
}

using Paxtor.Pool.Master;
using Paxtor.Pool.Workers;

namespace Paxtor.Pool.Members;

/// <summary>The role of a node in its pool.</summary>
internal enum PoolRole
{
    Master = 0,
    Worker = 1,
    Attached = 2,

    /// <summary>Attached, and started with the option to run any code that it is sent, as a worker does.</summary>
    AttachedWorker = 3,

    /// <summary>Takes no jobs. Becomes the master when the master is lost.</summary>
    Standby = 4,
}

/// <summary>The properties of the roles.</summary>
internal static class PoolRoles
{
    /// <summary>
    /// Whether the node runs every job of other members, with code that the master sends. Other nodes run only the code
    /// of their own program. For other members they run only methods that are marked with
    /// <see cref="PoolJobAttribute"/>.
    /// </summary>
    public static bool RunsAnyJob(this PoolRole role) => role is PoolRole.Worker or PoolRole.AttachedWorker;

    /// <summary>Whether the node goes on when it has left the pool.</summary>
    public static bool IsAttached(this PoolRole role) => role is PoolRole.Attached or PoolRole.AttachedWorker;
}

/// <summary>Settings of the pool that every member must know.</summary>
internal sealed record PoolLimits
{
    /// <summary>See <see cref="PoolOptions.MasterTakesJobs"/>.</summary>
    public bool MasterTakesJobs { get; init; } = true;

    /// <summary>Whether the master runs jobs that it pins to itself. Only the first master knows it.</summary>
    public bool MasterTakesOwnJobs { get; init; }

    /// <summary>See <see cref="PoolOptions.ReportInterval"/>.</summary>
    public TimeSpan ReportInterval { get; init; } = TimeSpan.FromSeconds(2);

    /// <summary>See <see cref="PoolOptions.MasterGrace"/>.</summary>
    public TimeSpan MasterGrace { get; init; } = TimeSpan.FromSeconds(10);

    /// <summary>See <see cref="PoolOptions.StartTimeout"/>.</summary>
    public TimeSpan StartTimeout { get; init; } = TimeSpan.FromSeconds(60);

    /// <summary>See <see cref="PoolOptions.JobExitTimeout"/>.</summary>
    public TimeSpan JobExitTimeout { get; init; } = TimeSpan.FromSeconds(5);

    /// <summary>See <see cref="PoolOptions.MasterFailover"/>.</summary>
    public bool MasterFailover { get; init; }

    /// <summary>The method of <see cref="PoolOptions.SerializerFactory"/>, as a reference. Null for none.</summary>
    public byte[]? Serializer { get; init; }

    /// <summary>What workers adopt from the program that has started the pool. Null for nothing.</summary>
    public ProgramSettings? Program { get; init; }

    /// <summary>
    /// The time to live of the master's session, if there are standbys. It is so short that workers find the next
    /// master within <see cref="MasterGrace"/>.
    /// </summary>
    public TimeSpan MasterSession => TimeSpan.FromSeconds(Math.Max(2, Math.Floor(MasterGrace.TotalSeconds * 0.3)));

    /// <summary>Whether members with a role take jobs.</summary>
    public bool TakesJobs(PoolRole role) =>
        role switch
        {
            PoolRole.Master => MasterTakesJobs,
            PoolRole.Standby => false,
            _ => true,
        };

    /// <param name="options">The options.</param>
    /// <param name="hosts">The hosts for workers.</param>
    public static PoolLimits Of(PoolOptions options, IReadOnlyList<PoolHost> hosts) =>
        new()
        {
            MasterTakesJobs = options.MasterTakesJobs ?? hosts.Count == 0,
            MasterTakesOwnJobs = options.MasterTakesJobs is null,
            ReportInterval = options.ReportInterval,
            MasterGrace = options.MasterGrace,
            StartTimeout = options.StartTimeout,
            JobExitTimeout = options.JobExitTimeout,
            MasterFailover = options.MasterFailover,
            Program = options.SharesSettings ? ProgramSettings.OfThisProcess(options.Environment) : null,
        };
}

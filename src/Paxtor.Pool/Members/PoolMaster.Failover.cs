using Microsoft.Extensions.Logging;
using Paxtor.Pool.Files;
using Paxtor.Pool.Jobs;
using Paxtor.Pool.Workers;
using Paxtor.Transport;

namespace Paxtor.Pool.Members;

/// <summary>
/// The parts of a master whose pool outlives it. Two standbys vote with it in the pool's network. When it is lost, one
/// of them gets its seat, and goes on with what its <see cref="MasterRecord"/> says.
/// </summary>
internal sealed partial class PoolMaster
{
    /// <summary>Masters number the incarnations from here on, each above the one before.</summary>
    private const int TermShift = 20;

    /// <summary>The incarnation of a worker that does not run.</summary>
    private const long Missing = -1;

    /// <summary>For the time that the end of a worker itself takes, as in <see cref="MemberEndTimes"/>.</summary>
    private static readonly TimeSpan EndMargin = TimeSpan.FromSeconds(2);

    private static readonly TimeSpan IdleCheck = TimeSpan.FromSeconds(2);

    private readonly WantedWorkers wanted;

    /// <summary>The members of the master before, which have not come to this one yet.</summary>
    private readonly HashSet<PoolMemberInfo> returning = [];

    /// <summary>The nodes that had contact with this master while there were <see cref="returning"/> members.</summary>
    private readonly HashSet<(string Node, long Incarnation)> answered = [];

    private readonly Standbys standbys;

    /// <summary>The hosts that the pool was started with.</summary>
    private IReadOnlyList<PoolHost> hosts = [];

    private MasterSeat? seat;
    private int term;

    /// <summary>
    /// Returns when the pool can go on without this master, or when that takes longer. The result says why it does.
    /// </summary>
    public Task<IReadOnlyList<PoolStartFailure>> WhenGuardedAsync(CancellationToken cancellationToken) =>
        standbys.WhenStartedAsync(cancellationToken);

    /// <summary>Opens the port for lifelines, on the master or a standby.</summary>
    public static LifelineServer ServeLifelines(
        PoolNode node,
        JoinCredentials credentials,
        Func<string, long, bool?> isKept,
        Action<string, long> ended,
        ILogger log
    ) =>
        new(
            node.Node.LocalEndPoint!.Address,
            new LifelineSecurity(credentials.OpenSecurity(), node.Name, node.Time),
            node.Limits.MasterGrace,
            isKept,
            ended,
            log
        );

    /// <summary>Makes a standby the master.</summary>
    /// <param name="seat">The right to be the master.</param>
    /// <param name="node">The standby's node.</param>
    /// <param name="jobs">The parts of the pool on it.</param>
    /// <param name="credentials">The credentials that it has joined with.</param>
    /// <param name="cancellationToken">Cancels the call.</param>
    /// <returns>Null if the pool has stopped, or has removed this node.</returns>
    public static async Task<PoolMaster?> TakeOverAsync(
        MasterSeat seat,
        PoolNode node,
        JobPool jobs,
        JoinCredentials credentials,
        CancellationToken cancellationToken
    )
    {
        MasterRecord next;
        do
        {
            if (
                seat.Found is not { } last
                || last.Members.FirstOrDefault(m => m.Node == node.Name && m.Incarnation == node.Incarnation)
                    is not { } self
            )
            {
                await seat.LeaveAsync().ConfigureAwait(false);
                return null;
            }

            next = last with
            {
                Term = last.Term + 1,
                Master = node.Name,
                Members = [self, .. last.Members.Where(m => m != self && m.Node != last.Master)],
            };
        } while (!await seat.TryWriteAsync(next).ConfigureAwait(false));

        next.Options.MasterGrace = node.Limits.MasterGrace;
        string host = NodeName.HostOf(node.Name);
        PoolMaster master = new(next.Options, host, node, node.Loggers.CreateLogger("Paxtor.Pool"))
        {
            credentials = credentials with
            {
                Master = node.Name,
                Endpoint = PoolNode.EndpointOf(node.Node, host),
                LifelinePort = node.LifelinePort,
            },
        };
        await master.BeginTermAsync(seat, next, jobs, cancellationToken).ConfigureAwait(false);
        return master;
    }

    private async Task BeginTermAsync(
        MasterSeat taken,
        MasterRecord record,
        JobPool parts,
        CancellationToken cancellationToken
    )
    {
        LogTakesOver(log, Node.Name, options.Name);
        jobs = parts.Jobs;
        term = record.Term;
        incarnations = (long)term << TermShift;
        returning.UnionWith(record.Members.Where(m => m.Node != Node.Name));
        Node.Table.Replace(record.Members);
        Node.Follow(Node.Name);
        // Members can ask to join from here on. They wait until the node is open.
        await Node.BeginRosterAsync(cancellationToken).ConfigureAwait(false);
        // Hold writes the record at once. Without these workers in it, the next master would not start them again.
        lock (gate)
        {
            wanted.Inherit(record);
            drained.UnionWith(
                record.Members.Where(static m => m.IsDraining).Select(static m => (m.Node, m.Incarnation))
            );
        }

        Hold(taken);
        await Node.BeControlledAsync(this, cancellationToken).ConfigureAwait(false);
        Node.Services.Add(new FileRoot(null, 0));
        await parts.StartMasterProcessesAsync(cancellationToken).ConfigureAwait(false);
        await Node.OpenAsync(cancellationToken).ConfigureAwait(false);
        foreach ((string worker, PoolHost host) in record.Workers)
        {
            WorkerLocation location = new(host, worker, WorkerLocation.IsThisMachine(host.Name));
            Keep(location, record.Members.FirstOrDefault(m => m.Node == worker)?.Incarnation ?? Missing);
            // Also of those that the master before has removed, and whose ends this node does not know.
            foreach (PoolMemberInfo member in record.Members.Concat(Node.Ends.Awaited).Where(m => m.Node == worker))
                _ = WatchAgainAsync(location, member);
        }

        foreach (PoolMemberInfo member in record.Members.Where(static m => m.IsDraining))
            _ = FinishDrainAsync(member);
        _ = standbys.KeepAsync();
        _ = RemoveMissingAsync();
        _ = StopWhenIdleAsync();
    }

    /// <summary>Begins to be the master, until the seat is lost.</summary>
    private void Hold(MasterSeat taken)
    {
        seat = taken;
        _ = PublishAsync(taken);
    }

    /// <summary>
    /// Announces each change of the members as soon as the next master would know it, until the seat is lost.
    /// </summary>
    private async Task PublishAsync(MasterSeat taken)
    {
        string reason = "another member has taken over.";
        try
        {
            while (true)
            {
                (IReadOnlyList<PoolMemberInfo> members, Task changed) = Node.Roster.Read();
                if (!await taken.TryWriteAsync(RecordOf(members)).ConfigureAwait(false))
                    break;
                Node.Table.Replace(members);
                await changed.WaitAsync(taken.Lost).ConfigureAwait(false);
            }
        }
        catch (OperationCanceledException)
        {
            reason = "it was paused, or had no contact with the standbys.";
        }
#pragma warning disable CA1031 // A master whose members do not hear of changes must not go on.
        catch (Exception e)
#pragma warning restore CA1031
        {
            reason = e.Message;
        }

        // Does nothing if the pool has stopped, which has ended this method.
        lock (gate)
            stop ??= Task.Run(() => AbdicateAsync(reason));
    }

    private MasterRecord RecordOf(IReadOnlyList<PoolMemberInfo> members)
    {
        lock (gate)
        {
            return new MasterRecord
            {
                Term = term,
                Master = Node.Name,
                Members = members,
                Workers = wanted.Read(),
                Options = options,
            };
        }
    }

    /// <summary>
    /// Stops this node's part in the pool, because another member is the master, or will be. The workers go on.
    /// </summary>
    private async Task AbdicateAsync(string reason)
    {
        LogAbdicates(log, Node.Name, options.Name, reason);
        Task abandoned = AbandonStartsAsync();
        lifelines?.Dispose();
        await abandoned.WaitAsync(LeaveTime, Node.Time).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await CloseAsync().ConfigureAwait(false);
    }

    /// <summary>The hosts on which standbys may run: those of the workers, and those of the pool's start.</summary>
    private PoolHost[] KnownHosts() => [.. wanted.Read().Values, .. hosts];

    // After a take-over.

    /// <summary>
    /// Removes members that the master before had, and that do not come to this one. They had no contact with a master
    /// for the whole grace, so they have ended.
    /// </summary>
    private async Task RemoveMissingAsync()
    {
        try
        {
            await Task.Delay(options.MasterGrace + EndMargin, Node.Time, stopping.Token).ConfigureAwait(false);
            PoolMemberInfo[] missing;
            lock (gate)
            {
                missing = [.. returning];
                returning.Clear();
            }

            foreach (PoolMemberInfo member in missing)
            {
                Strike(member.Node, member.Incarnation);
                await Node
                    .Table.WhenAsync(member.Node, member.Incarnation, isMember: false, stopping.Token)
                    .ConfigureAwait(false);
                // Its jobs can run again at once. One that did have contact lives on for a while.
                lock (gate)
                {
                    if (!answered.Contains((member.Node, member.Incarnation)))
                        Node.Ends.End(member.Node, member.Incarnation);
                }
            }
        }
        catch (OperationCanceledException) when (stopping.IsCancellationRequested)
        {
            // The pool stops.
        }
    }

    /// <summary>
    /// Stops the pool when no job runs and no node is attached. The program that has started it is gone, so nothing
    /// else would stop it.
    /// </summary>
    private async Task StopWhenIdleAsync()
    {
        try
        {
            // Twice, because a job may be on its way from one member to another.
            for (int idle = 0; idle < 2; )
            {
                await Task.Delay(IdleCheck, Node.Time, stopping.Token).ConfigureAwait(false);
                idle = await IsIdleAsync().ConfigureAwait(false) ? idle + 1 : 0;
            }
        }
        catch (OperationCanceledException)
        {
            return;
        }

        LogIdle(log, options.Name);
        await StopAsync().ConfigureAwait(false);
    }

    private async Task<bool> IsIdleAsync()
    {
        IReadOnlyList<PoolMemberInfo> members = Node.Roster.Now;
        if (members.Any(static m => m.Role.IsAttached()))
            return false;
        foreach (PoolMemberInfo member in members.Where(static m => m.Role == PoolRole.Worker))
        {
            try
            {
                if (
                    await jobs!
                        .HostOf(member.Node)
                        .CountAsync()
                        .AsTask()
                        .WaitAsync(stopping.Token)
                        .ConfigureAwait(false) > 0
                )
                    return false;
            }
            catch (PaxtorException)
            {
                // It is back soon, or it is removed.
                return false;
            }
        }

        return true;
    }

    [LoggerMessage(
        EventId = 530,
        Level = LogLevel.Warning,
        Message = "The master of pool {Pool} was lost; {Node} is taking over."
    )]
    private static partial void LogTakesOver(ILogger log, string node, string pool);

    [LoggerMessage(
        EventId = 531,
        Level = LogLevel.Warning,
        Message = "{Node} is no longer the master of pool {Pool}: {Reason} The workers continue with the next master."
    )]
    private static partial void LogAbdicates(ILogger log, string node, string pool, string reason);

    [LoggerMessage(
        EventId = 532,
        Level = LogLevel.Information,
        Message = "The pool {Pool} is stopping: its original master is lost, no job is running, "
            + "and no node is attached."
    )]
    private static partial void LogIdle(ILogger log, string pool);
}

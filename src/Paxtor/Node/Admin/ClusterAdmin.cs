using Microsoft.Extensions.Logging;
using Paxtor.Coordination;
using Paxtor.Sessions;

namespace Paxtor.Node;

/// <summary>
/// The commands that operators give through the CLI and the dashboard. The node must have started. Thread-safe.
/// </summary>
internal sealed class ClusterAdmin(PaxtorNode node, NodeSettings settings, Func<NodeRuntime> runtime, ILogger auditLog)
{
    private readonly ClusterReporter reporter = new(settings.Name, settings.Security.Access, auditLog);

    /// <summary>Returns the audit through which a user's changes must run.</summary>
    public OperatorAudit Audit(string user) => new(node, settings.Security.Access, auditLog, user);

    /// <summary>Reads the greatest fencing token of the cluster so far.</summary>
    /// <exception cref="QuorumUnavailableException">There is no quorum.</exception>
    public Task<TokenState> GetTokensAsync() => node.OnStoreAsync(TokenState.ReadAsync);

    /// <summary>See <see cref="TokenState.RaiseAsync"/>.</summary>
    /// <exception cref="AccessDeniedException">The node's credential is not that of an operator.</exception>
    /// <exception cref="QuorumUnavailableException">
    /// There was no quorum. The call can be repeated without harm.
    /// </exception>
    public Task<(TokenState State, bool Raised)> RaiseTokensAsync(long above) =>
        node.OnStoreAsync(store => TokenState.RaiseAsync(store, above));

    /// <summary>
    /// Releases a lock by the command of an operator, whichever node holds it. The owner is treated as when its session
    /// is lost: it gets the signal <see cref="LockHandle.Lost"/>, and with <see cref="OnLost.FailFast"/> its node ends
    /// if it goes on. A request that waits fails with a <see cref="LockLostException"/>.
    /// </summary>
    /// <param name="key">The key of the lock.</param>
    /// <param name="token">The <see cref="LockQueueEntry.Token"/> of the owner, or of the request that waits.</param>
    /// <param name="cancellationToken">Ends the wait. The lock may be released nevertheless.</param>
    /// <returns>True when the owner has left the queue. False if it had released the lock already.</returns>
    /// <exception cref="AccessDeniedException">The node's credential is not that of an operator.</exception>
    /// <exception cref="NodeUnreachableException">
    /// The owner's node cannot be reached. The lock is held as before.
    /// </exception>
    /// <exception cref="ContractException">The owner's node uses another serializer.</exception>
    /// <exception cref="QuorumUnavailableException">There is no quorum.</exception>
    /// <exception cref="TimeoutException">
    /// The owner's node has not released the lock in time. It may do so later.
    /// </exception>
    public Task<bool> ReleaseLockAsync(LockKey key, long token, CancellationToken cancellationToken = default)
    {
        key.ThrowIfDefault();
        return node.OnStoreAsync(_ => runtime().Services.Commands!.ReleaseLockAsync(key, token))
            .WaitAsync(cancellationToken);
    }

    /// <summary>
    /// Moves all names of a node to other nodes, for its maintenance. The node stays in the cluster, and takes no new
    /// names until it restarts or <see cref="TakeNamesAsync"/> is called. Calls of the names wait and are answered.
    /// </summary>
    /// <param name="name">The node, <c>name@host</c> or only <c>name</c>.</param>
    /// <param name="cancellationToken">Ends the wait. The names move on.</param>
    /// <returns>The number of names that have moved.</returns>
    /// <exception cref="AccessDeniedException">This node's credential is not that of an operator.</exception>
    /// <exception cref="NodeUnreachableException">
    /// The node has no session or cannot be reached, or has ended meanwhile.
    /// </exception>
    /// <exception cref="ContractException">
    /// Some names stay, because no other node takes them. Or the node uses another serializer.
    /// </exception>
    public Task<int> MoveNamesAsync(string name, CancellationToken cancellationToken = default) =>
        node.OnStoreAsync(_ => runtime().Services.Commands!.MoveNamesAsync(name)).WaitAsync(cancellationToken);

    /// <summary>Lets a node take names again after <see cref="MoveNamesAsync"/>.</summary>
    /// <inheritdoc cref="MoveNamesAsync"/>
    public Task TakeNamesAsync(string name, CancellationToken cancellationToken = default) =>
        node.OnStoreAsync(async _ =>
            {
                await runtime().Services.Commands!.TakeNamesAsync(name);
                return true;
            })
            .WaitAsync(cancellationToken);

    /// <summary>Revokes the lease of a node that has exited, and returns whether it still existed.</summary>
    /// <exception cref="QuorumUnavailableException">There was no quorum. The call can be repeated.</exception>
    public Task<bool> EndSessionAsync(LeaseId lease) =>
        node.OnStoreAsync(async store =>
        {
            try
            {
                await store.RevokeLeaseAsync(lease);
                return true;
            }
            catch (LeaseNotFoundException)
            {
                return false;
            }
        });

    /// <summary>Reads which nodes accept the secrets or authorities of this node, and others.</summary>
    /// <exception cref="QuorumUnavailableException">There is no quorum.</exception>
    public Task<IReadOnlyList<CredentialUse>> GetCredentialUseAsync() =>
        node.OnStoreAsync(store => CredentialUse.ReadAsync(store, node.Name, settings.Security));

    /// <summary>Reads what has happened in the cluster, and when silent sessions end.</summary>
    /// <exception cref="QuorumUnavailableException">There is no quorum.</exception>
    public Task<ClusterReport> GetReportAsync(CancellationToken cancellationToken) =>
        node.OnStoreAsync(store => reporter.ReadAsync(store, runtime().Reporter.History)).WaitAsync(cancellationToken);

    /// <summary>Asks all nodes for their locks, calls and commits of the last minutes.</summary>
    public Task<ClusterActivity> GetActivityAsync(CancellationToken cancellationToken) =>
        node.OnStoreAsync(_ => runtime().Services.Activity!.ReadAsync(dials: node.Engine is not null))
            .WaitAsync(cancellationToken);

    /// <summary>Writes an entry of <see cref="OperatorAudit"/> to the audit log and the events.</summary>
    /// <param name="change">The change, such as "ada released the lock invoice".</param>
    /// <param name="cancellationToken">Ends the call.</param>
    /// <exception cref="QuorumUnavailableException">There is no quorum. Do not make the change.</exception>
    /// <exception cref="AccessDeniedException">The node's credential only allows reading.</exception>
    public Task RecordAsync(string change, CancellationToken cancellationToken) =>
        node.OnStoreAsync(store => reporter.RecordAsync(store, runtime().Reporter.History, change))
            .WaitAsync(cancellationToken);

    /// <summary>The scheduled jobs. Their changes record themselves, for the user of <c>As</c>.</summary>
    public ScheduledJobs Jobs { get; } = new(node);

    /// <summary>The states and reminders that the cluster stores.</summary>
    public StoredStates States => new(node);

    /// <summary>The keys of locks, names and states that are in use.</summary>
    public StoredKeys Keys => new(node);
}

using Microsoft.Extensions.Logging;
using Paxtor.Quorum.History;
using Paxtor.Transport;

namespace Paxtor.Node;

/// <summary>
/// Writes the actions of one user to the audit log. It grants and denies nothing. A change is given as a regular verb
/// and its object, such as "release the lock a", and never contains a state. Thread-safe.
/// </summary>
internal sealed partial class OperatorAudit(PaxtorNode node, PeerAccess access, ILogger log, string user)
{
    /// <summary>Records a change that needs a role, makes it, and records its failure.</summary>
    /// <exception cref="QuorumUnavailableException">If it cannot be recorded, it is not made.</exception>
    public Task<T> RunAsync<T>(string change, AccessRole needs, Func<Task<T>> make, CancellationToken stop) =>
        RunAsync(change, isCovered: access.Role >= needs, make, stop);

    /// <summary>The same for a change that needs a member whose prefixes cover a key.</summary>
    public Task<T> RunOnKeyAsync<T>(string change, LockKey key, Func<Task<T>> make, CancellationToken stop) =>
        RunAsync(change, isCovered: KeyAccess.Refuse(access, node.Name, key) is null, make, stop);

    /// <summary>Records a change that the node's credential does not allow, and throws.</summary>
    public Task DenyAsync(string change, string reason, CancellationToken stop) =>
        RunAsync<bool>(change, isCovered: false, () => throw new AccessDeniedException(reason), stop);

    /// <summary>Logs a denial on this node only.</summary>
    public void Denied(string change, string reason) => LogDenied(log, user, change, reason);

    private async Task<T> RunAsync<T>(string change, bool isCovered, Func<Task<T>> make, CancellationToken stop)
    {
        if (isCovered)
            await RecordAsync($"{change.Insert(change.IndexOf(' '), "s")}.").ConfigureAwait(false);
        else if (node.Engine is not null || !await WarnVoterAsync(change).WaitAsync(stop).ConfigureAwait(false))
            LogBeyondRole(log, node.Name, access.ToString(), user, change);
        try
        {
            return await make().ConfigureAwait(false);
        }
        catch (Exception e) when (e is not (OperationCanceledException or QuorumUnavailableException))
        {
            if (e is AccessDeniedException)
                Denied(change, e.Message);
            if (isCovered)
                await RecordAsync($"could not complete the action: {e.Message}").ConfigureAwait(false);
            throw;
        }

        Task RecordAsync(string text) => node.Admin.RecordAsync($"{user} {text}", stop);
    }

    /// <summary>Sends a note without a node, which voters of all versions deny and log. False if none has.</summary>
    private async Task<bool> WarnVoterAsync(string change)
    {
        try
        {
            LogNote note = new() { Text = $"{user} tries to {change}." };
            await node.OnStoreAsync(store => store.CommitAsync(note.ToTransaction())).ConfigureAwait(false);
            return false;
        }
        catch (PaxtorException e)
        {
            return e is AccessDeniedException;
        }
    }

    [LoggerMessage(EventId = 258, Level = LogLevel.Warning, Message = "Denied: {User} tried to {Change}. {Reason}")]
    private static partial void LogDenied(ILogger log, string user, string change, string reason);

    [LoggerMessage(
        EventId = 259,
        Level = LogLevel.Warning,
        Message = "{Node} ({Role}) exceeds its role: {User} tries to {Change}."
    )]
    private static partial void LogBeyondRole(ILogger log, string node, string role, string user, string change);
}

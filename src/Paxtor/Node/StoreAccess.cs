using System.Text;
using Paxtor.Coordination;
using Paxtor.Foundation.Wire;
using Paxtor.JobQueues;
using Paxtor.Locks;
using Paxtor.Names;
using Paxtor.Quorum.Access;
using Paxtor.Quorum.History;
using Paxtor.Quorum.Leases;
using Paxtor.Quorum.StateMachine;
using Paxtor.Quorum.Wire;
using Paxtor.Sessions;
using Paxtor.State;
using Paxtor.Transport;

namespace Paxtor.Node;

/// <summary>
/// Limits the clients of a voter to their roles. A member can only make the changes that the recipes of locks, names
/// and sessions make, and only for its own session and its own entries in queues. So it cannot end the session of
/// another node or take its locks, whatever bytes it sends.
/// </summary>
/// <param name="limits">
/// The limits of the voters. Larger requests are refused before their keys are read, because that may take long.
/// </param>
internal sealed class StoreAccess(StoreLimits limits) : IStoreAccess
{
    private static ReadOnlySpan<byte> SpecPrefix => "paxtor/names/p/spec/"u8;

    /// <summary>The token base and notes begin with it.</summary>
    private static ReadOnlySpan<byte> SpecialPrefix => "\0paxtor/"u8;

    public string? Refuse(PeerAccess access, string peer, ReadOnlySpan<byte> request, StoreStateMachine state)
    {
        StoreRequestChecker checker = new(limits);
        bool isValid = checker.Check(request, out StoreRequestKind kind);
        if (isValid && kind == StoreRequestKind.Transaction && NoteIn(request) is { Node: "", Lease: 0 } attempt)
            return $"'{peer}' ({access}) reports: {attempt.Text}"; // see OperatorAudit
        if (access.Role == AccessRole.Viewer)
            return KeyAccess.ViewerOnlyReads(peer);
        if (!isValid)
            return checker.Refusal;
        switch (kind)
        {
            case StoreRequestKind.ReadTransaction:
                return null;
            case StoreRequestKind.GrantLease:
                // Sessions are never longer. Without this limit, locks could outlive their owner for any time.
                return SecondsOf(request) > TimingSetting.LargestTimeToLive.TotalSeconds
                    ? OperatorOnly(peer, $"create a lease of more than {TimingSetting.LargestTimeToLive.TotalHours} h")
                    : null;
            case StoreRequestKind.RevokeLease or StoreRequestKind.KeepAlive:
                return RefuseLease(peer, StoreCodec.ReadLease(request).Value, state);
            case StoreRequestKind.Transaction:
                foreach (OperationView operation in new OperationEnumerator(request))
                {
                    if (operation.Kind != OperationKind.Get && RefuseChange(access, peer, operation, state) is { } why)
                        return why;
                }

                return null;
            default:
                return OperatorOnly(peer, "revoke leases");
        }
    }

    public RecordedChange? Describe(ReadOnlySpan<byte> request)
    {
        // Nearly all requests contain neither text.
        if (request.IndexOf(SpecPrefix) < 0 && request.IndexOf(SpecialPrefix) < 0)
            return null;
        if (
            !new StoreRequestChecker(limits).Check(request, out StoreRequestKind kind)
            || kind != StoreRequestKind.Transaction
        )
            return null;
        string? then = null,
            otherwise = null;
        OperationEnumerator operations = new(request);
        while (operations.MoveNext())
        {
            if (Describe(operations.Current) is not { } change)
                continue;
            ref string? changes = ref operations.IsElse ? ref otherwise : ref then;
            changes = changes is null ? change : $"{changes} and {change}";
        }

        return then is null && otherwise is null ? null : new RecordedChange(then, otherwise);
    }

    public SessionOwner? ReadSession(ReadOnlySpan<byte> session)
    {
        try
        {
            SessionRecord record = SessionRecord.Decode(session);
            return new SessionOwner(record.Node, record.Endpoint.Length > 0);
        }
        catch (WireFormatException)
        {
            return null; // another program may have written it
        }
    }

    private static LogNote? NoteIn(ReadOnlySpan<byte> transaction)
    {
        OperationEnumerator operations = new(transaction);
        return operations.MoveNext() ? LogNote.TryRead(operations.Current.Range.Start) : null;
    }

    private static string? Describe(OperationView operation) =>
        operation.Kind switch
        {
            // Only a raise does this. The first base of a new store is nobody's decision.
            OperationKind.Delete when operation.Range.Start.SequenceEqual(WellKnownKeys.Sessions.Span) =>
                "raised the token base, which revoked all sessions",
            OperationKind.Delete when operation.Range.Start.StartsWith(SpecPrefix) =>
                $"removed the permanent actor {NameKeys.Read(StoreKey.Copy(operation.Range.Start)).Name}",
            OperationKind.Delete when LogNote.TryRead(operation.Range.Start) is { Lease: 0 } note =>
                $"reports: {note.Text.TrimEnd('.')}",
            _ => null,
        };

    private static string? RefuseChange(
        PeerAccess access,
        string peer,
        OperationView operation,
        StoreStateMachine state
    )
    {
        ReadOnlySpan<byte> key = operation.Range.Start;
        if (!operation.Range.IsSingle)
            return OperatorOnly(peer, "delete ranges of keys");
        if (RefuseLease(peer, operation.Lease, state) is { } otherLease)
            return otherLease;
        if (key.StartsWith(WellKnownKeys.Sessions.Span))
        {
            bool isOwn =
                operation.Kind == OperationKind.Put
                && SessionRecord.KeyOf(new LeaseId(operation.Lease)).Span.SequenceEqual(key)
                && SessionRecord.IsOf(operation.Value, peer);
            return isOwn ? null : OperatorOnly(peer, "change the session of another node");
        }

        if (key.StartsWith(WellKnownKeys.Locks.Span))
            return RefuseEntry(access, peer, operation, state);
        if (QueueKeys.ReadName(key) is { } queue)
            return KeyAccess.Refuse(access, peer, queue);
        if (key.StartsWith(JobKeys.Records.Span) || key.StartsWith(JobKeys.Signals.Span))
            return JobKeys.Read(StoreKey.Copy(key)) is { } job
                ? KeyAccess.Refuse(access, peer, job)
                : OperatorOnly(peer, "write an unknown key among the jobs");
        if (key.StartsWith(StateKeys.All.Span) || key.StartsWith(StateKeys.Wakes.Span))
            return OwnerOf(StoreKey.Copy(key)) is { } owner
                ? KeyAccess.Refuse(access, peer, owner)
                : OperatorOnly(peer, "write an unknown key among the states");
        if (operation.Kind == OperationKind.Delete && LogNote.TryRead(key) is { Lease: 0 } note)
            return note.Node == peer ? null : OperatorOnly(peer, "write notes of another node");
        (NameKeyKind kind, LockKey named) = NameKeys.Read(StoreKey.Copy(key));
        if (key.SequenceEqual(WellKnownKeys.TokenBase.Span))
            return OperatorOnly(peer, "raise the token base");
        if (kind is not (NameKeyKind.TemporaryClaim or NameKeyKind.PermanentClaim or NameKeyKind.Spec))
            return OperatorOnly(peer, $"change the key {StoreKey.Copy(key)}");
        if (operation is { Kind: OperationKind.Put, Lease: 0 } && kind != NameKeyKind.Spec)
            return OperatorOnly(peer, "claim a virtual actor without a session");
        return KeyAccess.Refuse(access, peer, named);
    }

    /// <summary>Returns the name, singleton or class that a key of states and reminders belongs to.</summary>
    private static LockKey? OwnerOf(StoreKey key) =>
        StateKeys.ReadName(key, StateKeys.Names)
        ?? StateKeys.ReadName(key, StateKeys.Singletons)
        ?? StateKeys.ReadWake(key)
        ?? WorkOwner.ReadKey(key)
        ?? (
            key.Span.StartsWith(StateKeys.Stores.Span)
                ? Encoding.UTF8.GetString(key.Span[StateKeys.Stores.Length..])
                : (LockKey?)null
        );

    /// <summary>Checks a change of an entry in the queue of a lock. Allocates nothing when it is allowed.</summary>
    private static string? RefuseEntry(PeerAccess access, string peer, OperationView operation, StoreStateMachine state)
    {
        if (
            LockQueueKeys.Split(operation.Range.Start, out long lease) is not { IsEmpty: false } locked
            || !KeyText.IsKey(locked)
        )
            return OperatorOnly(peer, "write an unknown entry among the locks");
        if (operation.Kind == OperationKind.Put && (lease == 0 || operation.Lease != lease))
            return OperatorOnly(peer, "write a lock queue entry that belongs to no session");
        return RefuseLease(peer, lease, state)
            ?? (access.KeyPrefixes is null ? null : KeyAccess.Refuse(access, peer, LockKey.Read(locked)!.Value));
    }

    /// <summary>
    /// Checks the use of a lease, and refuses that of another node. A lease without a session is known only to the node
    /// that made it.
    /// </summary>
    private static string? RefuseLease(string peer, long lease, StoreStateMachine state)
    {
        StoreRecord? first = lease == 0 ? null : state.FindLease(new LeaseId(lease))?.Last;
        // The leader's checkpoint of a lease can come before a session that was slow to begin.
        if (first is not null && first.Key.StartsWith(LeaseCheckpoint.All.Start.Span))
            first = first.PreviousOnLease;
        return
            first is not null
            && first.Key.StartsWith(WellKnownKeys.Sessions.Span)
            && !SessionRecord.IsOf(first.Value, peer)
            ? OperatorOnly(peer, "change the session of another node")
            : null;
    }

    private static long SecondsOf(ReadOnlySpan<byte> grant) =>
        GrantLeaseProto.Read(StoreRequestProto.Read(grant).GrantLease).TimeToLiveSeconds;

    private static string OperatorOnly(string peer, string what) =>
        $"'{peer}' has the credential of a member, and only an operator may {what}.";
}

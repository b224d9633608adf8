using Paxtor.Quorum.StateMachine;
using Paxtor.Transport;

namespace Paxtor.Quorum.Access;

/// <summary>
/// Decides which requests a peer may make. That depends on the keys, which only the code above the store knows.
/// </summary>
internal interface IStoreAccess
{
    /// <summary>Checks a request that goes through the log or renews a lease. Not called for operators.</summary>
    /// <param name="access">The access of the peer.</param>
    /// <param name="peer">The name of the peer.</param>
    /// <param name="request">The encoded <c>StoreRequest</c>.</param>
    /// <param name="state">The state that this voter has applied.</param>
    /// <returns>Null if the request is allowed. Otherwise the reason, and the role that may make it.</returns>
    string? Refuse(PeerAccess access, string peer, ReadOnlySpan<byte> request, StoreStateMachine state);

    /// <summary>Describes a change that must be logged. Returns null for nearly all requests.</summary>
    /// <param name="request">The encoded <c>StoreRequest</c>.</param>
    RecordedChange? Describe(ReadOnlySpan<byte> request);

    /// <summary>Reads the value of a session's key. Returns null if it cannot.</summary>
    /// <param name="session">The value.</param>
    SessionOwner? ReadSession(ReadOnlySpan<byte> session) => null;
}

/// <summary>The node of a session.</summary>
/// <param name="Node">Its name.</param>
/// <param name="Listens">Whether other nodes can connect to it. Commands that run for a moment do not listen.</param>
internal readonly record struct SessionOwner(string Node, bool Listens);

/// <summary>Allows changes only to operators, and logs nothing. For a store whose keys are not known.</summary>
internal sealed class OperatorsOnly : IStoreAccess
{
    public string? Refuse(PeerAccess access, string peer, ReadOnlySpan<byte> request, StoreStateMachine state) =>
        $"'{peer}' has the credential of a {access}, and only an operator may change this store.";

    public RecordedChange? Describe(ReadOnlySpan<byte> request) => null;
}

using Paxtor.Coordination;
using Paxtor.Foundation.Loop;

namespace Paxtor.Store;

/// <summary>
/// Says why a store has not carried out a request. That is a missing quorum, unless the engine knows better: a full
/// etcd has a quorum, and rejects writes.
/// </summary>
[OnLoop]
internal static class StoreObstacle
{
    /// <summary>The key of <see cref="Reason"/> in the data of a time-out. It also marks a rejection.</summary>
    public const string DataKey = "Paxtor.Obstacle";

    /// <summary>Returns the reason as the end of a sentence, without the period.</summary>
    public static string Reason(ICoordinationStore store) =>
        ProblemOf(store) is not { } problem ? "there is no quorum"
        : store.HasQuorum ? problem
        : $"there is no quorum: {problem}";

    /// <summary>Returns the exception for a request that has not been carried out.</summary>
    /// <param name="store">The store.</param>
    /// <param name="noQuorum">The message if there is no quorum.</param>
    /// <param name="otherwise">The message if there is one. It does not name a cause.</param>
    public static QuorumUnavailableException Error(ICoordinationStore store, string noQuorum, string otherwise) =>
        new(ProblemOf(store) is { } problem ? $"{(store.HasQuorum ? otherwise : noQuorum)} {problem}." : noQuorum);

    /// <summary>
    /// Finds out whether a write was rejected for a lasting cause. It may have been executed, but will not be later.
    /// </summary>
    /// <returns>The error to throw if a read shows that it was not executed; null if it may be repeated.</returns>
    public static NoQuorumException? RejectionIn(ICoordinationStore store, OutcomeUnknownException error) =>
        store.HasQuorum
        && ProblemOf(store) is { } problem
        && error.Message.StartsWith(problem, StringComparison.Ordinal)
            ? Rejection($"{problem}.")
            : null;

    /// <summary>Returns the error of a request that a quorum has rejected. Applications see its message.</summary>
    public static NoQuorumException Rejection(string message) => new(message) { Data = { [DataKey] = message } };

    private static string? ProblemOf(ICoordinationStore store) =>
        (store is AdmittingStore admitting ? admitting.Engine : store) is IStoreStatus { Problem.Length: > 0 } status
            ? status.Problem.TrimEnd('.')
            : null;
}

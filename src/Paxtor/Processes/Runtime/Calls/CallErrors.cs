using System.Globalization;
using Paxtor.Foundation.Text;

namespace Paxtor.Processes;

/// <summary>The errors of calls and streams whose text must not depend on where the process runs.</summary>
internal static class CallErrors
{
    private const string CycleRemedy =
        "Make the call back one-way or do not await it, mark the first actor's class or method [Reentrant], mark a "
        + "read-only method [AlwaysInterleave], or set [Process(FullyInterleaved = true)].";

    /// <summary>Names a process, with its key if it is a virtual actor.</summary>
    public static string Whom(Pid pid, LockKey? key) =>
        key is null ? pid.ToString() : VisibleText.Line($"the actor {key} at {pid}");

    public static string Whom(ProcessCell cell) => Whom(cell.Pid, cell.ClusterName?.Key);

    /// <summary>Names a time-out and the option that sets it.</summary>
    public static string Limit(TimeSpan timeout, TimeoutSource source)
    {
        string option = source switch
        {
            TimeoutSource.Attribute => "[CallTimeout]",
            TimeoutSource.Node => "Processes:CallTimeout",
            _ => "CallOptions.Timeout",
        };
        return string.Create(CultureInfo.InvariantCulture, $"{timeout.TotalSeconds:0.###} s ({option})");
    }

    public static TimeoutException NoReply(
        ContractMethod method,
        string whom,
        TimeSpan timeout,
        TimeoutSource source
    ) =>
        new(
            $"The call to {method} on {whom} received no reply within {Limit(timeout, source)}. The work may have "
                + "been done, or may be done later. Raise the timeout if the method is slow; otherwise look for an "
                + "earlier message that blocks the actor, or a cycle of calls."
        );

    public static TimeoutException NoItem(ContractMethod method, string whom, TimeSpan timeout, TimeoutSource source) =>
        new(
            $"The stream {method} of {whom} produced no item within {Limit(timeout, source)}, so it was closed. "
                + "Raise the timeout if items are further apart."
        );

    /// <param name="method">The method that is called. Null if the call waits for an activation.</param>
    /// <param name="path">The actors of the cycle.</param>
    public static CallCycleException Cycle(ContractMethod? method, string path) =>
        new(
            $"The call {(method is null ? "" : $"to {method} ")}would deadlock, because these actors await each other: "
                + $"{path}. It was not handled. "
                + (
                    method is null
                        ? "Call back with a void method, or do not await the call: an actor receives nothing until its "
                            + "OnStartAsync has returned, or while it exits."
                        : CycleRemedy
                )
        );

    public static CallCycleException GuessedCycle(string path) =>
        new($"Meanwhile these actors had unanswered calls to each other: {path}. {CycleRemedy}") { IsGuess = true };

    /// <summary>Adds the cause to the error of a timeout, if that is a cycle.</summary>
    public static Exception WithCycle(Exception timeout, Exception? cause) =>
        (timeout, cause) switch
        {
            (TimeoutException, CallCycleException) => new TimeoutException($"{timeout.Message} {cause.Message}", cause),
            (ProcessNotFoundException, CallCycleException) => new ProcessNotFoundException(
                $"{timeout.Message} {cause.Message}"
            ),
            _ => timeout,
        };

    /// <summary>The caller and the process disagree about a method, and no handler has run.</summary>
    public static ContractException Rejected(ContractMethod method, string whom, string reason) =>
        new($"The call to {method} on {whom} was rejected. {reason}");

    /// <summary>The reason for <see cref="Rejected"/> if the class lacks the contract.</summary>
    public static string NoContract<TContract>(ProcessCell cell) =>
        $"Its class, {cell.Kind.Name}, does not implement the contract {typeof(TContract)}. Use a contract of that "
        + "class, or call another actor.";
}

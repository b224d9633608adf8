using Paxtor.Cli.Printing;
using Paxtor.Coordination;
using Paxtor.Locks;
using Paxtor.Names;
using Paxtor.Node;
using Paxtor.State;

namespace Paxtor.Cli.Commands;

/// <summary>Tells the user about records that cannot be read, and what to do.</summary>
internal static class Unreadable
{
    /// <summary>Prints each record that a listing has skipped, and returns the exit code of the listing.</summary>
    public static int Report(SkippedRecords skipped)
    {
        if (skipped.All.Count == 0)
            return ExitCodes.Ok;
        foreach ((StoreKey key, string reason) in skipped.All)
            Output.Warn(Describe(key, reason));
        return Output.Fail(ExitCodes.Refused, $"the output is incomplete. Unreadable records: {skipped.All.Count}.");
    }

    public static string Describe(StoreKey key, string reason)
    {
        const string Newer = "If a newer version of Paxtor wrote it, use that version of the paxtor command.";
        const string Foreign =
            "If another program wrote it, remove the key with that program, and give the program a different prefix.";
        (string what, string remedy) =
            StateAddress.Read(key) is { } state
                ? (
                    $"the state of {state.Key}",
                    $"{Newer} To delete it: paxtor state delete "
                        + $"{(state.IsSingleton ? "--singleton " : "")}{KeyArgument.Exactly(state.Key)}"
                )
            : JobKeys.Read(key) is { } job
                ? (
                    $"the history of the job {job}",
                    $"{Newer} To delete it, with the job's state: paxtor state delete --singleton "
                        + KeyArgument.Exactly(job)
                )
            : LockQueueKeys.LockOf(key) is { } locked
                ? ($"the queue of the lock {locked} ({key})", $"{Newer} {Foreign}")
            : NameKeys.Read(key) switch
            {
                (NameKeyKind.Spec, var name) => (
                    $"the permanent actor {name}",
                    $"{Newer} To remove it: paxtor names remove {KeyArgument.Exactly(name)}"
                ),
                (NameKeyKind.TemporaryClaim or NameKeyKind.PermanentClaim, var name) => (
                    $"the ownership record of the actor {name} ({key})",
                    $"{Newer} {Foreign}"
                ),
                _ => ($"the store key {key}", Foreign),
            };
        return $"{what} cannot be read: {reason.TrimEnd('.')}. {remedy}";
    }
}

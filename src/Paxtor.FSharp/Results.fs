namespace Paxtor.FSharp

open Paxtor

/// <summary>The result of a lock request.</summary>
[<RequireQualifiedAccess>]
type LockResult =
    /// <summary>The lock was acquired. Dispose of the handle to release it.</summary>
    | Acquired of handle: LockHandle
    /// <summary>Another owner holds the lock, and the request did not wait.</summary>
    | HeldBy of owner: Pid
    /// <summary>
    /// There is no quorum, and the request will never be granted. Returned only if the options ask for it, as those of
    /// <c>tryLock</c> do.
    /// </summary>
    | NoQuorum
    /// <summary>The timeout expired before the lock was acquired.</summary>
    | TimedOut

/// <summary>The reason why an actor call failed.</summary>
[<RequireQualifiedAccess>]
type CallError =
    /// <summary>The handler ran, and threw an exception.</summary>
    | Faulted of fault: FaultInfo
    /// <summary>The handler did not run, so the call is safe to retry.</summary>
    | NotHandled of reason: exn
    /// <summary>The handler may or may not have run: the call timed out, or the actor exited during it.</summary>
    | Unknown of reason: exn

namespace Paxtor.FSharp

open System.Runtime.CompilerServices
open System.Threading.Tasks

/// Keeps tasks off the caller's context, which may be blocked. Only a process's streams and the simulator keep theirs.
module internal Context =
    [<MethodImpl(MethodImplOptions.NoInlining)>]
    let isOwn () = global.Paxtor.OwnContext.IsCurrent

    /// Starts a task that awaits more than once, or runs code of the application.
    let detached (run: unit -> Task<'Result>) : Task<'Result> =
        if isOwn () then run () else backgroundTask { return! run () }

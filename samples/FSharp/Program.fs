// Locks, virtual actors and a pool in F#. One node is a quorum by itself, and keeps nothing.
//
//   dotnet run --project samples/FSharp

module FSharp.Sample

open System
open System.Threading.Tasks
open Paxtor
open Paxtor.FSharp

type Command =
    | Deposit of amount: decimal
    | Withdraw of amount: decimal
    | Close

type Answer =
    | Balance of decimal
    | Refused of reason: string

type State = { Owned: decimal }

/// An actor's contract is an interface. No source generator runs in F#, and none is needed.
[<ProcessContract("fsharp.account.v1")>]
type IAccount =
    abstract Handle: command: Command -> Task<Answer>

/// One message at a time: no lock is needed in it. The cluster keeps its state for its next activation.
[<Process("fsharp.account.v1")>]
type Account([<StartArgument>] owner: string, state: DurableState<State>, context: ProcessContext) =
    let owned () = (state |> Paxtor.savedOr { Owned = 0m }).Owned

    let change amount =
        task {
            do! state.SaveAsync { Owned = owned () + amount }
            return Balance(owned ())
        }

    interface IAccount with
        member _.Handle command =
            task {
                match command with
                | Deposit amount -> return! change amount
                | Withdraw amount when amount > owned () -> return Refused $"{owner} has only {owned ()}"
                | Withdraw amount -> return! change -amount
                | Close ->
                    context.Exit()
                    return Balance(owned ())
            }

let rates = Map [ "Ada", 0.01m ]

/// Monthly payments until a loan is paid back.
let rec payments rate payment debt =
    if debt <= 0m then 0 else 1 + payments rate payment (debt * (1m + rate) - payment)

let main =
    task {
        use! node =
            Paxtor.node (fun options ->
                options.Quorum.Add PaxtorOptions.SingleQuorum
                options.Durability <- DurabilityMode.Memory

                options.Processes.Add<Account>(fun account -> account.IdleTimeout <- TimeSpan.FromMinutes 15.0)
                |> ignore)

        // A lock is released where its handle goes out of scope. Keys are values: tuples, lists, options, records, unions.
        use! held = node.Locks |> Paxtor.lock ("invoice", 42)
        printfn $"{held.Pid} owns {held.Key} with token {held.Token}"

        match! node.Locks |> Paxtor.tryLock ("invoice", 42) with
        | LockResult.Acquired second -> printfn $"never: {second.Token}"
        | LockResult.HeldBy pid -> printfn $"held by {pid}"
        | LockResult.NoQuorum
        | LockResult.TimedOut -> printfn "never"

        // One account for each owner in the whole cluster. The first call starts it, and so does the next one after its
        // end.
        let account = node.Names |> Paxtor.get<IAccount> "Ada"

        for command in [ Deposit 100m; Withdraw 30m; Withdraw 100m; Close; Deposit 5m ] do
            match! Paxtor.attempt (fun () -> account.Handle command) with
            | Ok(Balance balance) -> printfn $"{command}: {balance}"
            | Ok(Refused reason) -> printfn $"{command}: refused, {reason}"
            | Error(CallError.NotHandled e) -> printfn $"{command}: not handled: {e.Message}"
            | Error(CallError.Unknown e) -> printfn $"{command}: outcome unknown: {e.Message}"
            | Error(CallError.Faulted fault) -> printfn $"{command}: {fault.Message}"

        // A worker process on this machine runs functions, with the values that they use.
        use! pool = WorkerPool.StartAsync(PoolOptions(Hosts = [| PoolHost "localhost" |]))
        let debt = 1000m
        let! months = [ 50m; 100m; 200m ] |> Pool.map pool (fun payment -> payments rates["Ada"] payment debt)
        printfn $"{debt} is paid off after %A{months} months"
    }

main.GetAwaiter().GetResult()

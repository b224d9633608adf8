namespace Paxtor.FSharp.Tests

open System.Threading.Tasks
open Paxtor
open Paxtor.FSharp
open Xunit

type Entry =
    | Paid of amount: decimal
    | Note of text: string option

type Book = { Entries: Entry list; Open: Map<string, int> }

[<ProcessContract("fsharp.tests.book")>]
type IBook =
    abstract Add: entry: Entry -> Task<Entry list>
    abstract Close: unit -> Task

[<Process("fsharp.tests.book")>]
type BookKeeper(state: DurableState<Book>, context: ProcessContext) =
    interface IBook with
        member _.Add entry =
            task {
                let now = state |> Paxtor.savedOr { Entries = []; Open = Map.empty }
                let next: Book = { now with Entries = entry :: now.Entries; Open = now.Open.Add($"{now.Entries.Length}", 1) }
                do! state.SaveAsync next
                return next.Entries
            }

        member _.Close() =
            context.Exit()
            Task.CompletedTask

[<Struct>]
type Size =
    | Small
    | Large of width: float

type Everything =
    { Tags: Set<string>
      Deep: Map<int, Entry list>
      Counts: Map<Entry, int>
      Size: Size voption
      Outcome: Result<ResizeArray<int>, string>
      Pair: int * struct (string * float)
      Anonymous: {| Names: string[] |}
      Query: seq<int>
      Twice: int option option }

[<ProcessContract("fsharp.tests.shelf")>]
type IShelf =
    abstract Keep: all: Everything -> Task<Everything>
    abstract Spoil: unit -> Task

[<Process("fsharp.tests.shelf")>]
type Shelf(state: DurableState<Everything>) =
    interface IShelf with
        member _.Keep all =
            task {
                do! state.SaveAsync { all with Query = seq { yield! all.Query } }
                return state.Value
            }

        member _.Spoil() = state.SaveAsync({ state.Value with Twice = Some None }).AsTask()

[<ProcessContract("fsharp.tests.plan")>]
type IPlan =
    abstract Subscribe: unit -> Task<string list>

[<Process("fsharp.tests.plan")>]
type Plan(state: DurableState<int>, context: ProcessContext) =
    interface IPlan with
        member _.Subscribe() =
            task {
                let bill = ReminderChange.Set("bill", Schedule.Every(System.TimeSpan.FromDays 30.0))
                do! state.SaveWithRemindersAsync(1, bill, ReminderChange.Forget "trial")
                // One overload takes a token, and a callback that ignores its argument must not be ambiguous.
                use _ = context.StartTimer((fun _ -> ValueTask.CompletedTask), System.TimeSpan.FromDays 1.0)
                return [ for reminder in context.GetReminders() -> reminder.Name ]
            }

    interface IReminderHandler with
        member _.OnReminderAsync(reminder, _) = state.SaveAsync(state.Value + 1, reminder)

type StateTests() =
    [<Fact>]
    member _.StateAndReminder_AreSavedTogether_AndListed() : Task =
        task {
            use! node =
                Paxtor.node (fun options ->
                    Nodes.settings options
                    options.Processes.Add<Plan>(fun names -> names.MaxReminderRetries <- 3) |> ignore)

            let! set = node.Names.Get<IPlan>("ada", CallOptions(Timeout = Paxtor.Tests.Wait.Limit)).Subscribe()
            Assert.Equal<string list>([ "bill" ], set)
            let! page = node.Names.ListKeysAsync<IPlan>()
            let key = Assert.Single page.Keys
            Assert.Equal("ada", key.As<string>())
            let! reminders = node.Names.GetRemindersAsync<IPlan> key
            Assert.Equal("bill", (Assert.Single reminders).Name)
        }

    [<Fact>]
    member _.TypesOfFSharp_PassTheVerification_UnlessTheyComeBackChanged() : Task =
        task {
            use! node =
                Paxtor.node (fun options ->
                    Nodes.settings options
                    options.Processes.VerifyRoundTrips <- true
                    options.Processes.Add<Shelf>() |> ignore)

            let shelf = node.Names.Get<IShelf>("ada", CallOptions(Timeout = Paxtor.Tests.Wait.Limit))

            let! kept =
                shelf.Keep
                    { Tags = set [ "a"; "B" ]
                      Deep = Map [ 2, [ Paid 1m; Note None ]; 1, [] ]
                      Counts = Map [ Paid 1m, 2; Note None, 3 ]
                      Size = ValueSome(Large nan)
                      Outcome = Ok(ResizeArray [ 1; 2 ])
                      Pair = 1, struct ("x", 0.5)
                      Anonymous = {| Names = [| "n" |] |}
                      Query = seq { 1..3 }
                      Twice = Some(Some 1) }

            Assert.Equal(2, kept.Counts[Paid 1m])
            Assert.Equal(6, Seq.sum kept.Query)
            let! error = Assert.ThrowsAsync<CallFaultedException>(fun () -> shelf.Spoil())
            Assert.Contains("Everything.Twice is deserialized as null", error.Message)
        }

    [<Fact>]
    member _.State_OfUnionsAndMaps_IsThereForTheNextProcess() : Task =
        task {
            use! node =
                Paxtor.node (fun options ->
                    Nodes.settings options
                    options.Processes.Add<BookKeeper>() |> ignore)

            let book = node.Names |> Paxtor.get<IBook> "ada"
            let! first = book.Add(Paid 5m)
            Assert.Equal<Entry list>([ Paid 5m ], first)
            do! book.Close()
            let! second = book.Add(Note None)
            Assert.Equal<Entry list>([ Note None; Paid 5m ], second)
        }

    [<Fact>]
    member _.State_InATest_NeedsNoCluster() : Task =
        task {
            let book: IBook = BookKeeper(DurableState { Entries = [ Note(Some "old") ]; Open = Map.empty }, null)
            let! entries = book.Add(Paid 1m)
            Assert.Equal<Entry list>([ Paid 1m; Note(Some "old") ], entries)
        }

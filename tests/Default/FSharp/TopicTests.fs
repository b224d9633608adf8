namespace Paxtor.FSharp.Tests

open System
open System.Threading
open System.Threading.Tasks
open Paxtor
open Paxtor.FSharp
open Paxtor.Testing
open Xunit

type Cheer =
    | Clap of times: int
    | Applause of sum: int

[<ProcessContract("fsharp.tests.crowd")>]
type ICrowd =
    abstract Add: times: int -> Task<int>

[<Process("fsharp.tests.crowd", FullyInterleaved = true)>]
type Crowd(state: DurableState<int list>, context: ProcessContext, names: INames) =
    interface ICrowd with
        member _.Add times =
            task {
                let! all = state |> Paxtor.update [ 100 ] (fun old -> times :: old)
                return List.sum all
            }

    interface IPaxtorTopicHandler<Cheer> with
        member _.OnTopicMessageAsync(message, _) =
            let report (sum: int) () = (names |> Paxtor.topic<Cheer> "totals").PublishAsync(Applause sum)

            task {
                match message.Value with
                | Clap times ->
                    let! sum = context.SelfAs<ICrowd>().Add times
                    context.StartTimer(report sum, TimeSpan.Zero, Nullable(), keepAlive = false) |> ignore
                | Applause _ -> ()
            }
            |> ValueTask

type TopicTests() =
    [<Fact>]
    member _.Unions_ReachAnInterleavedActor_AndALoop() : Task =
        task {
            use cluster = new TestCluster()
            use heard = new CancellationTokenSource(Paxtor.Tests.Wait.Limit)
            let totals = ResizeArray()

            let! node =
                cluster.StartNodeAsync(
                    "a",
                    fun options ->
                        options.Processes.Serializer <- Paxtor.serializer
                        options.Processes.AddPaxtorTopic<Cheer>("cheers").Add<Crowd>() |> ignore
                )

            let claps = node.Names |> Paxtor.topic<Cheer> ("stage", 1)
            do! claps.AddSubscriberAsync<ICrowd> "all"
            let! messages = (node.Names |> Paxtor.topic<Cheer> "totals").SubscribeAsync heard.Token
            do! claps.PublishAsync(Clap 3)

            let onMessage total =
                task {
                    totals.Add total
                    heard.Cancel()
                }

            let loop = messages |> Paxtor.receive onMessage (fun () -> failwith "a gap")
            let! _ = Assert.ThrowsAnyAsync<OperationCanceledException>(fun () -> loop)
            Assert.Equal(Applause 103, Assert.Single totals)
        }

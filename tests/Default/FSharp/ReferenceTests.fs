namespace Paxtor.FSharp.Tests

open System.Threading.Tasks
open Paxtor
open Paxtor.FSharp
open Paxtor.Testing
open Xunit

[<ProcessContract("fsharp.tests.pal")>]
type IPal =
    abstract Meet: tie: Tie -> Task<Tie list>
    abstract Me: unit -> Task<IPal option>

and Tie =
    | Nobody
    | Knows of pal: IPal * years: int

[<Process("fsharp.tests.pal")>]
type Pal(state: DurableState<Tie list>, context: ProcessContext) =
    interface IPal with
        member _.Meet tie =
            task {
                do! state.SaveAsync(List.distinct (tie :: Paxtor.savedOr [] state))
                return state.Value
            }

        member _.Me() = Task.FromResult(Some(context.SelfAs<IPal>()))

type ReferenceTests() =
    [<Fact>]
    member _.References_InUnions_AreEqualAfterAFailover() : Task =
        task {
            use cluster = new TestCluster()

            let start (name: string) (declare: ProcessOptions -> ProcessOptions) =
                cluster.StartNodeAsync(
                    name,
                    fun options ->
                        options.Processes.Serializer <- Paxtor.serializer
                        options.Processes.CallTimeout <- Paxtor.Tests.Wait.Limit
                        declare options.Processes |> ignore
                )

            let! _ = start "first" (fun p -> p.Add<Pal>())
            let! client = start "client" (fun p -> p.AddClient<IPal> "fsharp.tests.pal")
            let! bob = client.Names.Get<IPal>("bob").Me()
            let! again = bob.Value.Me()
            Assert.True((bob = again))
            Assert.Equal("bob", ProcessRef.KeyOf(bob.Value).As<string>())
            let! _ = client.Names.Get<IPal>("ada").Meet(Knows(bob.Value, 3))
            let! _ = client.Names.Get<IPal>("ada").Meet Nobody

            cluster.Kill "first"
            let! next = start "next" (fun p -> p.Add<Pal>())
            let! ties = next.Names.Get<IPal>("ada").Meet(Knows(next.Names.Get<IPal> "bob", 3))
            Assert.True((ties = [ Knows(bob.Value, 3); Nobody ]))
        }

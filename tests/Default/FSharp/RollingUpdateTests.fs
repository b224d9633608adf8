namespace Paxtor.FSharp.Tests

open System.Threading.Tasks
open Paxtor
open Paxtor.Testing
open Xunit

[<ProcessContract("fsharp.tests.meter")>]
type IOldMeter =
    abstract Set: value: int -> Task

[<ProcessContract("fsharp.tests.meter")>]
type IMeter =
    abstract Set: value: int -> Task
    abstract Read: unit -> Task<int>

[<Process("fsharp.tests.meter")>]
type OldMeter(state: DurableState<int>) =
    interface IOldMeter with
        member _.Set value = state.SaveAsync(value).AsTask()

[<Process("fsharp.tests.meter")>]
type Meter(state: DurableState<int>) =
    interface IMeter with
        member _.Set value = state.SaveAsync(value).AsTask()
        member _.Read() = Task.FromResult state.Value

type RollingUpdateTests() =
    [<Fact>]
    member _.NewMethod_ReachesActiveAndNewActors_InATestCluster() : Task =
        task {
            use cluster = new TestCluster()
            let patient = CallOptions(Timeout = Paxtor.Tests.Wait.Limit)
            let! old = cluster.StartNodeAsync("old", fun options -> options.Processes.Add<OldMeter>() |> ignore)
            do! old.Names.Get<IOldMeter>(0, patient).Set 7
            let! next = cluster.StartNodeAsync("next", fun options -> options.Processes.Add<Meter>() |> ignore)

            for key in 0..9 do
                let! value = next.Names.Get<IMeter>(key, patient).Read()
                Assert.Equal((if key = 0 then 7 else 0), value)
        }

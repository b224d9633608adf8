namespace Paxtor.FSharp.Tests

open System
open System.Threading.Tasks
open Paxtor
open Paxtor.FSharp
open Paxtor.Testing
open Xunit
open global.FSharp.Sample

/// The account of samples/FSharp, on two nodes of a test cluster.
type SampleTests() =
    [<Fact>]
    member _.AnAccount_OutlivesItsNode() : Task =
        task {
            use cluster = new TestCluster()

            let declare (options: PaxtorOptions) =
                options.Processes.Serializer <- Paxtor.serializer
                options.Processes.Add<Account>() |> ignore

            let! first = cluster.StartNodeAsync("first", declare)
            let account = first.Names |> Paxtor.get<IAccount> "Ada"
            let! _ = account.Handle(Deposit 100m)
            let! second = cluster.StartNodeAsync("second", declare)

            cluster.Kill "first"

            let account = second.Names |> Paxtor.get<IAccount> "Ada"
            let! refused = account.Handle(Withdraw 101m)
            Assert.Equal(Refused "Ada has only 100", refused)
        }

    [<Fact>]
    member _.AnIdleAccount_IsDeactivated_AndKeepsItsBalance() : Task =
        task {
            use cluster = new TestCluster()

            let declare (options: PaxtorOptions) =
                options.Processes.Serializer <- Paxtor.serializer

                options.Processes.Add<Account>(fun account -> account.IdleTimeout <- TimeSpan.FromHours 1.0)
                |> ignore

            let! node = cluster.StartNodeAsync("first", declare)
            let account = node.Names |> Paxtor.get<IAccount> "Ada"
            let! _ = account.Handle(Deposit 100m)
            let! pid = node.Names.LookupAsync<IAccount>(LockKey.From "Ada")
            let exit = node.Processes.WaitForExitAsync(ProcessRef.Of pid.Value)

            do! cluster.AdvanceAsync(TimeSpan.FromHours 2.0)

            let! _ = exit
            let! refused = account.Handle(Withdraw 101m)
            Assert.Equal(Refused "Ada has only 100", refused)
        }

namespace Paxtor.FSharp.Tests

open System.Threading.Tasks
open Microsoft.Extensions.DependencyInjection
open Microsoft.Extensions.Hosting
open Paxtor
open Paxtor.Testing
open Xunit

[<ProcessContract("echo"); CallTimeout("3m")>]
type IEcho =
    abstract Tenant: unit -> Task<string>
    abstract Closed: unit -> Task<string>

    [<Reentrant>]
    abstract Open: suffix: string -> Task<string>

[<Process("echo")>]
type Echo(names: INames) =
    let tenant () = names.Get<IEcho>(LockKey.From "ada").Tenant()

    interface IEcho with
        member _.Tenant() = Task.FromResult(PaxtorRequestContext.Get "tenant")

        member _.Closed() = task { return! tenant () }

        member _.Open suffix =
            task {
                let! found = tenant ()
                return found + suffix
            }

type TenantFilter() =
    interface IOutgoingCallFilter with
        member _.InvokeAsync call =
            if call.Method.Name = "Open" then
                PaxtorRequestContext.Set("tenant", string call.Arguments[0])

            call.InvokeAsync()

type CallTests() =
    [<Fact>]
    member _.Filters_Context_Reentrancy_AndCycles_WorkWithoutGeneratedCode() : Task =
        task {
            use cluster = new TestCluster()
            let builder = Host.CreateEmptyApplicationBuilder null
            builder.AddPaxtor() |> ignore
            builder.Services.AddTestCluster(cluster).AddProcess<Echo>() |> ignore
            builder.Services.AddSingleton<IOutgoingCallFilter, TenantFilter>() |> ignore

            use host = builder.Build()
            do! host.StartAsync()
            let echo = host.Services.GetRequiredService<INames>().Get<IEcho>(LockKey.From "ada")
            let! opened = echo.Open "x"
            Assert.Equal("xx", opened)
            let! error = Assert.ThrowsAsync<CallFaultedException>(fun () -> echo.Closed() :> Task)
            Assert.Contains("echo ada → echo ada", error.Message)
            do! host.StopAsync()
        }

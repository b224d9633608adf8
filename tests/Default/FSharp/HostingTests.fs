namespace Paxtor.FSharp.Tests

open System
open System.Threading
open System.Threading.Tasks
open Microsoft.Extensions.DependencyInjection
open Microsoft.Extensions.Hosting
open Paxtor
open Paxtor.FSharp
open Xunit

type Began() =
    let source = TaskCompletionSource<int64>()
    member _.Task = source.Task
    member _.Tell token = source.TrySetResult token |> ignore

type Once(tenure: SingletonTenure, began: Began) =
    inherit BackgroundService()

    override _.ExecuteAsync _ =
        began.Tell tenure.Token
        Task.CompletedTask

type Due() =
    let source = TaskCompletionSource<DateTimeOffset>()
    member _.Task = source.Task
    member _.Tell due = source.TrySetResult due |> ignore

type OnTime(tenure: SingletonTenure, due: Due) =
    inherit BackgroundService()

    override _.ExecuteAsync _ =
        due.Tell tenure.Due
        Task.CompletedTask

type Endless(due: Due, tenure: SingletonTenure) =
    inherit BackgroundService()

    override _.ExecuteAsync stopping =
        due.Tell tenure.Due
        TaskCompletionSource().Task.WaitAsync stopping

type HostingTests() =
    [<Fact>]
    member _.Run_HasATimeout_AndIsCancelled() : Task =
        task {
            let settings = HostApplicationBuilderSettings()
            let builder = Host.CreateEmptyApplicationBuilder settings |> Paxtor.addPaxtor Nodes.settings
            let key, began = Key.from "endless", Due()

            builder.Services
                .AddSingleton(began)
                .AddClusterSingleton<Endless>(
                    key,
                    Schedule.At DateTimeOffset.UtcNow,
                    fun o -> o.RunTimeout <- TimeSpan.FromHours 1.0
                )
            |> ignore

            use host = builder.Build()
            do! host.StartAsync()
            let! due = began.Task
            let jobs = host.Services.GetRequiredService<IScheduledJobs>()
            let! other = jobs.CancelAsync(key, due.AddDays 1.0)
            let! current = jobs.CancelAsync key
            Assert.Equal((false, true), (other, current))
            do! host.StopAsync()
        }

    [<Fact>]
    member _.Reminder_IsMadeWithItsAttempt() =
        Assert.Equal(3, Reminder("bill", DateTimeOffset.UnixEpoch, Attempt = 3, IsLastAttempt = true).Attempt)

    [<Fact>]
    member _.Host_HasNode_Processes_AndASingleton() : Task =
        task {
            let builder = Host.CreateEmptyApplicationBuilder(HostApplicationBuilderSettings()) |> Paxtor.addPaxtor Nodes.settings

            builder.Services.AddSingleton<Began>().AddSingleton<Due>()
            |> Paxtor.addProcess<Counter>
            |> Paxtor.addSingleton<Once, _> ("once", Some 1)
            |> Paxtor.addScheduled<OnTime, _> "on time" (Schedule.Cron "@every_second")
            |> ignore

            use host = builder.Build()
            do! host.StartAsync()
            let names = host.Services.GetRequiredService<INames>()
            let processes = host.Services.GetRequiredService<IProcesses>()
            let counter = processes |> Paxtor.contract<ICounter> (names |> Paxtor.name "c" (Paxtor.spec<Counter> [ 1 ]))
            let! total = counter.Handle(Add(1, None))
            Assert.Equal(Total 2, total)
            let! token = host.Services.GetRequiredService<Began>().Task
            Assert.True(token > 0L)
            let! due = host.Services.GetRequiredService<Due>().Task
            Assert.Equal(0, due.Millisecond)
            let jobs = host.Services.GetRequiredService<IScheduledJobs>()
            do! jobs.PauseAsync(Key.from "on time")
            let! job = jobs.GetAsync(Key.from "on time")
            Assert.True(job.IsPaused)
            Assert.Contains(job.Runs, fun run -> run.Due = due && run.Trigger = ScheduledJobTrigger.Schedule)
            do! host.StopAsync()
        }

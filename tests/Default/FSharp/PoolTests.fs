namespace Paxtor.FSharp.Tests

open System
open System.IO
open System.Threading
open System.Threading.Tasks
open Paxtor
open Paxtor.FSharp
open Xunit

exception Refused of reason: string * code: int

type Shape =
    | Circle of radius: float
    | Square of side: float

type Scene = { Name: string; Shapes: Shape list }

module Geometry =
    /// A value of the module, which each worker computes for itself.
    let names = Map [ 1, "one"; 2, "two" ]

    let area shape =
        match shape with
        | Circle radius -> Math.PI * radius * radius
        | Square side -> side * side

    let total scale scene = scene.Shapes |> List.sumBy area |> (*) scale

    let scale factor shape =
        match shape with
        | Circle radius -> Circle(radius * factor)
        | Square side -> Square(side * factor)

    let refuse code : int = raise (Refused("no", code))

/// A pool with one worker on this machine. The program itself takes no jobs, so each function is sent.
type PoolFixture() =
    let home = new Paxtor.Tests.TempFolder()
    let mutable pool = Unchecked.defaultof<WorkerPool>
    member _.Pool = pool :> IPool

    interface IAsyncLifetime with
        member _.InitializeAsync() =
            task {
                Environment.SetEnvironmentVariable("HOME", home.Path)
                let hosts = [| PoolHost("localhost", 2) |]
                let! started = WorkerPool.StartAsync(PoolOptions(Hosts = hosts))
                pool <- started
            }
            |> ValueTask

        member _.DisposeAsync() =
            task {
                do! pool.DisposeAsync()
                home.Dispose()
            }
            |> ValueTask

type PoolTests(fixture: PoolFixture) =
    let pool = fixture.Pool
    let self = Environment.ProcessId

    interface IClassFixture<PoolFixture>

    [<Fact>]
    member _.``A closure runs on a worker with the values that it uses``() =
        task {
            let factor = 3
            let scene = { Name = "a"; Shapes = [ Square 2.0; Circle 0.0 ] }
            let twice work = work >> work
            let! where, area = Pool.run pool (fun () -> Environment.ProcessId, Geometry.total (float factor) scene)
            Assert.NotEqual(self, where)
            Assert.Equal(12.0, area)
            let! shape = Pool.run pool (fun () -> Square 1.0 |> twice (Geometry.scale 2.0))
            Assert.Equal(Square 4.0, shape)
        }

    [<Fact>]
    member _.``A generic function is sent in the form that debug builds give it``() =
        let generic =
            { new FSharpTypeFunc() with
                member _.Specialize<'T>() = typeof<'T>.Name
            }

        task {
            let! name = Pool.run pool (fun () -> string (generic.Specialize<int>()))
            Assert.Equal("Int32", name)
        }

    /// Only a debug build, as `dotnet test` makes, captures it.
    [<Fact>]
    member _.``A generic function with a subtype constraint is sent``() =
        let start = Environment.ProcessId
        let count (items: #Collections.ICollection) = start + items.Count

        task {
            let! sum = Pool.run pool (fun () -> count [| 1; 2 |])
            Assert.Equal(start + 2, sum)
        }

    [<Fact>]
    member _.``Functions that call each other are sent together``() =
        let start = Environment.ProcessId
        let rec isEven n = if n = start then true else isOdd (n - 1)
        and isOdd n = if n = start then false else isEven (n - 1)

        task {
            let! even = [ start + 4; start + 5 ] |> Pool.map pool isEven
            Assert.Equal<bool>([| true; false |], even)
        }

    [<Fact>]
    member _.``Module functions, partial ones and compositions are piped``() =
        task {
            let! areas = [ Square 2.0; Square 3.0 ] |> Pool.map pool Geometry.area
            Assert.Equal<float>([| 4.0; 9.0 |], areas)
            let! scaled = [ Square 2.0; Circle 3.0 ] |> Pool.map pool (Geometry.scale 2.0)
            Assert.Equal<Shape>([| Square 4.0; Circle 6.0 |], scaled)
            let! texts = [ Square 2.0; Square 3.0 ] |> Pool.map pool (Geometry.scale 2.0 >> Geometry.area >> string)
            Assert.Equal<string>([| "16"; "36" |], texts)
            let! names = [ 1; 2; 3 ] |> Pool.map pool (fun n -> Map.tryFind n Geometry.names)
            Assert.Equal<string option>([| Some "one"; Some "two"; None |], names)
        }

    [<Fact>]
    member _.``Functions that return tasks are awaited on the worker``() =
        task {
            let later n =
                task {
                    do! Task.Yield()
                    return n * n
                }

            let! one = Pool.runTask pool (fun () -> later 5)
            Assert.Equal(25, one)
            let! squares = seq { 1..100 } |> Pool.mapTask pool later
            Assert.Equal<int>([| for n in 1..100 -> n * n |], squares)
            do! Pool.run pool (fun () -> printfn "done")
        }

    [<Fact>]
    member _.``A failure is a value or an exception with its own fields``() =
        task {
            let work n = if n = 2 then Geometry.refuse n else n
            let! results = [ 1; 2; 3 ] |> Pool.mapWith (MapOptions()) pool work |> Pool.results

            match results with
            | [| Ok 1; Error(:? JobFaultedException as e); Ok 3 |] ->
                match e.InnerException with
                | Refused("no", 2) -> ()
                | other -> Assert.Fail $"{other}"
            | other -> Assert.Fail $"%A{other}"

            let! e = Assert.ThrowsAsync<JobFaultedException>(fun () -> [ 1; 2; 3 ] |> Pool.map pool work :> Task)
            Assert.Contains("PoolTests.fs:line", e.Fault.StackTrace)
        }

    [<Fact>]
    member _.``Results come with their inputs and nodes``() =
        task {
            let mutable sum = 0

            do!
                [ 10; 20; 30 ]
                |> Pool.mapWith (MapOptions(MaxConcurrency = 1)) pool (fun n -> n + 1)
                |> Pool.iter (fun ended ->
                    Assert.Equal(ended.Index * 10 + 10, ended.Input)
                    Assert.True ended.Node.IsSome
                    Interlocked.Add(&sum, Result.defaultValue 0 ended.Result) |> ignore)

            Assert.Equal(63, sum)
        }

    [<Fact>]
    member _.``What cannot be sent is an error with a name``() =
        task {
            use file = new MemoryStream()
            let counter = ref 0
            let refused (work: unit -> Task<'T>) (text: string) =
                task {
                    let! e = Assert.ThrowsAsync<JobCaptureException>(fun () -> work () :> Task)
                    Assert.Contains(text, e.Message)
                }

            do! refused (fun () -> Pool.run pool (fun () -> file.Length)) "captures 'file'"
            do! refused (fun () -> Pool.run pool (fun () -> counter.Value <- 1)) "captures 'counter'"
            do! refused (fun () -> Pool.run pool (fun () -> Task.FromResult 1)) "Pool.runTask"
            do! refused (fun () -> Pool.run pool (fun () -> new MemoryStream())) "The result of the function"
            let composed = List.replicate 100_000 ((+) 1) |> List.reduce (>>)
            do! refused (fun () -> Pool.run pool (fun () -> composed 0)) "more than 1000 levels deep"
            do! refused (fun () -> [ file ] |> Pool.map pool _.Length) "The input of the function"
        }

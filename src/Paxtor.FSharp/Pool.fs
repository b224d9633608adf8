namespace Paxtor.FSharp

open System
open System.Collections.Generic
open System.Linq
open System.Linq.Expressions
open System.Reflection
open System.Runtime.ExceptionServices
open System.Threading.Tasks
open global.Paxtor

/// <summary>The outcome of the job for one input.</summary>
type JobResult<'Input, 'Output> =
    {
        /// <summary>The zero-based index of the input.</summary>
        Index: int
        /// <summary>The input.</summary>
        Input: 'Input
        /// <summary>
        /// The function's return value, or the error. If the function threw, the error is a <c>JobFaultedException</c>
        /// whose <c>InnerException</c> is the function's exception, if that can be sent.
        /// </summary>
        Result: Result<'Output, exn>
        /// <summary>The member that ran the last attempt.</summary>
        Node: string option
        /// <summary>The number of times the job was started.</summary>
        Attempts: int
    }

/// <summary>
/// Runs functions, including closures and partial applications, as jobs on a worker pool:
/// <c>inputs |&gt; Pool.map pool render</c>.
/// </summary>
/// <remarks>
/// <para>Captured values are copied, and must be serializable or functions; <c>ref</c> cells and F# Interactive
/// functions are rejected. Each worker computes top-level values itself, except those in the last file of a program
/// without <c>[&lt;EntryPoint&gt;]</c>, which are sent.</para>
/// <para>Functions run on workers, and in the calling program if its own node takes jobs. Attached nodes that accept
/// only <c>[&lt;PoolJob&gt;]</c> methods do not run them.</para>
/// </remarks>
[<RequireQualifiedAccess>]
module Pool =
    let private codec<'Value> (what: string) =
        let codec = Value<'Value>()

        try
            codec.Check()
        with e ->
            let remedy =
                if typeof<Task>.IsAssignableFrom typeof<'Value> then
                    " For a function that returns a task, use Pool.runTask, Pool.mapTask or Pool.mapTaskWith."
                else
                    ""

            raise (JobCaptureException($"The {what} of the function cannot be sent: {e.Message}{remedy}", e))

        codec

    let private read<'Value> (bytes: byte[]) = Value<'Value>().Read bytes |> unbox<'Value>

    let private ofFunction (work: 'Input -> 'Output) : byte[] -> Task<byte[]> =
        fun input -> Task.FromResult(Value<'Output>().Write(work (read input)))

    let private ofTask (work: 'Input -> Task<'Output>) : byte[] -> Task<byte[]> =
        fun input ->
            task {
                let! output = work (read input)
                return Value<'Output>().Write output
            }

    let private callOf (work: byte[] -> Task<byte[]>) (input: Expression) =
        let flags = BindingFlags.Static ||| BindingFlags.NonPublic
        let run = typeof<Function>.GetMethod(nameof Function.Run, flags)
        Expression.Call(run, Expression.Constant(Functions.write work), input)

    let private runBytes (pool: IPool) work : Task<'Output> =
        task {
            codec<'Output> "result" |> ignore
            let call = callOf work (Expression.Constant Array.empty<byte>)
            let! output = pool.RunAsync<byte[]>(Expression.Lambda<Func<Task<byte[]>>> call).ConfigureAwait false
            return read output
        }

    let private mapBytes options (pool: IPool) work inputs : IAsyncEnumerable<JobResult<'Input, 'Output>> =
        let written = codec<'Input> "input"
        codec<'Output> "result" |> ignore
        let input = Expression.Parameter typeof<'Input>
        let write = Expression.Constant(Func<'Input, byte[]>(fun value -> written.Write value))
        let job = Expression.Lambda<Func<'Input, Task<byte[]>>>(callOf work (Expression.Invoke(write, input)), input)

        let resultOf (ended: global.Paxtor.JobResult<'Input, byte[]>) =
            {
                Index = ended.Index
                Input = ended.Input
                Result = if isNull ended.Error then Ok(read ended.Result) else Error ended.Error
                Node = Option.ofObj ended.Node
                Attempts = ended.Attempts
            }

        let mapped = pool.MapAsync<'Input, byte[]>(inputs, job, options)

        // AsyncEnumerable.Select would continue on the context of the reader.
        { new IAsyncEnumerable<JobResult<'Input, 'Output>> with
            member _.GetAsyncEnumerator stop =
                let reader = mapped.GetAsyncEnumerator stop

                { new IAsyncEnumerator<JobResult<'Input, 'Output>> with
                    member _.Current = resultOf reader.Current
                    member _.MoveNextAsync() = reader.MoveNextAsync()
                    member _.DisposeAsync() = reader.DisposeAsync()
                }
        }

    /// <summary>Runs a function on the least loaded member: <c>Pool.run pool (fun () -&gt; render 42)</c>.</summary>
    /// <param name="pool">The pool.</param>
    /// <param name="work">The function.</param>
    /// <exception cref="T:Paxtor.JobCaptureException">The function captures a value that cannot be sent.</exception>
    /// <exception cref="T:Paxtor.JobFaultedException">The function threw an exception.</exception>
    let run (pool: IPool) (work: unit -> 'Output) : Task<'Output> = runBytes pool (ofFunction work)

    /// <summary>Like <c>run</c>, for a function that returns a task.</summary>
    /// <param name="pool">The pool.</param>
    /// <param name="work">The function.</param>
    let runTask (pool: IPool) (work: unit -> Task<'Output>) : Task<'Output> = runBytes pool (ofTask work)

    /// <summary>Runs a function for each input, and yields the results in completion order.</summary>
    /// <remarks>
    /// Nothing runs until the results are enumerated. All operators of <c>System.Linq.AsyncEnumerable</c> work on them.
    /// </remarks>
    /// <param name="options">The options, such as <c>MapOptions(MaxConcurrency = 8)</c>.</param>
    /// <param name="pool">The pool.</param>
    /// <param name="work">The function.</param>
    /// <param name="inputs">The inputs, which are read as jobs start.</param>
    /// <exception cref="T:Paxtor.JobCaptureException">The function captures a value that cannot be sent.</exception>
    let mapWith options (pool: IPool) (work: 'Input -> 'Output) inputs : IAsyncEnumerable<JobResult<'Input, 'Output>> =
        mapBytes options pool (ofFunction work) inputs

    /// <summary>Like <c>mapWith</c>, for a function that returns a task.</summary>
    /// <param name="options">The options.</param>
    /// <param name="pool">The pool.</param>
    /// <param name="work">The function.</param>
    /// <param name="inputs">The inputs.</param>
    let mapTaskWith options pool (work: 'Input -> Task<'Output>) inputs : IAsyncEnumerable<JobResult<'Input, 'Output>> =
        mapBytes options pool (ofTask work) inputs

    /// <summary>Calls an action for each result as it arrives. If the action throws, the jobs are cancelled.</summary>
    /// <param name="action">The action.</param>
    /// <param name="results">The results of <c>Pool.mapWith</c>.</param>
    let iter (action: JobResult<'Input, 'Output> -> unit) (results: IAsyncEnumerable<JobResult<'Input, 'Output>>) =
        Context.detached (fun () ->
            task {
                use reader = results.GetAsyncEnumerator()
                let mutable isOpen = true

                while isOpen do
                    let! isThere = reader.MoveNextAsync()

                    if isThere then action reader.Current else isOpen <- false
            })

    /// <summary>Waits for all jobs, and returns their results in input order.</summary>
    /// <param name="results">The results of <c>Pool.mapWith</c>.</param>
    let results (results: IAsyncEnumerable<JobResult<'Input, 'Output>>) : Task<Result<'Output, exn>[]> =
        Context.detached (fun () ->
            task {
                let! ended = results.ToArrayAsync()
                return ended |> Array.sortBy _.Index |> Array.map _.Result
            })

    let private values (results: IAsyncEnumerable<JobResult<'Input, 'Output>>) : Task<'Output[]> =
        Context.detached (fun () ->
            task {
                let found = ResizeArray()

                let add ended =
                    match ended.Result with
                    | Ok value -> found.Add(ended.Index, value)
                    | Error e -> ExceptionDispatchInfo.Throw e

                do! results |> iter add
                return found |> Seq.sortBy fst |> Seq.map snd |> Seq.toArray
            })

    /// <summary>
    /// Runs a function for each input, and returns the results in input order:
    /// <c>inputs |&gt; Pool.map pool render</c>. The first failure is thrown, and cancels the other jobs.
    /// </summary>
    /// <param name="pool">The pool.</param>
    /// <param name="work">The function.</param>
    /// <param name="inputs">The inputs.</param>
    /// <exception cref="T:Paxtor.JobCaptureException">The function captures a value that cannot be sent.</exception>
    /// <exception cref="T:Paxtor.JobFaultedException">The function threw an exception.</exception>
    let map (pool: IPool) (work: 'Input -> 'Output) (inputs: seq<'Input>) : Task<'Output[]> =
        inputs |> mapWith (MapOptions()) pool work |> values

    /// <summary>Like <c>map</c>, for a function that returns a task.</summary>
    /// <param name="pool">The pool.</param>
    /// <param name="work">The function.</param>
    /// <param name="inputs">The inputs.</param>
    let mapTask (pool: IPool) (work: 'Input -> Task<'Output>) (inputs: seq<'Input>) : Task<'Output[]> =
        inputs |> mapTaskWith (MapOptions()) pool work |> values

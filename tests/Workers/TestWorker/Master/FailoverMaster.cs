using System.Collections.Concurrent;
using System.Diagnostics.Metrics;
using System.Globalization;

namespace Paxtor.Workers;

/// <summary>
/// The master of a pool that outlives it. Attaches a node of the test's process, and gives it the pool, so that the
/// test goes on with the pool when this process is gone.
/// </summary>
public static class FailoverMaster
{
    private static readonly ConcurrentDictionary<string, TaskCompletionSource<IPool>> Pools = new();

    /// <summary>Returns the pool, in the test's process, once its node is attached.</summary>
    /// <param name="tag">The tag of the pool's workers.</param>
    public static Task<IPool> PoolOf(string tag) => Of(tag).Task;

    /// <summary>The job that gives the pool to the process in which it runs.</summary>
    [PoolJob]
    public static void Give(string tag) => Of(tag).TrySetResult(JobContext.Current!.Pool);

    private static TaskCompletionSource<IPool> Of(string tag) =>
        Pools.GetOrAdd(tag, static _ => new TaskCompletionSource<IPool>(
            TaskCreationOptions.RunContinuationsAsynchronously
        ));

    /// <summary>Starts the pool, says READY, and runs until its standard input ends.</summary>
    /// <param name="args">
    /// "failover", the number of workers, their tag, the only voter of the application's cluster, the node to attach, a
    /// file into which a job on a worker writes the results of a map, and the seconds of
    /// <see cref="PoolOptions.MasterGrace"/>. The last four may be empty.
    /// </param>
    public static async Task RunAsync(string[] args)
    {
        string tag = args[2];
        await using PaxtorNode? node = args[3].Length > 0 ? await StartNodeAsync(args[3]) : null;
        PoolOptions options = new()
        {
            Name = "outliving",
            Host = "localhost",
            Hosts = [new PoolHost("localhost", 4) { Workers = int.Parse(args[1], CultureInfo.InvariantCulture) }],
            MasterFailover = true,
            Node = node,
            Arguments = [tag],
        };
        if (args[6].Length > 0)
            options.MasterGrace = TimeSpan.FromSeconds(int.Parse(args[6], CultureInfo.InvariantCulture));
        await using WorkerPool pool = await WorkerPool.StartAsync(options);
        if (pool.Report.Failures is [var failure, ..])
        {
            Console.Out.WriteLine(failure);
            return;
        }

        if (node is not null)
        {
            await pool.AttachAsync(args[4]);
            await pool.RunAsync(() => Give(tag), new JobOptions { Node = args[4] });
        }

        string file = args[5];
        if (file.Length > 0)
            await pool.SpawnAsync(() => MapToFileAsync(file));
        await WhenWitnessedAsync(pool.Node);
        Console.Out.WriteLine("READY");
        Console.Out.Flush();
        // The console's asynchronous methods block.
        await Task.WhenAny(Task.Run(Console.In.ReadToEnd), pool.Stopped);
        Console.Out.WriteLine(pool.Stopped.IsCompleted ? "STOPPED" : "ENDS");
        Console.Out.Flush();
    }

    /// <summary>Waits until other members will learn at once if this process is killed.</summary>
    private static async Task WhenWitnessedAsync(string node)
    {
        bool isWitnessed = false;
        using MeterListener listener = new();
        listener.InstrumentPublished = static (instrument, listener) =>
        {
            if (instrument.Name == "paxtor.session.witnessed")
                listener.EnableMeasurementEvents(instrument);
        };
        listener.SetMeasurementEventCallback<int>(
            (_, value, tags, _) => isWitnessed |= value == 1 && tags.ToArray().Any(t => Equals(t.Value, node))
        );
        listener.Start();
        using PeriodicTimer again = new(TimeSpan.FromMilliseconds(20));
        while (!isWitnessed && await again.WaitForNextTickAsync())
            listener.RecordObservableInstruments();
    }

    private static async Task<PaxtorNode> StartNodeAsync(string voter)
    {
        PaxtorOptions options = new() { Name = "first@localhost", Listen = "localhost:0" };
        options.Quorum.Add(voter);
        return await PaxtorNode.StartAsync(options);
    }

    /// <summary>A job that takes a moment.</summary>
    public static async Task<long> SquareAsync(int number)
    {
        using PeriodicTimer work = new(TimeSpan.FromMilliseconds(20));
        await work.WaitForNextTickAsync();
        return (long)number * number;
    }

    /// <summary>
    /// Maps on until a file called FILE.enough is there, and then writes each result as a line into the file.
    /// </summary>
    public static async Task MapToFileAsync(string file)
    {
        List<string> lines = [];
        await foreach (
            JobResult<int, long> one in JobContext.Current!.Pool.MapAsync(
                NumbersUntil(() => File.Exists(file + ".enough")),
                n => SquareAsync(n)
            )
        )
            lines.Add($"{one.Index} {one.Result}");
        await File.WriteAllLinesAsync(file + ".tmp", lines);
        File.Move(file + ".tmp", file);
    }

    /// <summary>Counts from 0 on, and 50 further when the condition holds.</summary>
    public static IEnumerable<int> NumbersUntil(Func<bool> condition)
    {
        for (int i = 0, left = 50; left > 0; i++)
        {
            if (condition())
                left--;
            yield return i;
        }
    }
}

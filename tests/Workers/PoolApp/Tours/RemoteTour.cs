using Paxtor;
using static PoolApp.Tour;

namespace PoolApp;

/// <summary>The workers of the hosts file in the working directory.</summary>
internal static class RemoteTour
{
    /// <summary>Uses them once, and again for each line of standard input.</summary>
    public static async Task RunAsync(string[] arguments)
    {
        await using WorkerPool pool = await StartAsync(arguments);
        do
        {
            await UseAsync(pool, pool.Report.Started);
            Console.WriteLine($"used {string.Join(' ', pool.Report.Started)}");
        } while (Console.ReadLine() is not null);
    }

    /// <summary>
    /// Runs a map with the default limits. Halfway, it waits for a line of standard input before it takes more inputs.
    /// </summary>
    public static async Task MapWithPauseAsync(string[] arguments)
    {
        PoolOptions options = new() { RemoteShell = arguments[1], RemoteShellArguments = arguments[2..] };
        await using WorkerPool pool = await WorkerPool.StartAsync(options);
        Expect(3240, await pool.MapAsync(Inputs(), n => Echo(n)).AggregateAsync(0, static (sum, r) => sum + r.Result));
        Console.WriteLine("completed");

        static IEnumerable<int> Inputs()
        {
            for (int n = 1; n <= 80; n++)
            {
                if (n == 40)
                {
                    Console.WriteLine("halfway");
                    Console.ReadLine();
                }

                yield return n;
            }
        }
    }

    /// <param name="arguments">The master's host or "default", the remote shell, and its arguments.</param>
    public static async Task<WorkerPool> StartAsync(string[] arguments)
    {
        PoolOptions options = new()
        {
            Host = arguments[0] == "default" ? null : arguments[0],
            RemoteShell = arguments[1],
            RemoteShellArguments = arguments[2..],
            FilesDirectory = ".",
        };
        WorkerPool pool = await WorkerPool.StartAsync(Patient(options));
        foreach (PoolStartFailure failure in pool.Report.Failures)
            Console.WriteLine(Describe(failure));
        return pool;
    }

    /// <summary>Checks results, large values, output, files and a map on each worker.</summary>
    public static async Task UseAsync(WorkerPool pool, IEnumerable<string> workers)
    {
        string input = Path.Combine(Directory.CreateDirectory("in").Name, "ü 1.txt");
        await File.WriteAllTextAsync(input, "a\r\nb\n");
        byte[] large = [.. Enumerable.Range(0, 3 << 20).Select(static i => (byte)i)];
        foreach (string worker in workers)
        {
            using StringWriter output = new();
            MapOptions there = new() { Node = worker, Output = output };
            byte[] returned = await pool.RunAsync(() => Echo(large), there);
            Expect(true, returned.AsSpan().SequenceEqual(large));
            Expect("in/ü 1.txt", await pool.RunAsync(() => CopyAsync(input, worker), there));
            Expect("a\r\nb\n", await File.ReadAllTextAsync(Path.Combine("out", worker)));
            Expect($"copied ü{Environment.NewLine}", output.ToString());
            int sum = 0;
            await foreach (JobResult<int, int> each in pool.MapAsync(Enumerable.Range(1, 100), n => Echo(n), there))
                sum += each.Result;
            Expect(5050, sum);
        }
    }

    public static T Echo<T>(T value) => value;

    public static async Task<string> CopyAsync(string input, string name)
    {
        PoolFiles files = JobContext.Current!.Files;
        await files.WriteAllTextAsync(Path.Combine("out", name), await files.ReadAllTextAsync(input));
        await ThrowsAsync<UnauthorizedAccessException>(files.ExistsAsync(Path.Combine("..", "outside")));
        if (input.Contains('\\', StringComparison.Ordinal))
            await ThrowsAsync<ArgumentException>(files.WriteAllTextAsync("at 12:30.txt", ""));
        Console.WriteLine("copied ü");
        return await files.ListAsync("in").SingleAsync();
    }
}

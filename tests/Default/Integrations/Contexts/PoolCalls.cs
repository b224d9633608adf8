namespace Paxtor.Contexts.Tests;

/// <summary>A pool, its jobs and its files.</summary>
public static class PoolCalls
{
    /// <summary>The caller for a job, which runs in this process.</summary>
    private static BlockedCaller inJob = null!;

    internal static void Make(BlockedCaller caller, string folder)
    {
        PoolOptions options = new()
        {
            Hosts = [],
            FilesDirectory = folder,
            MasterTakesJobs = true,
        };
        WorkerPool pool = caller.Call("WorkerPool.StartAsync", () => WorkerPool.StartAsync(options));
        try
        {
            caller.Call("IPool.GetNodeAsync", () => pool.GetNodeAsync());
            caller.Call("IPool.RunAsync", () => pool.RunAsync(() => Twice(1)));
            caller.Read("IPool.MapAsync", () => pool.MapAsync(Enumerable.Range(0, 3), i => Twice(i)));
            caller.Read("IPool.MapAsync", () => pool.MapAsync(Enumerable.Range(0, 30), i => Twice(i)), items: 1);
            caller.Read(
                "PoolMapExtensions.MapAsync",
                () => pool.MapAsync(AsyncEnumerable.Range(0, 30), i => Twice(i)),
                items: 1
            );
            caller.Call("IPool.SpawnAsync", () => pool.SpawnAsync(() => Twice(1)));
            SpawnLinked(caller, pool);
            inJob = caller;
            caller.Call("IPool.RunAsync", () => pool.RunAsync(() => UseFiles()));
            FSharpCalls.Make(caller, pool);
            caller.Call("WorkerPool.StartWorkersAsync", () => pool.StartWorkersAsync([new PoolHost("localhost", 1)]));
            string worker = pool.Members.Single(m => m.Node != pool.Node).Node;
            caller.Call("IPool.DrainAsync", () => pool.DrainAsync(worker));
            caller.Call("IPool.StopAsync", () => pool.StopAsync());
            caller.Call("WorkerPool.get_Stopped", () => pool.Stopped);
        }
        finally
        {
            caller.Call("WorkerPool.DisposeAsync", pool.DisposeAsync);
        }
    }

    public static int Twice(int number) => 2 * number;

    private static void SpawnLinked(BlockedCaller caller, WorkerPool pool)
    {
        TaskCompletionSource<Task> spawned = new();
        pool.Processes.Start(
            (context, _) =>
            {
                spawned.SetResult(
                    Task.Run(() =>
                        caller.Call("IPool.SpawnLinkAsync", () => pool.SpawnLinkAsync(context, () => Twice(1)))
                    )
                );
                return spawned.Task.Unwrap();
            }
        );
        spawned.Task.Unwrap().Wait();
    }

    public static void UseFiles()
    {
        BlockedCaller caller = inJob;
        PoolFiles files = JobContext.Current!.Files;
        byte[] bytes = new byte[3 << 20];
        caller.Call("PoolFiles.WriteAllTextAsync", () => files.WriteAllTextAsync("a", "text"));
        caller.Call("PoolFiles.ReadAllTextAsync", () => files.ReadAllTextAsync("a"));
        caller.Call("PoolFiles.WriteAllBytesAsync", () => files.WriteAllBytesAsync("a", bytes));
        caller.Call("PoolFiles.ReadAllBytesAsync", () => files.ReadAllBytesAsync("a"));
        caller.Call("PoolFiles.ExistsAsync", () => files.ExistsAsync("a"));
        caller.Call("PoolFiles.GetLengthAsync", () => files.GetLengthAsync("a"));
        caller.Read("PoolFiles.ListAsync", () => files.ListAsync());
        Stream reader = caller.Call("PoolFiles.OpenReadAsync", () => files.OpenReadAsync("a"));
        caller.Call("Stream.ReadAsync", () => reader.ReadAsync(bytes));
        caller.Call("Stream.DisposeAsync", reader.DisposeAsync);
        PoolFileWriter writer = caller.Call("PoolFiles.CreateAsync", () => files.CreateAsync("b"));
        caller.Call("PoolFileWriter.WriteAsync", () => writer.WriteAsync(bytes));
        caller.Call("PoolFileWriter.CompleteAsync", () => writer.CompleteAsync());
        caller.Call("PoolFileWriter.DisposeAsync", writer.DisposeAsync);
        caller.Call("PoolFiles.DeleteAsync", () => files.DeleteAsync("a"));
    }
}

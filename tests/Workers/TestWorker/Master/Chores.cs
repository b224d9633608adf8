using System.Diagnostics;

namespace Paxtor.Workers;

/// <summary>Jobs that do what they should not, and what must not matter.</summary>
public static class Chores
{
    private static readonly ManualResetEventSlim Never = new();

    /// <summary>Takes a processor for ever, heeding nothing.</summary>
    public static void Spin()
    {
        for (long i = 0; ; i++)
            GC.KeepAlive(i);
    }

    /// <summary>Blocks its thread for ever, heeding nothing.</summary>
    public static void Block() => Never.Wait();

    /// <summary>Blocks every thread of the thread pool that there is, at the word.</summary>
    public static void BlockThreads(string go)
    {
        Go.Await(go);
        BlockThreads();
        Go.Begun(go);
    }

    private static void BlockThreads()
    {
        ThreadPool.GetMinThreads(out int threads, out _);
        for (int i = 0; i < threads * 4; i++)
            ThreadPool.QueueUserWorkItem(static _ => Never.Wait());
    }

    /// <summary>
    /// Starts a program that runs on, in the worker's process group, and one that has left it for a session of its own.
    /// </summary>
    public static int StartChildren(string tag)
    {
        string[] forever = ["-c", "trap '' HUP TERM; echo; while :; do sleep 1; done", tag];
        Start("sh", forever);
        Start("setsid", ["sh", .. forever]);
        return Environment.ProcessId;

        // Returns when the script runs. While a process is in exec, it cannot be found by its environment.
        static void Start(string program, string[] arguments) =>
            Process
                .Start(new ProcessStartInfo(program, arguments) { RedirectStandardOutput = true })!
                .StandardOutput.ReadLine();
    }

    /// <summary>Ends the worker's process in some way that is not in order.</summary>
    public static void Die(string way)
    {
        switch (way)
        {
            case "exit":
                Environment.Exit(3);
                break;
            case "exit in a finalizer":
                Forget();
                GC.Collect();
                GC.WaitForPendingFinalizers();
                break;
            case "fail fast":
                Environment.FailFast("a job has had enough");
                break;
            case "exception":
                new Thread(static () => throw new InvalidOperationException("on a thread of a job's own")).Start();
                break;
            case "stack":
                Recurse(1);
                break;
            case "exit that waits":
                // What is to be done before the process ends never gets done.
                AppDomain.CurrentDomain.ProcessExit += static (_, _) => Never.Wait();
                Environment.Exit(3);
                break;
            default:
                throw new ArgumentException(way, nameof(way));
        }

        Never.Wait();
    }

    /// <summary>Prints, and lets a program print some lines.</summary>
    public static int Print(int lines)
    {
        Console.WriteLine("before");
        using Process program = Process.Start(
            "sh",
            ["-c", $"for i in $(seq {lines}); do echo ä $i; echo wrong $i >&2; done"]
        );
        program.WaitForExit();
        Console.WriteLine("after");
        return lines;
    }

    /// <summary>Leaves threads and a program behind, which print when a named pipe is written to.</summary>
    public static void PrintLater(string pipe)
    {
        Thread left = new(() =>
        {
            using Process program = Process.Start("sh", ["-c", "read x <\"$0\"; echo late program", pipe]);
            program.WaitForExit();
            Console.WriteLine("late thread of a job");
            Console.OpenStandardOutput().Write("late native code\n"u8);
        });
        left.Start();
        Thread other = new(() =>
        {
            Console.WriteLine("other thread");
            Console.Error.WriteLine("error of another thread");
        });
        other.UnsafeStart();
        other.Join();
    }

    /// <summary>Computes for some milliseconds.</summary>
    public static long Sum(int seed)
    {
        long sum = seed;
        for (int i = 0; i < 2_000_000; i++)
            sum = unchecked((sum * 31) + i);
        return sum;
    }

    /// <summary>Computes for some milliseconds. Fails if a job with this folder and number has begun before.</summary>
    public static int RunOnlyOnce(string folder, int number)
    {
        using FileStream mark = new(Path.Combine(folder, $"{number}"), FileMode.CreateNew);
        Sum(number);
        return number;
    }

    /// <summary>
    /// Maps <see cref="RunOnlyOnce"/> from its worker until a file is there. Returns the number of jobs.
    /// </summary>
    public static async Task<int> MapOnlyOnceAsync(string folder, int first, string enough)
    {
        int count = 0;
        IEnumerable<int> numbers = Enumerable.Range(first, int.MaxValue - first).TakeWhile(_ => !File.Exists(enough));
        await foreach (
            JobResult<int, int> one in JobContext.Current!.Pool.MapAsync(numbers, n => RunOnlyOnce(folder, n))
        )
        {
            if (one.Result != one.Input || one.Attempts != 1)
                throw new InvalidOperationException($"{one.Input} ran {one.Attempts} times.");
            count++;
        }

        return count;
    }

    /// <summary>Drains another member of its pool.</summary>
    public static Task DrainAsync(string node) => JobContext.Current!.Pool.DrainAsync(node);

    /// <summary>The square of a number. Some numbers end the worker's process instead.</summary>
    public static int SquareOrDie(int number)
    {
        if (number % 100 == 50)
            Die(number == 50 ? "exit" : "stack");
        return number * number;
    }

    public static int LengthOf(byte[] bytes) => bytes.Length;

    /// <summary>
    /// The first time, the job of this name blocks for ever; the next time it tells whether the process that
    /// ran it the first time has ended.
    /// </summary>
    public static string RunOnce(string folder)
    {
        string first = Path.Combine(folder, "first");
        if (!File.Exists(first))
        {
            File.WriteAllText(first + ".tmp", $"{Environment.ProcessId} {JobContext.Current!.Pid.Node}");
            File.Move(first + ".tmp", first);
            Block();
        }

        // Of one that has ended and was not waited for yet, it is empty.
        string state = Path.Combine("/proc", File.ReadAllText(first).Split(' ')[0], "cmdline");
        return File.Exists(state) && File.ReadAllText(state).Contains("Paxtor.Worker", StringComparison.Ordinal)
            ? "the first runs yet"
            : "the first has ended";
    }

    /// <summary>
    /// Does its worst: programs that have left the process group, again and again, heeding no signal and with nothing
    /// open; all memory and all processors; a standard error that nobody reads.
    /// </summary>
    public static void DoTheWorst(string tag, string go)
    {
        Go.Await(go);
        Process
            .Start(
                "sh",
                [
                    "-c",
                    "(setsid sh -c \"trap '' HUP TERM INT QUIT; exec <&- >&- 2>&-; while :; do sleep 1; done\" \"$0\" &) &",
                    tag,
                ]
            )
            .WaitForExit();
        Process.Start(
            "sh",
            [
                "-c",
                "while :; do (setsid sh -c 'sleep 1000; :' \"$0\" </dev/null >/dev/null 2>&1 &) & sleep 0.2; done",
                tag,
            ]
        );
        Native.ClogStandardError();
        BlockThreads();
        for (int i = 0; i < Environment.ProcessorCount + 1; i++)
            new Thread(Spin) { Priority = ThreadPriority.Highest }.Start();
        Go.Begun(go);
        new Thread(TakeMemory).Start();
    }

    private static void TakeMemory()
    {
        List<byte[]> taken = new(1 << 20);
        for (int size = 1 << 20; ; )
        {
            try
            {
                taken.Add(new byte[size]);
            }
            catch (OutOfMemoryException)
            {
                // What is left in small pieces too.
                size = Math.Max(size / 2, 16);
            }
        }
    }

    [System.Runtime.CompilerServices.MethodImpl(System.Runtime.CompilerServices.MethodImplOptions.NoInlining)]
    private static void Forget() => GC.KeepAlive(new LastWords());

    private static int Recurse(int depth) => depth == int.MaxValue ? 0 : 1 + Recurse(depth + 1);

    private sealed class LastWords
    {
        ~LastWords() => Environment.Exit(3);
    }

    /// <summary>All that a pool can do, from a worker; the attaching fails, as nothing is to be attached.</summary>
    public static async Task<string> UseThePoolAsync()
    {
        IPool pool = JobContext.Current!.Pool;
        string members = string.Join(' ', pool.Members.Select(static m => m.Node));
        string node = await pool.GetNodeAsync();
        int other = await pool.RunAsync(() => Add(1, 2));
        AttachResult own = await pool.AttachAsync(pool.Node);
        string refused = "";
        try
        {
            await pool.AttachAsync("stranger@localhost");
        }
        catch (PoolException e)
        {
            refused = e.Message;
        }

        return $"{pool.Node}|{pool.Master}|{members}|{pool.Members.Any(m => m.Node == node)}|{other}|{own}|{refused}";
    }

    /// <summary>Stops the pool that it runs in.</summary>
    public static Task StopThePoolAsync() => JobContext.Current!.Pool.StopAsync();

    /// <summary>Goes on until it is told to exit.</summary>
    public static Task WaitAsync(CancellationToken token) => new TaskCompletionSource().Task.WaitAsync(token);

    public static int Add(int a, int b) => a + b;

    public static int ProcessId() => Environment.ProcessId;

    /// <summary>Runs a program that takes ten minutes. Does not heed any token.</summary>
    public static int RunProgram(string tag)
    {
        using Process program = Process.Start("sh", ["-c", "sleep 600; :", tag]);
        program.WaitForExit();
        return program.ExitCode;
    }

    /// <summary>The same, from a thread that is not the job's.</summary>
    public static async Task<int> RunProgramLaterAsync(string tag)
    {
        await Task.CompletedTask.ConfigureAwait(ConfigureAwaitOptions.ForceYielding);
        return RunProgram(tag);
    }

    /// <summary>Never ends for 3, which runs a program, and for 7, which blocks.</summary>
    public static int HangSometimes(int item, string tag)
    {
        if (item == 3)
            RunProgram(tag);
        if (item == 7)
            Block();
        return item;
    }

    /// <summary>Says that it has begun, and goes on for ever.</summary>
    public static void Hang(string go)
    {
        Go.Await(go);
        Go.Begun(go);
        Block();
    }

    /// <summary>
    /// Waits until the test says the word of <see cref="Go"/>. The file <see cref="WaitsFor"/> exists meanwhile.
    /// </summary>
    public static int WaitFor(string go)
    {
        using FileStream waits = new(
            WaitsFor(go),
            FileMode.Create,
            FileAccess.Write,
            FileShare.Delete,
            1,
            FileOptions.DeleteOnClose
        );
        while (!File.Exists(go))
            Never.Wait(10);
        Go.Begun(go);
        return Environment.ProcessId;
    }

    public static string WaitsFor(string go) => go + ".waits";
}

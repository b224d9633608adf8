using System.Globalization;
using Paxtor.Foundation.Loop;

namespace Paxtor.Workers;

// Loops without a node, in a process where nothing else wakes the guard of the pool. So a lost wake-up hangs it.
//   guard idle      prints how often the guard has slept while the only timer ran for a second
//   guard race      arms timers just when the guard fires another, and then prints FIRED
//   guard blocked   posts to new loops and arms their timers while the pool is blocked, and then prints FIRED
internal static class GuardWorker
{
    private static readonly TimeSpan Long = TimeSpan.FromMilliseconds(5);

    public static void Run(string[] args)
    {
        using SerialLoop first = NewLoop();
        Console.WriteLine(
            args[0] switch
            {
                "idle" => CountSleeps(first).ToString(CultureInfo.InvariantCulture),
                "race" => Race(first),
                _ => RunBlocked(first),
            }
        );
    }

    private static long CountSleeps(SerialLoop loop)
    {
        WaitForTimer(loop, TimeSpan.FromMilliseconds(200));
        string guard = Directory.GetDirectories("/proc/self/task").Single(IsGuard);
        long before = SleepsOf(guard);
        WaitForTimer(loop, TimeSpan.FromSeconds(1));
        return SleepsOf(guard) - before;
    }

    /// <summary>Runs the loop inline, since a post to the pool would make the guard check for a while.</summary>
    private static string Race(SerialLoop loop)
    {
        for (int i = 0; i < 300; i++)
        {
            // A thread that blocks would wake only once the guard sleeps again.
            Task fired = StartTimer(loop, Long);
            while (!fired.IsCompleted)
                Thread.SpinWait(1 + (i % 30));
        }

        return "FIRED";
    }

    private static string RunBlocked(SerialLoop first)
    {
        if (!ThreadPool.SetMaxThreads(Environment.ProcessorCount, Environment.ProcessorCount))
            throw new InvalidOperationException("The pool cannot be limited.");
        for (int i = 0; i < Environment.ProcessorCount; i++)
            ThreadPool.QueueUserWorkItem(static _ => Thread.CurrentThread.Join());
        for (int i = 0; i < 3; i++)
        {
            // Long enough for the guard to end its checks.
            WaitForTimer(first, TimeSpan.FromMilliseconds(150));
            using SerialLoop posted = NewLoop();
            using SerialLoop timed = NewLoop();
            TaskCompletionSource ran = new();
            posted.Post(static r => r.SetResult(), ran);
            ran.Task.Wait();
            WaitForTimer(timed, TimeSpan.FromMilliseconds(150));
        }

        return "FIRED";
    }

    private static SerialLoop NewLoop() => new(TimeProvider.System, 1, static e => Environment.FailFast(null, e));

    private static void WaitForTimer(SerialLoop loop, TimeSpan length) => StartTimer(loop, length).Wait();

    private static Task StartTimer(SerialLoop loop, TimeSpan length)
    {
        TaskCompletionSource fired = new();
        loop.PostInline(new Item(() => loop.CreateTimer(_ => fired.SetResult(), null).Arm(length)));
        return fired.Task;
    }

    private static bool IsGuard(string thread)
    {
        try
        {
            return File.ReadAllText($"{thread}/comm").StartsWith("Paxtor pool", StringComparison.Ordinal);
        }
        catch (IOException)
        {
            // The thread has exited.
            return false;
        }
    }

    private static long SleepsOf(string thread)
    {
        const string Label = "voluntary_ctxt_switches:";
        string line = File.ReadLines($"{thread}/status")
            .Single(static l => l.StartsWith(Label, StringComparison.Ordinal));
        return long.Parse(line[Label.Length..], CultureInfo.InvariantCulture);
    }

    private sealed class Item(Action action) : LoopItem
    {
        public override void Run() => action();
    }
}

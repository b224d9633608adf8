namespace Paxtor.Bench.Reporting;

/// <summary>
/// Runs a load until the JIT has caught up. Many processes on few cores compile for longer than any fixed time, and
/// meanwhile also slow down the system that is measured in turn with them.
/// </summary>
internal static class WarmUp
{
    private const int Steps = 6;
    private const int MostTimesAsLong = 5;
    private static readonly TimeSpan Look = TimeSpan.FromMilliseconds(200);
    private static readonly TimeProvider Clock = TimeProvider.System;

    /// <summary>Runs the load in steps, until the time is over and a step leaves no work in the background.</summary>
    /// <param name="time">The shortest duration. It ends after five times as long in any case.</param>
    /// <param name="load">Runs the load for a time, in this process or its children.</param>
    public static async Task RunAsync(TimeSpan time, Func<TimeSpan, Task> load)
    {
        long begun = Clock.GetTimestamp();
        bool wasBusy = false;
        while (IsWithin(1) || (wasBusy && IsWithin(MostTimesAsLong)))
        {
            await load(time / Steps);
            wasBusy = await IsBusyAsync();
            for (bool isBusy = wasBusy; isBusy && IsWithin(MostTimesAsLong); )
                isBusy = await IsBusyAsync();
        }

        string advice = wasBusy ? ", but still busy: raise --warm" : "";
        Console.Error.WriteLine($"  Warmed up for {Clock.GetElapsedTime(begun).TotalSeconds:0} s{advice}.");

        bool IsWithin(int times) => Clock.GetElapsedTime(begun) < time * times;
    }

    /// <summary>A process that compiles takes a whole core, and idle ones take a few percent.</summary>
    private static async Task<bool> IsBusyAsync()
    {
        TimeSpan used = ProcessorTime.Total();
        await Task.Delay(Look, Clock);
        return ProcessorTime.Total() - used > Look / 2;
    }
}

using System.Runtime.InteropServices;
using Microsoft.Extensions.Hosting;

namespace Paxtor.Workers;

public enum Step
{
    Save,
    PauseThenSave,
    PauseInSave,
    PauseThenBlock,
}

[ProcessContract("stepper")]
public interface IStepper
{
    /// <summary>Returns the number of saves, and how many of them this activation has made.</summary>
    ValueTask<string> TakeAsync(Step step);
}

[Process("stepper")]
public sealed partial class Stepper(DurableState<int> state) : IStepper
{
    private const int SigStop = 19;

    private int own;

    public async ValueTask<string> TakeAsync(Step step)
    {
        if (step is Step.PauseThenSave or Step.PauseThenBlock)
            Pause();
        if (step == Step.PauseThenBlock)
            await new TaskCompletionSource().Task;
        ValueTask save = state.SaveAsync(state.Value + 1);
        if (step == Step.PauseInSave)
            Pause();
        await save;
        return $"{state.Value} {++own}";
    }

    private static void Pause() => _ = Raise(SigStop);

    [LibraryImport("libc", EntryPoint = "raise")]
    private static partial int Raise(int signal);
}

/// <summary>Does nothing but save.</summary>
public sealed class Saver(DurableState<int> state) : BackgroundService
{
    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        await Console.Error.WriteLineAsync("The saver has begun.");
        while (!stoppingToken.IsCancellationRequested)
            await state.SaveAsync(state.Value + 1);
    }
}

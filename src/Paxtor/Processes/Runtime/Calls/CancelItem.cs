using Paxtor.Sessions;

namespace Paxtor.Processes;

/// <summary>Runs the callbacks of a token on the scheduler, and not in the code that cancels it.</summary>
internal sealed class CancelItem(ProcessRuntime runtime, TwoStepCancellation source) : IThreadPoolWorkItem
{
    public void Execute() => runtime.Cancel(source);
}

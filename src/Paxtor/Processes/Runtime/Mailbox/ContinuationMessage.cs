namespace Paxtor.Processes;

/// <summary>The continuation of an await in the code of a stream.</summary>
internal sealed class ContinuationMessage(TurnContext context, SendOrPostCallback code, object? state)
    : ProcessMessage,
        IThreadPoolWorkItem
{
    public override bool IsLimited => false;

    public override bool Run(ProcessCell cell)
    {
        try
        {
            context.Run(code, state);
        }
#pragma warning disable CA1031 // An async void method has no caller, so its exception ends the process.
        catch (Exception e)
#pragma warning restore CA1031
        {
            cell.Fault(e);
        }

        return true;
    }

    /// <summary>Runs a continuation that is left over after the process has ended.</summary>
    public void Execute() => code(state);

    public override void Reject(Pid pid) =>
        throw new InvalidOperationException("What follows an await is never given up.");
}

/// <summary>
/// The synchronization context for the streams of a process. The continuation of an await is a message to the process,
/// so that its code never runs on two threads at once.
/// </summary>
/// <param name="cell">The process.</param>
internal sealed class TurnContext(ProcessCell cell) : OwnContext
{
    public override void Post(SendOrPostCallback d, object? state) =>
        cell.Streams.PostContinuation(new ContinuationMessage(this, d, state));

    public override void Send(SendOrPostCallback d, object? state) =>
        throw new NotSupportedException("An actor cannot be waited for synchronously: post to it, or call it.");

    public override SynchronizationContext CreateCopy() => this;

    /// <summary>Runs code under the context.</summary>
    public void Run(SendOrPostCallback code, object? state)
    {
        SynchronizationContext? outer = Current;
        SetSynchronizationContext(this);
        try
        {
            code(state);
        }
        finally
        {
            SetSynchronizationContext(outer);
        }
    }
}

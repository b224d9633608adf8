using Paxtor.Sessions;

namespace Paxtor.Processes;

/// <summary>
/// The cancellation tokens that a process gives to the application, each created on first use. Guarded by the cell's
/// lock, unless a member says otherwise. A mutable struct, to avoid an indirection per call: never copy it.
/// </summary>
internal struct ProcessTokens
{
    /// <summary>See <see cref="ProcessContext.Stopping"/>.</summary>
    private TwoStepCancellation? stopping;

    /// <summary>The token of the call that the mailbox runs. The next call reuses it.</summary>
    private HandlerToken? call;

    /// <summary>See <see cref="ProcessCell.MessageToken"/>. Its one use lasts as long as the process.</summary>
    private HandlerToken? messages;

    public readonly bool IsMessageTokenCancelled => messages?.Token.IsCancellationRequested == true;

    /// <summary>Needs no lock.</summary>
    public readonly bool IsStoppingCancelled => stopping?.IsCancellationRequested == true;

    public CancellationToken OpenStopping(ProcessRuntime runtime, bool isExiting)
    {
        if (stopping is null)
        {
            stopping = new TwoStepCancellation();
            if (isExiting)
                runtime.BeginCancel(stopping);
        }

        return stopping.Token;
    }

    /// <summary>Cancels the token, and queues its callbacks.</summary>
    public readonly void CancelStopping(ProcessRuntime runtime)
    {
        if (stopping is not null)
            runtime.BeginCancel(stopping);
    }

    /// <summary>Cancels the token, and runs its callbacks on this thread. Call it outside the lock.</summary>
    public readonly void CancelStoppingNow(ProcessRuntime runtime)
    {
        if (stopping is not null)
            runtime.Cancel(stopping);
    }

    public CancellationToken OpenMessageToken(ProcessRuntime runtime)
    {
        if (messages is null)
        {
            messages = new HandlerToken(runtime);
            messages.Begin();
        }

        return messages.Token;
    }

    /// <inheritdoc cref="CancelStopping"/>
    public readonly void CancelMessageToken() => messages?.Cancel(messages.Use);

    /// <inheritdoc cref="CancelStoppingNow"/>
    public readonly void CancelMessageTokenNow() => messages?.CancelNow();

    public HandlerToken OpenCallToken(ProcessRuntime runtime) => call ??= new HandlerToken(runtime);

    /// <summary>False for the token of an interleaved call. Needs no lock in the turn.</summary>
    public readonly bool IsCallToken(HandlerToken token) => token == call;

    /// <summary>Makes the next call get a new token, because this one was cancelled.</summary>
    public void DiscardCallToken() => call = null;

    /// <summary>Returns the tokens of all handlers, including the interleaved ones.</summary>
    public readonly HandlerToken[] OfHandlers(Interleaver? interleaver)
    {
        if (call is null && messages is null && interleaver is null)
            return [];
        IEnumerable<HandlerToken?> interleaved = interleaver?.Tokens ?? [];
        return [.. interleaved.Prepend(call).Append(messages).OfType<HandlerToken>()];
    }
}

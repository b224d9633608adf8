namespace Paxtor.Pool.Output;

/// <summary>Receives what one job prints. Thread-safe.</summary>
/// <param name="node">The member that shows it.</param>
/// <param name="number">The number of the output on that member.</param>
internal abstract class JobOutput(string node, long number)
{
    private readonly Lock gate = new();
    private char heldOut;
    private char heldError;

    public string Node { get; } = node;

    public long Number { get; } = number;

    /// <summary>Whether the job has ended. Threads and timers that it has started may still print.</summary>
    public bool HasEnded { get; set; }

    /// <summary>Whether so much text waits to be shown that a long line would block.</summary>
    public virtual bool IsNearlyFull => false;

    /// <summary>Blocks while <see cref="IsNearlyFull"/>.</summary>
    public virtual void WaitForRoom() { }

    /// <summary>
    /// Takes text. Blocks while too much text waits to be shown. If a job prints char by char, the first half of a
    /// surrogate pair waits for its other half.
    /// </summary>
    public void Write(bool isError, ReadOnlySpan<char> text)
    {
        if (text.IsEmpty)
            return;
        ref char held = ref isError ? ref heldError : ref heldOut;
        if (held == default && !char.IsHighSurrogate(text[^1]))
        {
            Take(isError, text);
            return;
        }

        char first;
        lock (gate)
        {
            first = held;
            held = default;
            if (char.IsHighSurrogate(text[^1]))
            {
                held = text[^1];
                text = text[..^1];
            }
        }

        if (first != default)
            text = string.Concat(new ReadOnlySpan<char>(in first), text);
        if (!text.IsEmpty)
            Take(isError, text);
    }

    /// <summary>
    /// Completes when all text so far was shown. Text that cannot be shown is written to this member's own output.
    /// </summary>
    public Task FlushAsync()
    {
        Release(isError: false, ref heldOut);
        Release(isError: true, ref heldError);
        return WhenShownAsync();
    }

    protected abstract void Take(bool isError, ReadOnlySpan<char> text);

    protected abstract Task WhenShownAsync();

    // The other half did not come.
    private void Release(bool isError, ref char held)
    {
        char half;
        lock (gate)
        {
            half = held;
            held = default;
        }

        if (half != default)
            Take(isError, [half]);
    }
}

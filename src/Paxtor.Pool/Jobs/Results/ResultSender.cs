using Paxtor.Pool.Values;

namespace Paxtor.Pool.Jobs;

/// <summary>
/// Reports the ends of jobs to the node that asked for them. Sends large results in pieces, so that other messages are
/// not held up. Thread-safe.
/// </summary>
/// <remarks>
/// Results are pushed rather than fetched, so that a worker keeps nothing for a caller that may be gone.
/// </remarks>
/// <param name="target">Receives the ends on that node.</param>
internal sealed class ResultSender(IJobResults target) : IDisposable
{
    /// <summary>
    /// The most large results on their way at the same time, and the most pieces of each. Together they stay far below
    /// the bytes that can wait for a connection.
    /// </summary>
    private const int ResultsMax = 4;
    private const int PiecesMax = 32;

    /// <summary>
    /// After so many bytes of results, a job awaits a reply. On a slow link, results would otherwise pile up in the
    /// socket, where a crash loses them, and their jobs would run again.
    /// </summary>
    private const int UnconfirmedBytesMax = 16 * 1024;

    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(100);
    private readonly SemaphoreSlim room = new(ResultsMax);
    private int unconfirmedBytes;

    /// <summary>Receives the ends on that node.</summary>
    public IJobResults Target => target;

    public async Task SendAsync(JobOutcome outcome)
    {
        await SendEndAsync(outcome).ConfigureAwait(false);
        // A result that was sent in pieces, each with a reply, is empty by now.
        if (Interlocked.Add(ref unconfirmedBytes, outcome.Result.Length) < UnconfirmedBytesMax)
            return;
        Volatile.Write(ref unconfirmedBytes, 0);
        await target.BeginsAloneAsync(IJobResults.NoJob).ConfigureAwait(false);
    }

    public void Dispose() => room.Dispose();

    private async Task SendEndAsync(JobOutcome outcome)
    {
        while (true)
        {
            try
            {
                if (
                    outcome.Result.Length <= LargeValue.InlineBytesMax
                    || await SendResultAsync(outcome).ConfigureAwait(false)
                )
                    await target.EndedAsync(outcome).ConfigureAwait(false);
                return;
            }
            catch (LimitReachedException)
            {
                // Too many bytes wait for the connection. Without this message the caller would wait for ever.
                await Task.Delay(Pause, TimeProvider.System).ConfigureAwait(false);
            }
        }
    }

    private async Task<bool> SendResultAsync(JobOutcome outcome)
    {
        await room.WaitAsync().ConfigureAwait(false);
        try
        {
            ReadOnlyMemory<byte> result = outcome.Result;
            Queue<Task<bool>> unconfirmed = new();
            int offset = 0;
            while (offset < result.Length || unconfirmed.Count > 0)
            {
                if (offset < result.Length && unconfirmed.Count < PiecesMax)
                {
                    ReadOnlyMemory<byte> piece = result.Slice(
                        offset,
                        Math.Min(LargeValue.PieceBytes, result.Length - offset)
                    );
                    Task<bool> sent = target.AddPieceAsync(outcome.Number, result.Length, offset, piece).AsTask();
                    // If it was not sent, the next one must not follow.
                    if (sent.IsFaulted)
                        await sent.ConfigureAwait(false);
                    unconfirmed.Enqueue(sent);
                    offset += piece.Length;
                }
                else if (!await unconfirmed.Dequeue().ConfigureAwait(false))
                {
                    return false;
                }
            }

            (outcome.Result, outcome.IsInPieces) = (default, true);
            return true;
        }
        finally
        {
            room.Release();
        }
    }
}

using System.Text;
using Microsoft.Extensions.Logging;
using Paxtor.Processes;

namespace Paxtor.Pool.Output;

/// <summary>
/// Sends what the jobs of this member print to the member that started them, in order. One call is on its way at a
/// time, and the next batch gathers meanwhile. When <see cref="WaitingMax"/> characters wait, the thread that prints is
/// blocked. So a job that prints a gigabyte takes no more memory than that, on either side.
/// </summary>
/// <param name="node">The member that shows the text.</param>
/// <param name="target">The process that shows it.</param>
/// <param name="fallback">Takes text that cannot be shown.</param>
/// <param name="log">Logs that text cannot be shown.</param>
internal sealed partial class OutputPipe(string node, IJobOutputs target, Action<OutputPiece> fallback, ILogger log)
{
    /// <summary>The maximum number of characters that wait.</summary>
    public const int WaitingMax = 256 * 1024;

    /// <summary>The maximum number of characters in a piece.</summary>
    public const int PieceMax = 32 * 1024;

    /// <summary>How long nothing is sent to a member that could not be reached.</summary>
    private static readonly TimeSpan GoneFor = TimeSpan.FromSeconds(5);

    private readonly object gate = new();
    private readonly StringBuilder text = new();
    private readonly Queue<(long Position, TaskCompletionSource Done)> flushes = new();
    private List<OutputPiece> pieces = [];
    private long number;
    private bool isError;
    private long appended;
    private long shown;
    private bool pumping;

    /// <summary>The time stamp at which the member could not be reached. 0 if it could.</summary>
    private long goneAt;

    /// <summary>Whether there is no room for another piece.</summary>
    public bool IsNearlyFull => Volatile.Read(ref appended) - Volatile.Read(ref shown) > WaitingMax - PieceMax;

    /// <summary>Blocks while <see cref="IsNearlyFull"/>.</summary>
    public void WaitForRoom()
    {
        lock (gate)
        {
            while (IsNearlyFull)
                Monitor.Wait(gate);
        }
    }

    /// <summary>Takes text. Blocks while too much waits.</summary>
    /// <returns>The position after it, for <see cref="FlushAsync"/>.</returns>
    public long Append(long toNumber, bool error, ReadOnlySpan<char> value)
    {
        bool start;
        lock (gate)
        {
            do
            {
                while (appended - shown >= WaitingMax)
                    Monitor.Wait(gate);
                int length = PieceLength(value);
                if (toNumber != number || error != isError)
                {
                    Cut();
                    number = toNumber;
                    isError = error;
                }

                text.Append(value[..length]);
                appended += length;
                value = value[length..];
                start = !pumping;
                pumping = true;
                if (start)
                    Start();
            } while (value.Length > 0);
            return appended;
        }
    }

    /// <summary>Completes when everything up to a position was shown, or given to the fallback.</summary>
    public Task FlushAsync(long position)
    {
        lock (gate)
        {
            if (shown >= position)
                return Task.CompletedTask;
            // The queue is in order of positions, because each flush waits for the current end. A job's last text is
            // never after it.
            TaskCompletionSource done = new(TaskCreationOptions.RunContinuationsAsynchronously);
            flushes.Enqueue((appended, done));
            return done.Task;
        }
    }

    // Pieces are sent as UTF-8, which cannot contain half a surrogate pair.
    private static int PieceLength(ReadOnlySpan<char> value)
    {
        if (value.Length <= PieceMax)
            return value.Length;
        return char.IsSurrogatePair(value[PieceMax - 1], value[PieceMax]) ? PieceMax - 1 : PieceMax;
    }

    // On the thread pool, because the thread that prints may hold any lock, and is often a thread for jobs.
    private void Start() =>
        ThreadPool.UnsafeQueueUserWorkItem(static pipe => _ = pipe.PumpAsync(), this, preferLocal: false);

    private async Task PumpAsync()
    {
        while (Take(out long end) is { } batch)
        {
            try
            {
                if (goneAt == 0 || TimeProvider.System.GetElapsedTime(goneAt) > GoneFor)
                {
                    await target.WriteAsync(batch).ConfigureAwait(false);
                    goneAt = 0;
                }
                else
                {
                    Keep(batch);
                }
            }
#pragma warning disable CA1031 // Whatever it is, the text goes to the extra output file and is not lost.
            catch (Exception e)
#pragma warning restore CA1031
            {
                if (e is NodeUnreachableException or ProcessNotFoundException)
                    goneAt = TimeProvider.System.GetTimestamp();
                LogNotShown(log, e, node);
                Keep(batch);
            }

            Shown(end);
        }
    }

    private void Keep(OutputBatch batch)
    {
        foreach (OutputPiece piece in batch.Pieces)
            fallback(piece);
    }

    private OutputBatch? Take(out long end)
    {
        lock (gate)
        {
            Cut();
            end = appended;
            if (pieces.Count == 0)
            {
                pumping = false;
                return null;
            }

            OutputBatch batch = new(pieces);
            pieces = [];
            return batch;
        }
    }

    private void Cut()
    {
        if (text.Length == 0)
            return;
        pieces.Add(new OutputPiece(number, isError, text.ToString()));
        text.Clear();
    }

    private void Shown(long end)
    {
        lock (gate)
        {
            shown = end;
            Monitor.PulseAll(gate);
            while (flushes.TryPeek(out (long Position, TaskCompletionSource Done) first) && first.Position <= shown)
            {
                flushes.Dequeue();
                first.Done.TrySetResult();
            }
        }
    }

    [LoggerMessage(
        EventId = 560,
        Level = LogLevel.Warning,
        Message = "The output of jobs could not be shown on {Node}. It is in this member's own output."
    )]
    private static partial void LogNotShown(ILogger log, Exception error, string node);
}

/// <summary>A piece of what jobs printed.</summary>
/// <param name="Number">The number of the output on the member. 0 for the member's own.</param>
/// <param name="IsError">Whether it was printed to <see cref="Console.Error"/>.</param>
/// <param name="Text">The text.</param>
internal readonly record struct OutputPiece(long Number, bool IsError, string Text);

/// <summary>
/// Pieces in the order in which they were printed. Fields of each: 1 number, 2 whether an error, 3 text.
/// </summary>
internal sealed class OutputBatch(List<OutputPiece> pieces) : IBuiltInPayload<OutputBatch>
{
    public IReadOnlyList<OutputPiece> Pieces => pieces;

    void IBuiltInPayload.Write(PayloadWriter writer)
    {
        foreach (OutputPiece piece in pieces)
        {
            writer.Write(OutputBatchProto.NumberField, piece.Number);
            writer.Write(OutputBatchProto.IsErrorField, piece.IsError);
            writer.Write(OutputBatchProto.TextField, piece.Text);
        }
    }

    static OutputBatch IBuiltInPayload<OutputBatch>.Read(PayloadReader reader)
    {
        List<OutputPiece> pieces = [];
        long number = 0;
        bool isError = false;
        while (reader.Next(out int field))
        {
            switch (field)
            {
                case OutputBatchProto.NumberField:
                    number = reader.Read<long>();
                    break;
                case OutputBatchProto.IsErrorField:
                    isError = reader.Read<bool>();
                    break;
                case OutputBatchProto.TextField:
                    pieces.Add(new OutputPiece(number, isError, reader.Read<string>() ?? ""));
                    break;
                default:
                    reader.Skip();
                    break;
            }
        }

        return new OutputBatch(pieces);
    }
}

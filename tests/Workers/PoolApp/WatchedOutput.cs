using System.Collections.Concurrent;
using System.Text;

namespace PoolApp;

/// <summary>Passes text on, and reports each line that was printed. Only one thread at a time may write.</summary>
/// <param name="real">Gets the text.</param>
internal sealed class WatchedOutput(TextWriter real) : TextWriter
{
    private readonly ConcurrentDictionary<string, TaskCompletionSource> lines = new(StringComparer.Ordinal);
    private readonly StringBuilder line = new();

    public override Encoding Encoding => real.Encoding;

    /// <summary>Completes when a line was printed, with its end. Thread-safe.</summary>
    public Task WhenPrintedAsync(string text) => Of(text).Task;

    public override void Write(char value)
    {
        real.Write(value);
        if (value != '\n')
        {
            line.Append(value);
            return;
        }

        Of(line.ToString()).TrySetResult();
        line.Clear();
    }

    private TaskCompletionSource Of(string text) =>
        lines.GetOrAdd(text, static _ => new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously));
}

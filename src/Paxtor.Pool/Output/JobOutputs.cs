using System.Collections.Concurrent;
using Microsoft.Extensions.Logging;

namespace Paxtor.Pool.Output;

/// <summary>
/// The outputs of one member. Shows what jobs print that were started here, whichever member runs them. Sends what jobs
/// print that run here to the members that started them.
/// </summary>
/// <param name="node">The member's node.</param>
/// <param name="localOut">The output of this member. Null for the program's.</param>
/// <param name="afterNumber">The outputs get the numbers after this one.</param>
/// <param name="log">Logs text that could not be shown.</param>
internal sealed partial class JobOutputs(PaxtorNode node, TextWriter? localOut, long afterNumber, ILogger log)
{
    private readonly ConcurrentDictionary<string, OutputPipe> pipes = new(StringComparer.Ordinal);
    private readonly ConcurrentDictionary<long, (TextWriter Out, TextWriter Error)> writers = new();
    private readonly TextWriter? local = localOut is null ? null : Plain(localOut);
    private readonly Lock showing = new();
    private long lastNumber = afterNumber;

    /// <summary>Opens a separate output for a job, on this member.</summary>
    public OutputTarget Open(TextWriter? output, TextWriter? error)
    {
        long number = Interlocked.Increment(ref lastNumber);
        writers[number] = (Plain(output ?? LocalOut), Plain(error ?? output ?? LocalError));
        return new OutputTarget(node.Name, number, this);
    }

    /// <summary>Closes an output. Later text for it is shown in the member's own output.</summary>
    public void Close(long number) => writers.TryRemove(number, out _);

    /// <summary>Returns the output of a job that runs here.</summary>
    /// <param name="target">The member that shows it.</param>
    /// <param name="number">The number of the output on that member.</param>
    public JobOutput To(string target, long number)
    {
        if (string.Equals(target, node.Name, StringComparison.Ordinal))
            return new LocalOutput(this, target, number);
        return new RemoteOutput(pipes.GetOrAdd(target, static (to, own) => own.MakePipe(to), this), target, number);
    }

    public void Show(IReadOnlyList<OutputPiece> pieces)
    {
        foreach (OutputPiece piece in pieces)
            Show(piece.Number, piece.IsError, piece.Text);
    }

    public void Show(long number, bool isError, ReadOnlySpan<char> text)
    {
        (TextWriter Out, TextWriter Error) to =
            number != 0 && writers.TryGetValue(number, out (TextWriter, TextWriter) known)
                ? known
                : (LocalOut, LocalError);
        try
        {
            // One at a time, because a writer of the application need not be thread-safe.
            lock (showing)
            {
                TextWriter writer = isError ? to.Error : to.Out;
                writer.Write(text);
                writer.Flush();
            }
        }
#pragma warning disable CA1031 // An error of the application's writer must not end or delay jobs.
        catch (Exception e)
#pragma warning restore CA1031
        {
            LogWriterThrew(log, e, text.Length);
        }
    }

    private TextWriter LocalOut => local ?? RealConsole.Out;

    private TextWriter LocalError => local ?? RealConsole.Error;

    private OutputPipe MakePipe(string target)
    {
        CallOptions noTimeout = new() { Timeout = Timeout.InfiniteTimeSpan };
        IJobOutputs there = node.Processes.Get<IJobOutputs>(ProcessRef.Named(IJobOutputs.Name, target), noTimeout);
        return new OutputPipe(target, there, static piece => ProgramOutput.WriteToNode(piece.Text, piece.IsError), log);
    }

    // The console's writer would send what a job prints back to this class. So the original writer is used.
    private static TextWriter Plain(TextWriter writer) =>
        ReferenceEquals(writer, Console.Out) ? RealConsole.Out
        : ReferenceEquals(writer, Console.Error) ? RealConsole.Error
        : writer;

    [LoggerMessage(
        EventId = 561,
        Level = LogLevel.Warning,
        Message = "A job's output writer threw an exception; {Count} characters were lost."
    )]
    private static partial void LogWriterThrew(ILogger log, Exception error, int count);
}

/// <summary>Where the output of a job is shown. Disposal closes it, if it has an owner.</summary>
/// <param name="Node">The member that shows it.</param>
/// <param name="Number">The number of the output there. 0 for the member's own.</param>
/// <param name="Owner">Set only if the output was opened for this job.</param>
internal readonly record struct OutputTarget(string Node, long Number, JobOutputs? Owner = null) : IDisposable
{
    public void Dispose() => Owner?.Close(Number);
}

/// <summary>The output of a job that was started on the member where it runs.</summary>
/// <param name="outputs">The member's outputs.</param>
/// <param name="node">The member.</param>
/// <param name="number">The number of the output.</param>
internal sealed class LocalOutput(JobOutputs outputs, string node, long number) : JobOutput(node, number)
{
    protected override void Take(bool isError, ReadOnlySpan<char> text) => outputs.Show(Number, isError, text);

    protected override Task WhenShownAsync() => Task.CompletedTask;
}

/// <summary>The output of a job that was started on another member.</summary>
/// <param name="pipe">Sends the text to that member.</param>
/// <param name="node">The member.</param>
/// <param name="number">The number of the output on that member.</param>
internal sealed class RemoteOutput(OutputPipe pipe, string node, long number) : JobOutput(node, number)
{
    private long end;

    public override bool IsNearlyFull => pipe.IsNearlyFull;

    public override void WaitForRoom() => pipe.WaitForRoom();

    protected override void Take(bool isError, ReadOnlySpan<char> text)
    {
        long position = pipe.Append(Number, isError, text);
        long before = Volatile.Read(ref end);
        while (position > before)
        {
            long seen = Interlocked.CompareExchange(ref end, position, before);
            if (seen == before)
                break;
            before = seen;
        }
    }

    protected override Task WhenShownAsync() => pipe.FlushAsync(Volatile.Read(ref end));
}

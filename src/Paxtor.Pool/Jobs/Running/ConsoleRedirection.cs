using System.Diagnostics.CodeAnalysis;
using System.Text;
using Paxtor.Pool.Output;

namespace Paxtor.Pool.Jobs;

/// <summary>
/// Replaces <see cref="Console.Out"/> and <see cref="Console.Error"/>. What a job prints there is sent to the member
/// where the job was started. All other output goes to a worker's output file, and on other nodes to the writers that
/// were there before. Installed once in a process, when it runs its first job.
/// </summary>
internal static class ConsoleRedirection
{
    private static readonly Lock Gate = new();

    public static void Install()
    {
        if (RealConsole.IsSaved)
            return;
        lock (Gate)
        {
            if (RealConsole.IsSaved)
                return;
            RealConsole.Save();
            Console.SetOut(new JobWriter(isError: false, RealConsole.Out));
            Console.SetError(new JobWriter(isError: true, RealConsole.Error));
        }
    }
}

/// <summary>Sends what a job prints to the output of the job. Other text is the node's own output.</summary>
/// <remarks><c>ShellProcess</c> recognizes this class by its full name in the stack of a crashed worker.</remarks>
/// <param name="isError">Whether it replaces <see cref="Console.Error"/>.</param>
/// <param name="real">The original writer.</param>
internal sealed class JobWriter(bool isError, TextWriter real) : TextWriter(real.FormatProvider)
{
    /// <summary>Whether the last text of a job did not end its line. The console's lock guards it.</summary>
    private bool isInLine;

    public override Encoding Encoding => real.Encoding;

    [AllowNull]
    public override string NewLine
    {
        get => real.NewLine;
        set => real.NewLine = value;
    }

    public override void Write(char value) => Write(new ReadOnlySpan<char>(in value));

    public override void Write(string? value) => Write(value.AsSpan());

    public override void Write(char[] buffer, int index, int count) => Write(buffer.AsSpan(index, count));

    public override void Write(ReadOnlySpan<char> buffer)
    {
        if (buffer.IsEmpty)
            return;
        if (OutputOfJob() is not { } output)
        {
            if (ProgramOutput.OfThisProcess is null)
                real.Write(buffer);
            else
                ProgramOutput.WriteToNode(new string(buffer));
        }
        else if (output.HasEnded && ProgramOutput.OfThisProcess is not null)
        {
            // A thread that a job has left behind. It may print for later jobs, as that of a console logger does, so
            // the caller gets a copy.
            ProgramOutput.WriteToNode(new string(buffer));
            if (!output.IsNearlyFull)
                output.Write(isError, buffer);
        }
        else
        {
            if (!isInLine && output.IsNearlyFull)
                WaitForRoom(output);
            // What a program has printed before comes first.
            ProgramOutput.OfThisProcess?.Send();
            output.Write(isError, buffer);
            isInLine = buffer[^1] != '\n';
        }
    }

    public override void WriteLine() => Write(real.NewLine);

    public override void WriteLine(string? value) => WriteLine(value.AsSpan());

    public override void WriteLine(ReadOnlySpan<char> buffer)
    {
        JobOutput? output = OutputOfJob();
        if (output is null && ProgramOutput.OfThisProcess is null)
        {
            real.WriteLine(buffer);
        }
        else if (output is null or { HasEnded: true })
        {
            // In one piece, because programs append to the output file as well.
            Write(string.Concat(buffer, real.NewLine));
        }
        else
        {
            Write(buffer);
            WriteLine();
        }
    }

    public override void Flush()
    {
        if (OutputOfJob() is null)
            real.Flush();
    }

    private static JobOutput? OutputOfJob() => JobContext.Current is { IsStartup: false } job ? job.Output : null;

    /// <summary>
    /// Waits without the lock that the console puts around this writer. Otherwise a job whose output is read slowly
    /// would block all other code that prints.
    /// </summary>
    private void WaitForRoom(JobOutput output)
    {
        TextWriter console = isError ? Console.Error : Console.Out;
        if (!Monitor.IsEntered(console))
            return;
        // Another job may take the room before this one has the lock again.
        while (output.IsNearlyFull)
        {
            Monitor.Exit(console);
            try
            {
                output.WaitForRoom();
            }
            finally
            {
                Monitor.Enter(console);
            }
        }
    }
}

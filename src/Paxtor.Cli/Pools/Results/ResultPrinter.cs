using System.Globalization;
using System.Runtime.Versioning;
using System.Text;
using Paxtor.Cli.Files;
using Paxtor.Cli.Printing;
using Paxtor.Foundation.Text;

namespace Paxtor.Cli.Pools;

/// <summary>Prints what commands print, and counts and logs their ends. Thread-safe.</summary>
/// <param name="log">The job log. Null for none.</param>
/// <param name="isOrdered">Whether the order is that of the inputs. Otherwise it is that of the ends.</param>
/// <param name="grouping">When output is printed, once its turn has come.</param>
[UnsupportedOSPlatform("windows")]
internal sealed class ResultPrinter(JobLog? log, bool isOrdered, Grouping grouping) : IDisposable
{
    private const int FailuresShown = 20;

    private readonly Dictionary<int, WaitingOutput.Entry?> waiting = [];
    private readonly Dictionary<int, CommandOutput> running = [];
    private readonly List<string> failures = [];
    private readonly Lock gate = new();
    private readonly WaitingOutput store = new();
    private int next;
    private int ended;
    private int failed;

    /// <summary>Is held while something is printed.</summary>
    public Lock Gate => gate;

    /// <summary>The number of commands that have ended, and of those that failed.</summary>
    public (int Ended, int Failed) Counts
    {
        get
        {
            lock (gate)
                return (ended, failed);
        }
    }

    /// <summary>Clears the line with the progress before something is printed.</summary>
    public Action? Printing { get; set; }

    /// <summary>Returns what takes the output of a command while it runs.</summary>
    public RunningCommand Open(ShellCommand command)
    {
        CommandOutput output = new(command);
        bool isLive = grouping != Grouping.Commands && command.Results is null;
        if (isLive)
        {
            lock (gate)
                running[command.Place] = output;
        }

        return new RunningCommand(output, isLive ? this : null);
    }

    /// <summary>Takes the end of a command.</summary>
    /// <returns>The new <see cref="Counts"/>.</returns>
    /// <exception cref="IOException">Its output cannot be written. It is then neither counted nor logged.</exception>
    public (int Ended, int Failed) Take(CommandOutput output, CommandEnd end)
    {
        ShellCommand command = output.Command;
        if (command.Results is not null && !ResultFiles.TryWrite(output, end.Slot))
            end = end with { Code = ExitCodes.Fatal };
        string? line = log is null ? null : JobLog.LineOf(command, end, output.Printed);
        lock (gate)
        {
            running.Remove(command.Place);
            if (!isOrdered || command.Place == next)
            {
                Print(output, keepsOpenLine: false);
                log?.Write(line!);
                next++;
            }
            else
            {
                waiting.Add(command.Place, Keep(output, line));
            }

            ended++;
            if (!end.IsGood)
                AddFailure(command, end);
            for (; waiting.Remove(next, out WaitingOutput.Entry? later); next++)
                Print(later);
            if (isOrdered && running.TryGetValue(next, out CommandOutput? first))
                Print(first, grouping == Grouping.Lines);
            return (ended, failed);
        }
    }

    /// <summary>Prints what still waits for commands that did not end.</summary>
    public void End()
    {
        lock (gate)
        {
            foreach (int place in waiting.Keys.Order())
                Print(waiting[place]);
            waiting.Clear();
        }
    }

    /// <summary>Lists the commands that failed.</summary>
    public void PrintFailures()
    {
        if (failed == 0)
            return;
        StringBuilder text = new();
        text.Append(CultureInfo.InvariantCulture, $"paxtor: {failed} of {ended} commands failed:\n");
        foreach (string failure in failures)
            text.Append("  ").Append(failure).Append('\n');
        if (failed > failures.Count)
            text.Append(
                CultureInfo.InvariantCulture,
                $"  and {failed - failures.Count} more{(log is null ? "" : $", see {VisibleText.Line(log.Path)}")}\n"
            );
        Descriptor.Errors.Write(Encoding.UTF8.GetBytes(text.ToString()));
    }

    public void Dispose() => store.Dispose();

    private void AddFailure(ShellCommand command, CommandEnd end)
    {
        failed++;
        if (failures.Count == FailuresShown)
            return;
        string how =
            end.TimedOut ? "timed out"
            : end.Code > 128 ? $"signal {end.Code - 128}"
            : $"exit code {end.Code}";
        string text = ShellCommand.InSlot(command.Text, end.Slot);
        text =
            VisibleText.Line(ByteText.ToText(text.Length > 200 ? text[..200] : text)) + (text.Length > 200 ? "…" : "");
        failures.Add($"{how}{(end.Host == CommandEnd.Here ? "" : $" on {end.Host}")}: {text}");
    }

    private WaitingOutput.Entry? Keep(CommandOutput output, string? line)
    {
        if (!output.IsEmpty)
            return store.Keep(output, line ?? "");
        // Nothing is left to print. So it is done, and a restart may skip it.
        log?.Write(line!);
        return null;
    }

    private void Print(CommandOutput output, bool keepsOpenLine)
    {
        if (output.IsEmpty)
            return;
        Printing?.Invoke();
        output.Flush(isError: false, Descriptor.Output.Write, keepsOpenLine);
        output.Flush(isError: true, Descriptor.Errors.Write, keepsOpenLine);
    }

    private void Print(WaitingOutput.Entry? later)
    {
        if (later is null)
            return;
        Printing?.Invoke();
        string line = store.Print(later);
        log?.Write(line);
    }

    private void PrintIfDue(CommandOutput output)
    {
        if (!isOrdered || output.Command.Place == next)
            Print(output, grouping == Grouping.Lines);
    }

    /// <summary>Takes the output of a command while it runs.</summary>
    /// <param name="output">Where it waits.</param>
    /// <param name="live">The results, if they print it before the command has ended.</param>
    internal sealed class RunningCommand(CommandOutput output, ResultPrinter? live) : ICommandOutput, IDisposable
    {
        private readonly Lock gate = live?.gate ?? new Lock();

        public CommandOutput Output => output;

        public void Begin(int slot)
        {
            lock (gate)
                output.Begin(slot);
        }

        public void Write(bool isError, ReadOnlySpan<byte> bytes)
        {
            lock (gate)
            {
                output.Write(isError, bytes);
                live?.PrintIfDue(output);
            }
        }

        public void Dispose()
        {
            lock (gate)
            {
                live?.running.Remove(output.Command.Place);
                output.Dispose();
            }
        }
    }
}

using System.Globalization;
using System.Runtime.Versioning;
using System.Text;
using Paxtor.Foundation.Text;

namespace Paxtor.Cli.Pools;

/// <summary>Prints what commands print, and counts and logs their ends. Thread-safe.</summary>
/// <param name="log">The job log. Null for none.</param>
/// <param name="isOrdered">Whether the order is that of the inputs. Otherwise it is that of the ends.</param>
/// <param name="grouping">When output is printed, once its turn has come.</param>
[UnsupportedOSPlatform("windows")]
internal sealed class MapResults(JobLog? log, bool isOrdered, Grouping grouping) : IDisposable
{
    private const int FailuresShown = 20;

    private readonly Dictionary<int, Waiting> waiting = [];
    private readonly Dictionary<int, CommandOutput> running = [];
    private readonly List<string> failures = [];
    private readonly Lock gate = new();
    private readonly Spool store = new(4 << 20);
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
        if (command.Results is not null)
            ResultFiles.Write(output, end.Slot);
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
            for (; waiting.Remove(next, out Waiting later); next++)
                Print(later);
            if (waiting.Count == 0)
                store.Clear();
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

    private Waiting Keep(CommandOutput output, string? line)
    {
        if (output.IsEmpty)
        {
            // Nothing is left to print. So it is done, and a restart may skip it.
            log?.Write(line!);
            return default;
        }

        long start = store.Length;
        output.Flush(isError: false, store.Append);
        long printed = store.Length - start;
        output.Flush(isError: true, store.Append);
        long errors = store.Length - start - printed;
        store.Append(ByteText.ToBytes(line ?? ""));
        return new Waiting(start, printed, errors, line?.Length ?? 0);
    }

    private void Print(CommandOutput output, bool keepsOpenLine)
    {
        if (output.IsEmpty)
            return;
        Printing?.Invoke();
        output.Flush(isError: false, Descriptor.Output.Write, keepsOpenLine);
        output.Flush(isError: true, Descriptor.Errors.Write, keepsOpenLine);
    }

    private void Print(Waiting later)
    {
        if (later == default)
            return;
        Printing?.Invoke();
        store.CopyTo(later.At, later.Printed, Descriptor.Output.Write);
        store.CopyTo(later.At + later.Printed, later.Errors, Descriptor.Errors.Write);
        byte[] line = new byte[later.LineBytes];
        store.Read(later.At + later.Printed + later.Errors, line);
        log?.Write(ByteText.Of(line));
    }

    /// <summary>Where the store has the output of a command that has ended, and then its line for the log.</summary>
    private readonly record struct Waiting(long At, long Printed, long Errors, int LineBytes);

    /// <summary>Takes the output of a command while it runs.</summary>
    /// <param name="output">Where it waits.</param>
    /// <param name="live">The results, if they print it before the command has ended.</param>
    internal sealed class RunningCommand(CommandOutput output, MapResults? live) : ICommandOutput, IDisposable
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

    private void PrintIfDue(CommandOutput output)
    {
        if (!isOrdered || output.Command.Place == next)
            Print(output, grouping == Grouping.Lines);
    }
}

using System.Runtime.Versioning;
using Paxtor.Cli.Printing;

namespace Paxtor.Cli.Pools;

/// <summary>Turns the inputs of a map into commands, without those that a job log has. Not thread-safe.</summary>
[UnsupportedOSPlatform("windows")]
internal sealed class CommandSource(MapPlan options)
{
    /// <summary>A log does not say how many slots its run had. At least so many are tried.</summary>
    private const int SlotsTried = 256;

    private int skipped;

    /// <summary>The number of commands to run. Null until all inputs were read.</summary>
    public int? Count => options.Inputs.Count - Skipped;

    /// <summary>The number of commands so far that the job log has.</summary>
    public int Skipped => Volatile.Read(ref skipped);

    /// <summary>Returns the commands, each with the reason why it must not run, if there is one.</summary>
    /// <param name="enough">Ends them early.</param>
    /// <exception cref="PaxtorConfigurationException">The rest of the inputs cannot be read.</exception>
    public IEnumerable<(ShellCommand Command, string? Refusal)> Take(CancellationToken enough)
    {
        int number = 0;
        foreach (CommandInput input in options.Inputs.Take(enough))
        {
            Filling filling = new(input.Values, ++number, options.Total);
            (string text, string? refusal) = Fill(options.Command, filling);
            if (IsCompleted(text, filling, input.Length))
            {
                Interlocked.Increment(ref skipped);
                continue;
            }

            ShellCommand command = new(number - skipped - 1, number, text)
            {
                TextForSh = options.CommandForSh is { } sh && Fill(sh, filling) is (var forSh, null) ? forSh : null,
                Tag = options.Results is null ? options.Tag?.Fill(filling) : null,
                Data = input.Data,
                Part = input.Part,
            };
            yield return refusal is null ? WithFiles(command, filling, input.Width) : (command, refusal);
        }
    }

    private static (string Text, string? Refusal) Fill(CommandTemplate command, Filling filling)
    {
        try
        {
            return (command.Fill(filling), null);
        }
        catch (CommandRefusedException e)
        {
            // It is only shown and logged. As a comment, it runs nothing where someone pastes it.
            return ("# " + command.FillAsGnuParallel(filling).Replace('\n', ' '), e.Message);
        }
    }

    private (ShellCommand Command, string? Refusal) WithFiles(ShellCommand command, Filling filling, int width)
    {
        try
        {
            command = options.Files?.AddTo(command, filling) ?? command;
            return (
                options.Results is { } results ? command with { Results = results.PathOf(filling, width) } : command,
                null
            );
        }
        catch (CommandRefusedException e)
        {
            return (command, e.Message);
        }
    }

    private bool IsCompleted(string text, Filling filling, long block)
    {
        if (options.Completed is not { HasMore: true } completed)
            return false;
        bool needsNumber = options.NamesByNumber || !options.Command.ShowsInput || filling.Values.Length == 0;
        IEnumerable<string> spellings = (completed.IsExact ? [text] : Spellings(text, filling)).SelectMany(s =>
            s.Contains(ShellWords.Slot, StringComparison.Ordinal)
                ? Enumerable.Range(1, Math.Max(options.Jobs, SlotsTried)).Select(slot => ShellCommand.InSlot(s, slot))
                : [s]
        );
        if (spellings.Any(Take))
            return true;
        if (completed.IsExact || !text.Contains('\n', StringComparison.Ordinal))
            return false;
        // Older releases log a line break as a blank, so only its number tells such an input from one with a blank.
        string[] blanked = [.. spellings.Select(static s => s.Replace('\n', ' ')).Where(s => completed.Has(s, 0))];
        if (blanked is [] || !filling.Values.Any(static v => v.Contains('\n', StringComparison.Ordinal)))
            return blanked.Any(Take);
        bool isDone = blanked.Any(s => completed.Has(s, filling.Number) && Take(s));
        Output.Warn(
            $"input {filling.Number} has a line break where the job log has a blank, as older releases write it. "
                + (isDone ? "Skipping it, since its number matches. To run it, remove that line." : "Running it.")
        );
        return isDone;

        bool Take(string s) => completed.Take(s, filling.Number, needsNumber, block, line => options.Log?.Write(line));
    }

    /// <summary>Returns a command as each program writes it to a log.</summary>
    private IEnumerable<string> Spellings(string text, Filling filling)
    {
        yield return text;
        if (options.Command.Template.Text.Length == 0)
            yield break;
        string gnu = options.Command.FillAsGnuParallel(filling);
        if (gnu != text)
            yield return gnu;
        if (options.Command.FillAsOldLogs(filling) is var old && old != text && old != gnu)
            yield return old;
    }
}

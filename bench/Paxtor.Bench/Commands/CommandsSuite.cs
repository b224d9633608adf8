using System.Diagnostics;
using System.Globalization;
using Paxtor.Bench.Peers;
using Paxtor.Bench.Reporting;

namespace Paxtor.Bench.Commands;

/// <summary>
/// Measures <c>paxtor pool map</c> with 2,000 short commands. With <c>--peers</c>, also GNU parallel and xargs. All
/// take turns, because other work on the machine changes its speed.
/// </summary>
internal sealed class CommandsSuite : ISuite
{
    private const int Count = 2_000;

    /// <summary>A path, so that every system starts the program instead of running a shell's built-in.</summary>
    private const string Command = "/bin/echo";

    /// <summary>
    /// Runs a program with its input from a file, and then prints the processor time of all its processes.
    /// </summary>
    private const string Script = "i=$1; shift; \"$@\" <\"$i\"; times";

    public string Name => "commands";

    public async Task RunAsync(BenchOptions options, Report report)
    {
        string paxtor = Path.Combine(AppContext.BaseDirectory, "Paxtor.Cli");
        string jobs = Environment.ProcessorCount.ToString(CultureInfo.InvariantCulture);
        List<(string System, string[] Program)> programs =
        [
            ("paxtor", [paxtor, "pool", "map", "-j", jobs, Command, "{}"]),
        ];
        if (options.Peers)
        {
            if (PeerPrograms.OrSay(PeerPrograms.Parallel, PeerPrograms.NoParallel) is { } parallel)
                programs.Add(("GNU parallel", [parallel, "--will-cite", "-k", "-j", jobs, Command, "{}"]));
            programs.Add(("xargs", ["xargs", "-P", jobs, "-n", "1", Command]));
        }

        string input = Path.GetTempFileName();
        await File.WriteAllLinesAsync(
            input,
            Enumerable.Range(1, Count).Select(static n => n.ToString(CultureInfo.InvariantCulture))
        );
        List<CommandsRow> runs = [];
        for (int round = 0; round < options.Rounds; round++)
        {
            foreach ((string system, string[] program) in programs)
            {
                CommandsRow run = await MeasureAsync(system, [input, .. program]);
                Console.Error.WriteLine(run);
                runs.Add(run);
            }
        }

        File.Delete(input);
        report.AddWithoutDisk(
            Name,
            $"{Count} commands, the best of {options.Rounds} runs",
            [.. runs.GroupBy(static r => r.System).Select(static r => r.MinBy(static one => one.Seconds)!)],
            CommandsRow.Columns
        );
    }

    private static async Task<CommandsRow> MeasureAsync(string system, string[] arguments)
    {
        ProcessStartInfo start = new("sh", ["-c", Script, "sh", .. arguments]) { RedirectStandardOutput = true };
        long began = TimeProvider.System.GetTimestamp();
        using Process process = Process.Start(start)!;
        List<string> lines = [await process.StandardOutput.ReadLineAsync() ?? ""];
        double first = TimeProvider.System.GetElapsedTime(began).TotalMilliseconds;
        while (await process.StandardOutput.ReadLineAsync() is { } line)
            lines.Add(line);
        double seconds = TimeProvider.System.GetElapsedTime(began).TotalSeconds;
        await process.WaitForExitAsync();
        // The last two lines are the times of the shell and of its children.
        if (lines.Count != Count + 2)
            throw new InvalidOperationException($"{system} printed {lines.Count - 2} lines instead of {Count}.");
        double processor = lines[^1].Split(' ').Sum(SecondsOf);
        return new CommandsRow(system, Command, seconds, first, processor * 1_000_000 / Count);
    }

    /// <summary>Reads a time such as 1m2.345s.</summary>
    private static double SecondsOf(string time)
    {
        string[] parts = time.TrimEnd('s').Split('m');
        return (double.Parse(parts[0], CultureInfo.InvariantCulture) * 60)
            + double.Parse(parts[1], CultureInfo.InvariantCulture);
    }
}

/// <summary>One run of all commands.</summary>
/// <param name="System">The program that runs them.</param>
/// <param name="Command">The command.</param>
/// <param name="Seconds">The time of the run, with the program's own start.</param>
/// <param name="FirstMs">The time until the first output.</param>
/// <param name="ProcessorUs">The processor time for each command, in microseconds.</param>
internal sealed record CommandsRow(string System, string Command, double Seconds, double FirstMs, double ProcessorUs)
{
    public static readonly Column<CommandsRow>[] Columns =
    [
        new("system", static r => r.System),
        new("command", static r => r.Command),
        new("seconds", static r => r.Seconds, "0.00"),
        new("a second", static r => (2_000 / r.Seconds)),
        new("first output ms", static r => r.FirstMs, "0"),
        new("processor µs each", static r => r.ProcessorUs),
    ];
}

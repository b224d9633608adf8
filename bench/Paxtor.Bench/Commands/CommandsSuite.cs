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

    /// <summary>
    /// Runs a program with its input from a file, and then prints the processor time of all its processes.
    /// </summary>
    private const string Script = "i=$1; shift; \"$@\" <\"$i\"; times";

    public string Name => "commands";

    public async Task RunAsync(BenchOptions options, Report report)
    {
        string paxtor = Path.Combine(AppContext.BaseDirectory, "Paxtor.Cli");
        string jobs = Environment.ProcessorCount.ToString(CultureInfo.InvariantCulture);
        List<(string System, string Command, string[] Program)> programs = [];
        foreach (string command in (string[])["echo", "/bin/echo"])
        {
            programs.Add(("paxtor", command, [paxtor, "pool", "map", "-j", jobs, command, "{}"]));
            if (!options.Peers)
                continue;
            // It runs a shell for each command, and starts a program only if the shell has no such word built in.
            if (PeerPrograms.OrSay(PeerPrograms.Parallel, PeerPrograms.NoParallel) is { } parallel)
                programs.Add(("GNU parallel", command, [parallel, "--will-cite", "-k", "-j", jobs, command, "{}"]));
            programs.Add(("xargs", command, ["xargs", "-P", jobs, "-n", "1", command]));
        }

        string input = Path.GetTempFileName();
        await File.WriteAllLinesAsync(
            input,
            Enumerable.Range(1, Count).Select(static n => n.ToString(CultureInfo.InvariantCulture))
        );
        Dictionary<(string, string), List<CommandsRow>> runs = [];
        for (int round = 0; round < options.Rounds; round++)
        {
            foreach ((string system, string command, string[] program) in programs)
            {
                CommandsRow run = await MeasureAsync(system, command, [input, .. program]);
                Console.Error.WriteLine(run);
                if (!runs.TryGetValue((system, command), out List<CommandsRow>? known))
                    runs.Add((system, command), known = []);
                known.Add(run);
            }
        }

        File.Delete(input);
        report.AddWithoutDisk(
            Name,
            $"{Count} commands, the best of {options.Rounds} runs",
            [.. runs.Values.Select(static r => r.MinBy(static one => one.Seconds)!)],
            CommandsRow.Columns
        );
    }

    private static async Task<CommandsRow> MeasureAsync(string system, string command, string[] arguments)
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
        return new CommandsRow(system, command, seconds, first, processor * 1_000_000 / Count);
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
        new("seconds", static r => r.Seconds.ToString("0.00", CultureInfo.InvariantCulture)),
        new("a second", static r => (2_000 / r.Seconds).ToString("#,##0", CultureInfo.InvariantCulture)),
        new("first output ms", static r => r.FirstMs.ToString("0", CultureInfo.InvariantCulture)),
        new("processor µs each", static r => r.ProcessorUs.ToString("#,##0", CultureInfo.InvariantCulture)),
    ];
}

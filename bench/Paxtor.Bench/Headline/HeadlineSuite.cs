using Paxtor.Bench.Peers;
using Paxtor.Bench.Reporting;

namespace Paxtor.Bench.Headline;

/// <summary>
/// Measures the main figures against all peers, in alternating rounds, and prints them as a Markdown table.
/// <c>--seconds</c> is the time of one system in one row, over all rounds. <c>--parts</c> selects rows, and
/// <c>--systems</c> selects peers. If a peer is missing, the other rows are still measured, and the exit code is 69.
/// </summary>
internal sealed class HeadlineSuite : ISuite
{
    private const int UsualRounds = 5;
    private static readonly TimeSpan UsualDuration = TimeSpan.FromSeconds(6);

    private static readonly string[] Options =
    [
        "--json",
        "--memory",
        "--parts",
        "--peers",
        "--processes",
        "--rounds",
        "--seconds",
        "--systems",
        "--tls",
        "--warm",
    ];

    public string Name => "headline";

    public IReadOnlyList<string> Parts => [.. LockRows.Parts, MakespanRows.Part, .. CallRows.Parts, FirstCallRows.Part];

    public IReadOnlyList<string> SystemNames => ["paxtor", .. Peer.All.Select(static p => p.Word)];

    public void Check(BenchOptions options) => options.AllowOnly(Name, Options);

    public async Task RunAsync(BenchOptions options, Report report)
    {
        Environment.SetEnvironmentVariable(Target.SecretVariable, options.Secret);
        HeadlineRun run = new(
            options with
            {
                Rounds = options.Given.Contains("--rounds") ? options.Rounds : UsualRounds,
                Duration = options.Given.Contains("--seconds") ? options.Duration : UsualDuration,
            }
        );
        await run.FindPeersAsync();
        await LockRows.MeasureAsync(run);
        await MakespanRows.MeasureAsync(run);
        await CallRows.MeasureAsync(run);
        // Last, since it leaves hundreds of thousands of actors on this process's heap.
        await FirstCallRows.MeasureAsync(run);
        report.AddText(
            Name,
            "Headline",
            run.Rows,
            $"""

            {HeadlineRow.Table(run.Rows)}

            Values are medians of alternating rounds. The ratio is the median of the rounds' ratios, Paxtor's value over
            the other one, and the range is their lowest and highest. For ops/s, higher is better; otherwise lower.
            """
        );
        foreach (string line in run.Missing)
        {
            Console.WriteLine($"Not measured: {line}");
            Environment.ExitCode = PeerMissingException.ExitCode;
        }
    }
}

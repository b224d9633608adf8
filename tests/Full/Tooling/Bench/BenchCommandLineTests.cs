using Paxtor.Bench;
using Paxtor.Bench.Reporting;

namespace Repository;

/// <summary>A wrong command line of the benchmarks is refused, instead of measuring something else.</summary>
public sealed class BenchCommandLineTests
{
    private static readonly ISuite[] Suites =
    [
        new Suite("locks", [], []),
        new Suite("actors", ["calls-1", "calls-16", "idle"], ["paxtor", "erlang"]),
        new Suite("pool", ["start"], []),
    ];

    [Theory]
    [InlineData("lokcs", "Unknown suite 'lokcs'. Choose from: locks, actors, pool.")]
    [InlineData("--secnds 1", "Unknown option '--secnds'. Choose from: --allocations, ")]
    [InlineData("actors --parts idle,cals", "Unknown part 'cals'. Choose from: calls-1, calls-16, idle.")]
    [InlineData("actors --parts idle,", "Unknown part ''.")]
    [InlineData("actors pool --parts idle", "--parts selects nothing of the suite pool. Its parts are: start.")]
    [InlineData("--parts idle", "--parts does not apply to locks.")]
    [InlineData("actors --systems redis", "Unknown system 'redis'. Choose from: paxtor, erlang.")]
    [InlineData("pool --systems paxtor", "--systems does not apply to pool.")]
    [InlineData("--rounds", "--rounds needs a value.")]
    [InlineData("--json --peers", "--json needs a value.")]
    [InlineData("--rounds 0", "--rounds takes a whole number from 1 to 2147483647, not '0'.")]
    [InlineData("--keys 9999999999", "--keys takes a whole number")]
    [InlineData("--callers 1,-4", "--callers takes whole numbers from 1")]
    [InlineData("--seconds 0", "--seconds takes seconds from 0.01 to 604800, not '0'.")]
    [InlineData("--seconds NaN", "--seconds takes seconds")]
    [InlineData("--seconds 1,5", "--seconds takes seconds")]
    [InlineData("--warm -1", "--warm takes seconds from 0 to")]
    [InlineData("--json no/such/folder.json", "--json takes a file in a folder that exists")]
    public void WrongArguments_AreRefused_WithWhatIsValid(string line, string message) =>
        Assert.StartsWith(message, Assert.Throws<UsageException>(() => Parse(line)).Message, StringComparison.Ordinal);

    [Theory]
    [InlineData("calls", "calls-1 calls-16")]
    [InlineData("calls-1", "calls-1")]
    [InlineData("i,calls-16", "calls-16 idle")]
    public void Parts_AreChosenByName_OrElseByPrefix(string words, string parts) =>
        Assert.Equal(parts.Split(' '), Suites[1].Parts.Where(Parse($"actors --parts {words}").Options.IsChosen));

    [Fact]
    public void Options_AreRead_ForTheFirstSuite()
    {
        (BenchOptions options, ISuite[] suites) = Parse("--seconds 0.5 --peers --warm 0 --callers 1,64");
        Assert.Equal("locks", Assert.Single(suites).Name);
        Assert.Equal((0.5, true, TimeSpan.Zero), (options.Duration.TotalSeconds, options.Peers, options.Warm));
        Assert.Equal([1, 64], options.Callers!);
        Assert.Equal(["--seconds", "--peers", "--warm", "--callers"], options.Given);
    }

    private static (BenchOptions Options, ISuite[] Suites) Parse(string line) =>
        CommandLine.Parse(line.Split(' '), Suites);

    private sealed record Suite(string Name, IReadOnlyList<string> Parts, IReadOnlyList<string> SystemNames) : ISuite
    {
        public Task RunAsync(BenchOptions options, Report report) =>
            throw new InvalidOperationException("Reading the command line must start nothing.");
    }
}

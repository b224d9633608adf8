using System.Globalization;
using System.Reflection;
using System.Text.RegularExpressions;
using Paxtor;

namespace Docs;

/// <summary>
/// The reference pages list what the code has. Settings and commands come from the records of ../Surface,
/// which that project holds equal to the running code. Metrics and limits are checked beside their code, by
/// <c>TelemetryTests</c>, <c>PoolMetricsTests</c> and <c>LimitsPageTests</c>.
/// </summary>
public sealed partial class ReferenceTests
{
    /// <summary>Variables by which Paxtor's processes talk to each other.</summary>
    private static readonly string[] InternalVariables = ["PAXTOR_STARTED_BY", "PAXTOR_WORKER", "PAXTOR_WORKER_OUTPUT"];

    private static readonly string[] Recorded = Tree.Read("tests/Default/Guards/Surface/surface.txt").Split('\n');

    [Fact]
    public void Settings_AreAllListed_WithTheirDefaults()
    {
        Dictionary<string, string> listed = Rows("docs/reference/settings.md", "setting")
            .SelectMany(static row => Quoted(row[0]).Select(name => (name, row[1])))
            .ToDictionary();
        Dictionary<string, string> actual = Surface(@"^setting Paxtor:(\S+) default '(.*)'$")
            .ToDictionary(static m => m.Groups[1].Value, static m => m.Groups[2].Value);
        Assert.Equal(actual.Keys.Order(), listed.Keys.Order());
        // Those four are on the page of limits, and checked there.
        Assert.All(listed.Where(static s => s.Value != "see [limits](limits.md)"), setting =>
            Assert.Equal(actual[setting.Key], AsRecorded(setting.Value), ignoreCase: true)
        );
    }

    [Fact]
    public void OptionsThatOnlyCodeCanSet_AreAllListed()
    {
        string[] all =
        [
            .. Properties(typeof(PaxtorOptions)).Except(["Locks", "Processes"]),
            .. Properties(typeof(LockServiceOptions)).Select(static p => $"Locks:{p}"),
            .. Properties(typeof(ProcessOptions)).Select(static p => $"Processes:{p}"),
        ];
        Assert.Equal(
            all.Except(Surface(@"^setting Paxtor:(\S+)").Select(static m => m.Groups[1].Value)).Order(),
            Names("docs/reference/settings.md", "property").Select(static n => n.Replace('.', ':')).Order()
        );
    }

    [Fact]
    public void Commands_AreAllListed()
    {
        // The root and these only group other commands.
        string[] groups =
        [
            "paxtor",
            "paxtor migrate",
            "paxtor pool",
            "paxtor postgres",
            "paxtor secret",
            "paxtor tokens",
        ];
        Assert.Equal(
            Commands().Except(groups).Order(),
            Names("docs/reference/commands.md", "command").Select(CommandOf).Distinct().Order()
        );
    }

    [Fact]
    public void CommandLinesOnAnyPage_UseCommandsAndOptionsThatExist()
    {
        HashSet<string> options = [.. Surface(@"^option (.*? --\S+)").Select(static m => m.Groups[1].Value)];
        string[] lines =
        [
            .. Page.All.SelectMany(static p => CommandLine().Matches(p.Text)).Select(static m => m.Value.Trim()),
        ];
        Assert.True(lines.Length > 100);
        Assert.Empty(
            from line in lines
            let command = CommandOf(line)
            let wrong = line.Split(' ')
                .TakeWhile(static w => w != "--")
                .Where(w => w.StartsWith("--", StringComparison.Ordinal) && w != "--help")
                .Any(w => !options.Contains($"{command} {w}"))
            where wrong || (command == "paxtor" && line is not ("paxtor" or "paxtor --help"))
            select line
        );
    }

    [Fact]
    public void Variables_AreAllListed() =>
        Assert.Equal(
            Surface(@"^variable (\S+)").Select(static m => m.Groups[1].Value).Except(InternalVariables).Order(),
            Names("docs/reference/commands.md", "variables").Order()
        );

    [Fact]
    public void ExitCodes_AreAllListed() =>
        Assert.Equal(
            Surface(@"^exit-code \w+ (\d+)").Select(static m => m.Groups[1].Value).Order(),
            Rows("docs/reference/commands.md", "code")
                .SelectMany(static r => r[0].Replace(" + n", "").Split(", "))
                .Order()
        );

    [Fact]
    public void Exceptions_AreAllListed_AndSayWhetherToRetry()
    {
        string[] thrown =
        [
            .. from package in (string[])["", ".AspNetCore", ".EntityFrameworkCore", ".Etcd", ".Pool", ".PostgreSql"]
            from type in Assembly.Load("Paxtor" + package).GetExportedTypes()
            where type.IsAssignableTo(typeof(Exception)) && !type.IsAbstract
            select type.Name,
            nameof(TimeoutException),
            nameof(OperationCanceledException),
        ];
        Assert.Equal(thrown.Order(), Names("docs/reference/exceptions.md", "exception").Distinct().Order());
        Assert.All(Rows("docs/reference/exceptions.md", "exception"), static row =>
            Assert.Matches("^(yes|no|if idempotent|depends on|acquire the lock again)", row[2])
        );
    }

    private static IEnumerable<Match> Surface(string pattern) =>
        Recorded.Select(line => Regex.Match(line, pattern)).Where(static m => m.Success);

    private static IEnumerable<string> Commands() => Surface("^command (.*)").Select(static m => m.Groups[1].Value);

    private static string CommandOf(string line) =>
        Commands().Where(c => $"{line} ".StartsWith($"{c} ", StringComparison.Ordinal)).MaxBy(static c => c.Length)!;

    private static IEnumerable<string> Properties(Type type) =>
        type.GetProperties(BindingFlags.Public | BindingFlags.Instance).Select(static p => p.Name);

    /// <summary>The cells of the rows of all tables whose first column has this heading.</summary>
    private static IEnumerable<string[]> Rows(string path, string heading) =>
        from table in Tree.Read(path).Split("\n\n")
        where table.StartsWith($"| {heading} |", StringComparison.Ordinal)
        from row in table.TrimEnd().Split('\n').Skip(2)
        select row.Split('|', StringSplitOptions.TrimEntries)[1..^1];

    private static IEnumerable<string> Names(string path, string heading) =>
        Rows(path, heading).SelectMany(static row => Quoted(row[0]));

    private static IEnumerable<string> Quoted(string cell) => cell.Split('`').Where(static (_, i) => i % 2 == 1);

    private static string AsRecorded(string cell) =>
        cell.Split(' ') switch
        {
            [var n, "s"] => TimeSpan.FromSeconds(double.Parse(n, CultureInfo.InvariantCulture)).ToString(),
            [var n, "ms"] => TimeSpan.FromMilliseconds(double.Parse(n, CultureInfo.InvariantCulture)).ToString(),
            _ => cell.Trim('`').Replace(",", ""),
        };

    /// <summary>From <c>paxtor</c> at the start of a code span, a line or a pipe, to the end of that command.</summary>
    [GeneratedRegex(@"(?<=[\s(]`|^|\| |-- )paxtor(?: [^`#<>|\n]*|(?=`))", RegexOptions.Multiline)]
    private static partial Regex CommandLine();
}

using System.Globalization;

namespace Paxtor.Bench;

/// <summary>Reads and checks the command line, before anything starts.</summary>
internal static class CommandLine
{
    private const int MostSeconds = 7 * 24 * 3_600;
    private const double LeastSeconds = 0.01;

    private static readonly Dictionary<string, Func<BenchOptions, BenchOptions>> Flags = new(StringComparer.Ordinal)
    {
        ["--allocations"] = static o => o with { Allocations = true },
        ["--cloud"] = static o => o with { Cloud = true },
        ["--memory"] = static o => o with { Memory = true },
        ["--peers"] = static o => o with { Peers = true },
        ["--tls"] = static o => o with { Secret = Transport.ClusterSecret.New().Reveal() },
    };

    private static readonly Dictionary<string, Func<BenchOptions, Value, BenchOptions>> Valued = new(
        StringComparer.Ordinal
    )
    {
        ["--backlog"] = static (o, v) => o with { Backlog = v.Number() },
        ["--callers"] = static (o, v) => o with { Callers = v.Numbers() },
        ["--heap"] = static (o, v) => o with { Heap = v.Number() },
        ["--held"] = static (o, v) => o with { Held = v.Numbers() },
        ["--hold"] = static (o, v) => o with { Hold = v.Seconds(LeastSeconds) },
        ["--idle"] = static (o, v) => o with { Idle = v.Number() },
        ["--json"] = static (o, v) => o with { JsonFile = v.NewFile() },
        ["--keys"] = static (o, v) => o with { Keys = v.Number() },
        ["--kills"] = static (o, v) => o with { Kills = v.Number() },
        ["--names"] = static (o, v) => o with { Names = v.Number() },
        ["--nodes"] = static (o, v) => o with { Nodes = v.Numbers() },
        ["--orleans-sql"] = static (o, v) => o with { OrleansSql = v.Text },
        ["--owners"] = static (o, v) => o with { Owners = v.Number() },
        ["--pairs"] = static (o, v) => o with { Pairs = v.Number() },
        ["--parts"] = static (o, v) => o with { Parts = v.Words() },
        ["--pauses"] = static (o, v) => o with { Pauses = v.Number() },
        ["--permanent"] = static (o, v) => o with { Permanent = v.Number() },
        ["--processes"] = static (o, v) => o with { Processes = v.Number() },
        ["--rate"] = static (o, v) => o with { Rate = v.Number() },
        ["--reminders"] = static (o, v) => o with { Reminders = v.Number() },
        ["--rounds"] = static (o, v) => o with { Rounds = v.Number() },
        ["--seconds"] = static (o, v) => o with { Duration = v.Seconds(LeastSeconds) },
        ["--sizes"] = static (o, v) => o with { Sizes = v.Numbers(least: 0) },
        ["--systems"] = static (o, v) => o with { Systems = v.Words() },
        ["--warm"] = static (o, v) => o with { Warm = v.Seconds(least: 0) },
    };

    /// <summary>Returns the options, in which parts have their full names, and the suites to run.</summary>
    /// <param name="args">The command line.</param>
    /// <param name="suites">All suites. The first one runs if the command line names none.</param>
    /// <exception cref="UsageException">The command line is wrong.</exception>
    public static (BenchOptions Options, ISuite[] Suites) Parse(string[] args, ISuite[] suites)
    {
        BenchOptions options = new();
        List<string> names = [],
            given = [];
        for (int i = 0; i < args.Length; i++)
        {
            string word = args[i];
            (word.StartsWith('-') ? given : names).Add(word);
            if (Flags.TryGetValue(word, out var set))
                options = set(options);
            else if (Valued.TryGetValue(word, out var read))
                options =
                    ++i < args.Length && !args[i].StartsWith("--", StringComparison.Ordinal)
                        ? read(options, new Value(word, args[i]))
                        : throw new UsageException($"{word} needs a value.");
            else if (word.StartsWith('-'))
                throw Unknown("option", word, Flags.Keys.Concat(Valued.Keys).Order(StringComparer.Ordinal));
            else if (suites.All(s => s.Name != word))
                throw Unknown("suite", word, suites.Select(static s => s.Name));
        }

        ISuite[] chosen = names.Count == 0 ? [suites[0]] : [.. suites.Where(s => names.Contains(s.Name))];
        options = options with { Given = given, Parts = options.Parts is { } parts ? FullNames(parts, chosen) : null };
        if (options.Systems is { } systems)
            CheckSystems(systems, chosen);
        foreach (ISuite suite in chosen)
            suite.Check(options);
        return (options, chosen);
    }

    private static string[] FullNames(string[] words, ISuite[] chosen)
    {
        ISuite[] divided = Having("--parts", chosen, static s => s.Parts);
        if (words.FirstOrDefault(w => !divided.Any(s => PartsOf(s, w).Any())) is { } unknown)
            throw Unknown("part", unknown, divided.SelectMany(static s => s.Parts).Distinct(StringComparer.Ordinal));
        if (divided.FirstOrDefault(s => !words.Any(w => PartsOf(s, w).Any())) is { } idle)
            throw new UsageException(
                $"--parts selects nothing of the suite {idle.Name}. Its parts are: {string.Join(", ", idle.Parts)}."
            );
        return [.. divided.SelectMany(s => words.SelectMany(w => PartsOf(s, w))).Distinct(StringComparer.Ordinal)];
    }

    /// <summary>A full name is no prefix, or <c>calls-1</c> could not run without <c>calls-16</c>.</summary>
    private static IEnumerable<string> PartsOf(ISuite suite, string word) =>
        suite.Parts.Contains(word, StringComparer.Ordinal)
            ? [word]
            : suite.Parts.Where(p => word.Length > 0 && p.StartsWith(word, StringComparison.Ordinal));

    private static void CheckSystems(string[] words, ISuite[] chosen)
    {
        foreach (ISuite suite in Having("--systems", chosen, static s => s.SystemNames))
        {
            if (words.Except(suite.SystemNames, StringComparer.Ordinal).FirstOrDefault() is { } unknown)
                throw Unknown("system", unknown, suite.SystemNames);
        }
    }

    private static ISuite[] Having(string option, ISuite[] chosen, Func<ISuite, IReadOnlyList<string>> choices) =>
        chosen.Where(s => choices(s).Count > 0).ToArray() is { Length: > 0 } some
            ? some
            : throw new UsageException(
                $"{option} does not apply to {string.Join(", ", chosen.Select(static s => s.Name))}. Leave it out."
            );

    private static UsageException Unknown(string kind, string word, IEnumerable<string> valid) =>
        new($"Unknown {kind} '{word}'. Choose from: {string.Join(", ", valid)}.");

    /// <summary>The text that follows an option.</summary>
    private sealed record Value(string Option, string Text)
    {
        public string[] Words() => Text.Split(',');

        public int Number() => Parse(Text, least: 1) ?? throw Wrong($"a whole number from 1 to {int.MaxValue}");

        public int[] Numbers(int least = 1) =>
            [
                .. Words()
                    .Select(w =>
                        Parse(w, least)
                        ?? throw Wrong($"whole numbers from {least} to {int.MaxValue}, separated by commas")
                    ),
            ];

        public TimeSpan Seconds(double least) =>
            double.TryParse(Text, NumberStyles.Float, CultureInfo.InvariantCulture, out double seconds)
            && seconds >= least
            && seconds <= MostSeconds
                ? TimeSpan.FromSeconds(seconds)
                : throw Wrong(string.Create(CultureInfo.InvariantCulture, $"seconds from {least} to {MostSeconds}"));

        /// <summary>The file is written after all measurements, which a wrong path would lose.</summary>
        public string NewFile() =>
            Text.Length > 0
            && !Directory.Exists(Text)
            && Directory.Exists(Path.GetDirectoryName(Path.GetFullPath(Text)))
                ? Text
                : throw Wrong("a file in a folder that exists");

        private static int? Parse(string text, int least) =>
            int.TryParse(text, CultureInfo.InvariantCulture, out int number) && number >= least ? number : null;

        private UsageException Wrong(string valid) => new($"{Option} takes {valid}, not '{Text}'.");
    }
}

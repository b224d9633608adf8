using Release;

// run.sh starts this in the root of the repository, with an unpacked release and its own arguments.
string tree = args[0];
(string wanted, string[] options) = args is [_, "-program", var name, .. var rest] ? (name, rest) : ("", args[1..]);
string[] programs =
[
    .. Directory
        .GetFiles(tree, "*.Tests.dll", SearchOption.AllDirectories)
        .Where(p => p.EndsWith($"{wanted}.Tests.dll", StringComparison.OrdinalIgnoreCase))
        .Order(),
];
Exemption[] exemptions = Exemption.Read();
Report report = new(exemptions);
if (programs.Length == 0)
    report.Error($"The release has no test program '{wanted}'. tests/Release/build.sh lists them.");

List<TestRun> runs = [];
foreach (string program in programs)
{
    using Internals internals = new(program);
    string[] tests = internals.Remove(report, exemptions);
    // By exclusion, since xUnit would add a -method to those in the options.
    IEnumerable<string> exclusions = tests
        .Where(test => exemptions.Any(e => e.Covers(Treatment.Skip, test)))
        .SelectMany(static test => new[] { "-method-", test });
    runs.Add(new TestRun(program, [.. exclusions, .. options]));
}

Product.ReplaceIn(tree);
string results = Environment.GetEnvironmentVariable("PAXTOR_RESULTS") is { Length: > 0 } folder ? folder : tree;
await Parallel.ForEachAsync(runs, (run, _) => RunAsync(run));

if (args.Length == 1)
{
    foreach (Exemption unused in exemptions.Where(static e => !e.WasUsed))
        report.Error($"No test needs '{unused}'. Remove it from {Exemption.List}.");
}

return report.Finish();

async ValueTask RunAsync(TestRun run)
{
    if (await run.RunAsync(results, report) == 0 && options.Length == 0)
        report.Error($"{run.Title} passed no test.");
}

using System.Globalization;

namespace Paxtor.Cli.Demo;

/// <summary>
/// Prints what happens, as it happens. Unless it is verbose, a successful demo fits in 45 lines of 100 columns, however
/// many grants the machine manages.
/// </summary>
internal sealed class Narrator(TextWriter output, bool color, bool verbose)
{
    private readonly long begun = MachineClock.Micros;
    private int grantsToShow;

    public bool IsVerbose => verbose;

    /// <summary>The number of checks so far, printed or not.</summary>
    public int Checks { get; private set; }

    public void Headline(string text) => output.WriteLine(Paint("1", text));

    public void Say(long at, string text) => output.WriteLine($"{Clock(at)}  {text}");

    public void Blow(long at, string text) => output.WriteLine($"{Clock(at)}  {Paint("31;1", "✗ " + text)}");

    public void Good(string text) => output.WriteLine(Paint("32", text));

    public void Bad(string text) => output.WriteLine(Paint("31;1", text));

    public void Plain(string text) => output.WriteLine(text);

    public void Detail(string text)
    {
        if (verbose)
            Plain(text);
    }

    public void Report(DemoChecks checks)
    {
        Checks += checks.Lines.Count();
        foreach (string line in verbose || !checks.Holds ? checks.Lines : checks.MainLines)
            Plain(line);
    }

    public void ShowNextGrants(int count) => grantsToShow = count;

    public void HandOver(Tenure tenure, Tenure? before)
    {
        if (!verbose && grantsToShow-- <= 0)
            return;
        string from = before switch
        {
            null => "first owner",
            { WasKilled: true } =>
                $"{DemoChecks.Millis((tenure.BegunAt - before.EndedAt!.Value) / 1000.0)} after {before.Worker} was killed",
            { EndedAt: { } end } =>
                $"{DemoChecks.Millis((tenure.BegunAt - end) / 1000.0)} after {before.Worker} released it",
            _ => $"while {before.Worker} still held it",
        };
        // Only the last digits differ, and the whole token would make the line too long.
        string token = (tenure.Token % 100_000).ToString("D5", CultureInfo.InvariantCulture);
        string count = tenure.CountRead.ToString(CultureInfo.InvariantCulture);
        output.WriteLine(
            $"{Clock(tenure.BegunAt)}  {Paint("36", tenure.Worker)} owns the lock, token …{token}, reads {count, 3}   "
                + Paint("90", from)
        );
    }

    private string Clock(long at) =>
        Paint("90", ((at - begun) / 1_000_000.0).ToString("0.000", CultureInfo.InvariantCulture).PadLeft(8) + " s");

    private string Paint(string code, string text) => color ? $"\x1b[{code}m{text}\x1b[0m" : text;
}

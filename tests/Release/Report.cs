using System.Xml.Linq;

namespace Release;

/// <summary>Counts the results, and prints them in the form that test.sh reads.</summary>
internal sealed class Report(Exemption[] exemptions)
{
    private readonly Lock gate = new();
    private readonly List<string> errors = [];
    private readonly List<string> failed = [];
    private int total;
    private int skipped;

    public void Error(string message)
    {
        lock (gate)
            errors.Add(message);
    }

    /// <param name="test">An element of xUnit's XML format.</param>
    public void Add(XElement test)
    {
        string name = test.Attribute("name")!.Value.Replace("\\\"", "\"");
        string result = test.Attribute("result")!.Value;
        lock (gate)
        {
            total++;
            if (result == "Fail" && !exemptions.Any(e => e.Covers(Treatment.Fails, name)))
            {
                failed.Add(name);
                Console.WriteLine(
                    $"{name}\n{string.Join('\n', test.Elements("failure").Elements().Select(static e => e.Value))}\n"
                );
            }
            else if (result != "Pass")
                skipped++;
        }
    }

    /// <summary>Prints the summary, and returns the exit code.</summary>
    public int Finish()
    {
        foreach (string error in errors.Distinct())
            Console.WriteLine($"ERROR {error}");
        foreach (string name in failed.Order())
            Console.WriteLine($"FAILED {name}");
        if (failed.Count > 0)
            Console.WriteLine(
                $"Restore the release's behaviour. If no promise covers it, add a line to {Exemption.List}."
            );
        Console.WriteLine($"Total: {total}, Errors: {errors.Count}, Failed: {failed.Count}, Skipped: {skipped}");
        return errors.Count + failed.Count == 0 ? 0 : 1;
    }
}

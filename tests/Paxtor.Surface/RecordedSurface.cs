namespace Paxtor.Surface.Tests;

/// <summary>The file <c>surface.txt</c>: one item in each line, sorted. The first word is the item's kind.</summary>
internal sealed class RecordedSurface(string path)
{
    public const string AcceptVariable = "PAXTOR_ACCEPT_SURFACE";

    public static RecordedSurface OfRepository()
    {
        DirectoryInfo root = new(AppContext.BaseDirectory);
        while (!File.Exists(Path.Combine(root.FullName, "Paxtor.slnx")))
            root = root.Parent ?? throw new InvalidOperationException("The tests run outside the repository.");
        return new RecordedSurface(Path.Combine(root.FullName, "tests", "Paxtor.Surface", "surface.txt"));
    }

    /// <summary>Adds items, and keeps all that are recorded.</summary>
    public void Add(IEnumerable<string> items) =>
        File.WriteAllText(path, string.Concat(Sorted(File.ReadAllLines(path).Union(items)).Select(l => l + "\n")));

    /// <summary>Describes how the items differ from the recorded ones. Empty if they are the same.</summary>
    public string Compare(IReadOnlyCollection<string> items)
    {
        string[] recorded = File.ReadAllLines(path);
        return Section(
                recorded.Except(items),
                "Scripts and operators rely on these items, which the code no longer has. Restore them, if need be as "
                    + $"a hidden alias or a second field. Do not remove a released line from {path}."
            )
            + Section(
                items.Except(recorded),
                "These items are new. Once released they must stay, so check their names. Then record them, and "
                    + $"commit the list: {AcceptVariable}=1 ./test.sh Surface"
            );
    }

    private static string Section(IEnumerable<string> items, string advice) =>
        items.Any() ? $"{advice}\n{string.Concat(Sorted(items).Select(l => $"  {l}\n"))}" : "";

    private static IEnumerable<string> Sorted(IEnumerable<string> items) => items.Order(StringComparer.Ordinal);
}

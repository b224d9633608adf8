namespace Paxtor.Surface.Tests;

/// <summary>
/// The files <c>released.txt</c>, which only a release writes, and <c>added.txt</c>: one item in each line, sorted. The
/// first word is the item's kind.
/// </summary>
internal sealed class RecordedSurface(string folder)
{
    public const string AcceptVariable = "PAXTOR_ACCEPT_SURFACE";

    private string Added => Path.Combine(folder, "added.txt");

    private string[] Released => File.ReadAllLines(Path.Combine(folder, "released.txt"));

    /// <summary>Adds items, and keeps all that are recorded.</summary>
    public void Add(IEnumerable<string> items) =>
        File.WriteAllText(
            Added,
            string.Concat(
                Sorted(File.ReadAllLines(Added).Union(items).Except(Released)).Select(static item => $"{item}\n")
            )
        );

    /// <summary>Describes how the items differ from the recorded ones. Empty if they are the same.</summary>
    public string Compare(IReadOnlyCollection<string> items)
    {
        string[] recorded = [.. Released, .. File.ReadAllLines(Added)];
        return Section(
                recorded.Except(items).Where(item => !HasFieldsNow(item, items)),
                "Scripts and operators rely on these items, which the code no longer has. Restore them, if need be as "
                    + "a hidden alias or a second field. Only an item of added.txt is unreleased, and may be deleted."
            )
            + Section(
                items.Except(recorded),
                "These items are new. Once released they must stay, so check their names. Then record them, and "
                    + $"commit the list: {AcceptVariable}=1 ./test.sh Surface"
            );
    }

    /// <summary>A JSON value of unknown shape is still there if its fields are listed.</summary>
    private static bool HasFieldsNow(string item, IEnumerable<string> items) =>
        item.Split(' ') is ["json", .., "any"]
        && items.Any(other => other.StartsWith($"{item[..^" any".Length]}.", StringComparison.Ordinal));

    private static string Section(IEnumerable<string> items, string advice) =>
        items.Any() ? $"{advice}\n{string.Concat(Sorted(items).Select(l => $"  {l}\n"))}" : "";

    private static IEnumerable<string> Sorted(IEnumerable<string> items) => items.Order(StringComparer.Ordinal);
}

using Paxtor.Coordination;

namespace Paxtor.PostgreSql;

/// <summary>Finds consecutive steps that the server can run with one statement, and with the same results.</summary>
/// <remarks>A set never spans transactions, since each of their branches has an <see cref="StepKind.End"/>.</remarks>
internal static class StepSets
{
    /// <summary>Shorter sets are faster as single steps, unless they read a page.</summary>
    private const int MinLength = 3;

    /// <summary>Gives the first step of each set its <see cref="Shortcut"/>. After the floors are known.</summary>
    public static void Mark(Batch batch)
    {
        int first = 0;
        while (first < batch.Count)
        {
            Shortcut set = SetOf(batch, first);
            int end = set == Shortcut.None ? first + 1 : FindEnd(batch, first, set);
            bool hasPage = batch.Kinds.IndexOf((int)StepKind.GetRange, first, end - first) >= 0;
            if (set != Shortcut.None && (end - first >= MinLength || hasPage))
                batch.Shortcuts[first] = (set, Reach: end);
            first = end;
        }
    }

    /// <summary>Returns the step after a set.</summary>
    private static int FindEnd(Batch batch, int first, Shortcut set)
    {
        // Only the first deletion of a key finds it. No valid transaction puts a key twice.
        HashSet<StoreKey>? deleted = set == Shortcut.DeleteAll ? [] : null;
        int end = first;
        while (end < batch.Count && SetOf(batch, end) == set && deleted?.Add(new StoreKey(batch.Keys[end]!)) != false)
            end++;
        return end;
    }

    /// <summary>Returns the kind of set that a step can join.</summary>
    private static Shortcut SetOf(Batch batch, int step)
    {
        if (batch.Shortcuts.ContainsKey(step) || !(batch.Keys[step]?.Length < Batch.IndexedKeyBytes))
            return Shortcut.None;
        bool isUnwatched = batch.Modes[step] == (int)KeyGroups.None;
        return (StepKind)batch.Kinds[step] switch
        {
            StepKind.RevisionIs => Shortcut.CompareAll,
            StepKind.GetKey => Shortcut.GetAll,
            StepKind.GetRange when IsPage(batch, step) => Shortcut.GetAll,
            StepKind.Insert or StepKind.Put when isUnwatched => Shortcut.PutAll,
            StepKind.DeleteKey when isUnwatched => Shortcut.DeleteAll,
            _ => Shortcut.None,
        };
    }

    /// <summary>Whether a step reads the first keys of a range, whole, and has no floor to begin at.</summary>
    private static bool IsPage(Batch batch, int step) =>
        batch.Modes[step] == TransactionRequest.WholeInKeyOrder
        && batch.Jumps[step] > 0
        && batch.Args[step] == long.MaxValue
        && batch.Stops[step]!.Length <= Batch.IndexedKeyBytes
        && batch.Floors.ElementAtOrDefault(step) == 0;
}

using System.Collections;
using System.Reflection;

namespace Paxtor.Fixtures;

/// <summary>
/// Sets the number of entries after which a running voter takes a snapshot. No release has a setting for it, and the
/// default would need a log of 64 MiB.
/// </summary>
internal static class SnapshotSwitch
{
    private const BindingFlags Fields = BindingFlags.Instance | BindingFlags.Public | BindingFlags.NonPublic;

    public static void Set(PaxtorNode voter, int entries)
    {
        HashSet<object> seen = new(ReferenceEqualityComparer.Instance) { voter };
        Queue<object> next = new([voter]);
        while (next.TryDequeue(out object? owner))
        {
            Type type = owner.GetType();
            if (type.Assembly.GetName().Name == "Paxtor.Quorum" && type.GetProperty("SnapshotEntries") is { } limit)
            {
                limit.SetValue(owner, entries);
                return;
            }

            foreach (object value in type.GetFields(Fields).Select(f => f.GetValue(owner)).OfType<object>())
            {
                bool isOurs = value.GetType().Namespace?.StartsWith("Paxtor", StringComparison.Ordinal) == true;
                if (isOurs && value is not (ValueType or IEnumerable) && seen.Add(value))
                    next.Enqueue(value);
            }
        }

        throw new InvalidOperationException("The voter has no options with the property SnapshotEntries.");
    }
}

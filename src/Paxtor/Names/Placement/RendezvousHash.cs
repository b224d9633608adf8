using Paxtor.Processes;

namespace Paxtor.Names;

/// <summary>
/// Chooses the member that restarts a name: the one with the highest hash of name and member (highest random weight,
/// Thaler and Ravishankar 1996). All members that know of one another choose the same one without a message. When a
/// member leaves, only its share moves.
/// </summary>
internal static class RendezvousHash
{
    /// <summary>
    /// The places between the last node that takes names and the first one that keeps them out. So the former have the
    /// time to start many names.
    /// </summary>
    private const int HeadStart = 10;

    /// <summary>
    /// Returns the place of a node in the order in which nodes are chosen, from 0 on. Null when the node does not
    /// declare the class.
    /// </summary>
    /// <param name="key">The name.</param>
    /// <param name="className">Its class.</param>
    /// <param name="node">The node.</param>
    /// <param name="members">All members.</param>
    /// <param name="failedOn">
    /// The nodes on which starts of the name failed. They are chosen last, in this order. Before them come the nodes
    /// that keep out names.
    /// </param>
    /// <param name="lesser">The nodes that come after the others, because their version of the class has less.</param>
    public static int? Rank(
        LockKey key,
        string className,
        string node,
        IEnumerable<Member> members,
        IReadOnlyList<string> failedOn,
        IReadOnlySet<string>? lesser = null
    )
    {
        if (members.LastOrDefault(m => m.Name == node && m.Declares(className)) is not { } own)
            return null;
        int before = 0;
        bool isOpen = false;
        bool isKeptOut = false;
        foreach (Member member in members)
        {
            if (!member.Declares(className))
                continue;
            if (member != own && IsBefore(key, member, own, failedOn, lesser))
                before++;
            if (IndexIn(failedOn, member.Name) < 0)
            {
                isOpen |= !member.KeepsOutNames;
                isKeptOut |= member.KeepsOutNames;
            }
        }

        bool isFirstChoice = !own.KeepsOutNames && IndexIn(failedOn, node) < 0;
        return isOpen && isKeptOut && !isFirstChoice ? before + HeadStart : before;
    }

    private static bool IsBefore(
        LockKey key,
        Member first,
        Member second,
        IReadOnlyList<string> failedOn,
        IReadOnlySet<string>? lesser
    )
    {
        int failure = IndexIn(failedOn, first.Name).CompareTo(IndexIn(failedOn, second.Name));
        if (failure != 0)
            return failure < 0;
        if (first.KeepsOutNames != second.KeepsOutNames)
            return second.KeepsOutNames;
        if (lesser is { Count: > 0 } && lesser.Contains(first.Name) != lesser.Contains(second.Name))
            return lesser.Contains(second.Name);
        int weight = Weight(key, second.Name).CompareTo(Weight(key, first.Name));
        return weight != 0 ? weight < 0 : string.CompareOrdinal(first.Name, second.Name) < 0;
    }

    private static int IndexIn(IReadOnlyList<string> nodes, string node)
    {
        for (int i = 0; i < nodes.Count; i++)
        {
            if (nodes[i] == node)
                return i;
        }

        return -1;
    }

    /// <summary>
    /// Returns the FNV-1a hash of both. A finalizer follows, because the last bytes alone change few of the high bits.
    /// </summary>
    private static ulong Weight(LockKey key, string node)
    {
        ulong hash = Fnv1a.Hash(key.Encoded, node);
        hash ^= hash >> 33;
        hash = unchecked(hash * 0xff51afd7ed558ccd);
        hash ^= hash >> 33;
        hash = unchecked(hash * 0xc4ceb9fe1a85ec53);
        return hash ^ (hash >> 33);
    }
}

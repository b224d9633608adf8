using System.Runtime.InteropServices;
using Paxtor.Coordination;

namespace Paxtor.PostgreSql;

/// <summary>The steps of one call of <c>paxtor_commit</c>, as its arrays, and their results.</summary>
/// <remarks>Steps are numbered from 0 here, and from 1 in SQL.</remarks>
internal sealed class Batch
{
    /// <summary>Longer keys are indexed by their start and a hash, so their order needs the general steps.</summary>
    public const int IndexedKeyBytes = 2000;

    /// <summary>The session's fence, which most transactions of a batch compare, until a write may change it.</summary>
    private (Compare Compare, int Step)? reusableCondition;

    public List<int> Kinds { get; } = [];

    public List<int> Modes { get; } = [];

    /// <summary>The target of a jump, or a limit, or a TTL.</summary>
    public List<int> Jumps { get; } = [];

    public List<long> Args { get; } = [];

    public List<byte[]?> Keys { get; } = [];

    /// <summary>The exclusive end of a range that starts at the step's key.</summary>
    public List<byte[]?> Stops { get; } = [];

    public List<byte[]?> Values { get; } = [];

    public int Count => Kinds.Count;

    public long Bytes { get; private set; }

    public bool Writes { get; private set; }

    /// <summary>The groups of keys that the batch may change.</summary>
    public KeyGroups ChangedGroups { get; private set; }

    /// <summary>See <see cref="ChangeHint.Keys"/>.</summary>
    public List<int>? ChangedKeys { get; private set; } = [];

    /// <summary>Whether the server may answer before the batch is durable.</summary>
    public bool MayDeferFlush { get; set; }

    /// <summary>The <see cref="DeferredRevision"/> of an earlier batch that this one makes durable, or 0.</summary>
    public long FlushedRevision { get; set; }

    /// <summary>The numeric result of each step; see <see cref="StepKind"/>.</summary>
    public long[] Numbers { get; set; } = [];

    /// <summary>The keys that each step has read, for <see cref="KeyValueReader"/>.</summary>
    public byte[]?[] Found { get; set; } = [];

    /// <summary>The first step that did not run. A large answer or a failed lock run stops a batch early.</summary>
    public int StoppedAt => (int)Numbers[Count] - 1;

    /// <summary>Its last revision if it was answered before it was durable; otherwise null.</summary>
    public long? DeferredRevision => Numbers.Length > Count + 1 ? Numbers[^1] : null;

    /// <summary>The queues that it has left, for <see cref="LockQueueFloors"/>; null for none.</summary>
    public byte[]? NewFloors => Found.ElementAtOrDefault(Count);

    /// <summary>
    /// The <see cref="LockQueueFloors">floor</see> of each step, as the routine takes it. May be empty.
    /// </summary>
    public List<long> Floors { get; } = [];

    /// <summary>The steps that have a <see cref="Shortcut"/>.</summary>
    public Dictionary<int, (Shortcut Kind, int Reach)> Shortcuts { get; } = [];

    /// <summary>Returns the arguments of the steps, and then the sections that <c>commit.sql</c> describes.</summary>
    public List<long> AllArgs()
    {
        List<long> all = [.. Args, MayDeferFlush ? -1 : FlushedRevision, .. Floors];
        if (Shortcuts.Count == 0)
            return all;

        all.AddRange(Enumerable.Repeat(0L, (3 * Count) - Floors.Count));
        int shortcutsAt = all.Count - (2 * Count);
        foreach ((int step, (Shortcut kind, int reach)) in Shortcuts)
        {
            all[shortcutsAt + step] = (int)kind;
            all[shortcutsAt + Count + step] = reach;
        }

        return all;
    }

    /// <summary>Lets the steps that read or leave a lock's queue begin at its floor. After the last step.</summary>
    public void UseFloors(LockQueueFloors known)
    {
        for (int i = 0; i < Count; i++)
        {
            switch ((StepKind)Kinds[i])
            {
                case StepKind.IsEmpty or StepKind.GetNewest:
                    Floors.Add(known.OfRange(Keys[i]!, Stops[i]!));
                    break;
                case StepKind.DeleteKey when Modes[i] == (int)KeyGroups.Locks:
                case StepKind.EnterAll or StepKind.LeaveAll:
                    Floors.Add(known.OfEntry(Keys[i]!));
                    break;
                case StepKind.GetOldest or StepKind.GetRange or StepKind.Count:
                    // The range may be only a part of the queue, so the step's unused value names the queue. The sign
                    // keeps locks safe if a script puts back routines of version 1, which would take the range for it.
                    (byte[]? queue, long floor) = known.Around(Keys[i]!, Stops[i]!);
                    Values[i] = queue;
                    Floors.Add(-floor);
                    break;
                default:
                    Floors.Add(0);
                    break;
            }
        }
    }

    /// <summary>Adds a step, and returns its index.</summary>
    public int Add(
        StepKind kind,
        int mode = 0,
        int jump = 0,
        long arg = 0,
        byte[]? key = null,
        byte[]? stop = null,
        byte[]? value = null
    )
    {
        Kinds.Add((int)kind);
        Modes.Add(mode);
        Jumps.Add(jump);
        Args.Add(arg);
        Keys.Add(key);
        Stops.Add(stop);
        Values.Add(value);
        Bytes += (key?.Length ?? 0) + (stop?.Length ?? 0) + (value?.Length ?? 0);
        Writes |= kind is StepKind.Insert or StepKind.DeleteKey or StepKind.Put or >= StepKind.DeleteRange;
        return Count - 1;
    }

    /// <summary>Makes a step jump to the next one that is added.</summary>
    public void JumpHere(int step) => Jumps[step] = Count + 1;

    /// <summary>Adds a condition. The first of a transaction always runs, so its verdict can be repeated.</summary>
    public void AddCondition(in Compare compare, bool isFirst)
    {
        if (reusableCondition is not null && reusableCondition.Value.Compare == compare)
        {
            Add(StepKind.SameAs, arg: reusableCondition.Value.Step + 1);
            return;
        }

        KeyRange range = compare.Range;
        bool isRevision =
            compare.Operator == CompareOperator.Equal
            && compare.Target is CompareTarget.CreateRevision or CompareTarget.ModRevision;
        if (isFirst)
            reusableCondition = (compare, Count);
        if (isRevision && range.IsSingle)
            Add(StepKind.RevisionIs, (int)compare.Target, arg: compare.Number, key: ArrayOf(range.Start.Memory));
        else if (isRevision && compare.Number == 0 && IsShort(range))
            AddRange(StepKind.IsEmpty, range);
        else
            AddRange(
                StepKind.Holds,
                range,
                (int)compare.Target | ((int)compare.Operator << 3),
                arg: compare.Number,
                value: ArrayOf(compare.Value)
            );
    }

    public int AddRange(
        StepKind kind,
        KeyRange range,
        int mode = 0,
        int jump = 0,
        long arg = 0,
        byte[]? value = null
    ) => Add(kind, mode, jump, arg, ArrayOf(range.Start.Memory), StopOf(range), value);

    /// <summary>Records that a step may change any key.</summary>
    public void RecordUnknownChange()
    {
        reusableCondition = null;
        ChangedKeys = null;
        ChangedGroups = KeyGroups.All;
    }

    /// <summary>Records that a step may change a key, and returns the key's group.</summary>
    /// <remarks>A lock's queue entry concerns a watch only if it is removed, and so may unblock a waiter.</remarks>
    public KeyGroups RecordChange(StoreKey key, bool mayUnblockWaiter)
    {
        if (reusableCondition?.Compare.Range.Contains(key.Span) == true)
            reusableCondition = null;
        KeyGroups group = KeyGrouping.OfKey(key);
        ChangedGroups |= group;
        bool mayBeWatched = group == KeyGroups.Locks ? mayUnblockWaiter : group != KeyGroups.None;
        if (mayBeWatched)
            ChangedKeys?.Add(key.GetHashCode());
        return group;
    }

    /// <summary>Whether the index alone decides which keys are in a range: see <see cref="IndexedKeyBytes"/>.</summary>
    public static bool IsShort(KeyRange range) =>
        !range.IsUnbounded && range.Start.Length < IndexedKeyBytes && range.End.Length <= IndexedKeyBytes;

    /// <summary>Returns the bytes as an array, without a copy if they are a whole one.</summary>
    public static byte[] ArrayOf(ReadOnlyMemory<byte> bytes) =>
        MemoryMarshal.TryGetArray(bytes, out ArraySegment<byte> part) && part.Array?.Length == bytes.Length
            ? part.Array
            : bytes.ToArray();

    private static byte[] StopOf(KeyRange range) =>
        range.IsSingle ? [.. range.Start.Span, 0]
        : range.IsUnbounded ? [.. Enumerable.Repeat(byte.MaxValue, PostgreSqlStore.RequestLimits.MaxKeyBytes + 1)]
        : ArrayOf(range.End.Memory);
}

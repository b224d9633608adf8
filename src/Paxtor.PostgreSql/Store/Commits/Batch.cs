using System.Runtime.InteropServices;
using Paxtor.Coordination;

namespace Paxtor.PostgreSql;

/// <summary>What a step of <c>paxtor_commit</c> does. The numbers are those of <c>schema.sql</c>.</summary>
/// <remarks>
/// A condition that fails sets its number to 1 and jumps. <see cref="Holds"/>, <see cref="GetRange"/>, <see
/// cref="Put"/> and <see cref="DeleteRange"/> could do everything; the other kinds are faster forms of them.
/// </remarks>
internal enum StepKind
{
    /// <summary>Ends a branch and jumps. Its number is the revision.</summary>
    End,

    /// <summary>Repeats the verdict of an earlier condition.</summary>
    SameAs,
    LeaseLives,
    RevisionIs,
    IsEmpty,
    Holds,

    /// <summary>Writes a short key that is known not to exist.</summary>
    Insert,
    DeleteKey,
    GetNewest,
    GetOldest,
    GetKey,
    GetRange,
    Put,
    Count,
    DeleteRange,

    /// <summary>Its number is 1 if granted, 0 if the lease exists, and 2 while no session may begin.</summary>
    Grant,

    /// <summary>Its number is 1 if revoked, 0 if there is no such lease, and 2 if keys are left.</summary>
    Revoke,

    // The members of a LockRun. The first runs them all, up to its jump. Its number is the revision before them.
    EnterAll,
    LeaveAll,
}

/// <summary>The steps of one call of <c>paxtor_commit</c>, as its arrays, and their results.</summary>
/// <remarks>Steps are numbered from 0 here, and from 1 in SQL.</remarks>
internal sealed class Batch
{
    /// <summary>Longer keys are indexed by their start and a hash, so their order needs the general steps.</summary>
    public const int IndexedKeyBytes = 2000;

    /// <summary>The session's fence, which most transactions of a batch compare, until a write may change it.</summary>
    private (Compare Compare, int Step)? repeated;

    public List<int> Kinds { get; } = [];

    public List<int> Modes { get; } = [];

    /// <summary>The target of a jump, or a limit, or a TTL.</summary>
    public List<int> Jumps { get; } = [];

    public List<long> Args { get; } = [];

    public List<byte[]?> Keys { get; } = [];

    public List<byte[]?> Stops { get; } = [];

    public List<byte[]?> Values { get; } = [];

    public int Count => Kinds.Count;

    public long Bytes { get; private set; }

    public bool Writes { get; private set; }

    /// <summary>The topics that the batch may change.</summary>
    public Topics Topics { get; private set; }

    /// <summary>See <see cref="ChangeHint.Keys"/>.</summary>
    public List<int>? ChangedKeys { get; private set; } = [];

    public long[] Numbers { get; set; } = [];

    public byte[]?[] Found { get; set; } = [];

    /// <summary>The first step that did not run, because the answer had grown too large.</summary>
    public int Reached => (int)Numbers[^1] - 1;

    /// <summary>Whether it only reads, and the routine of an earlier release has not locked the tables first.</summary>
    public bool MayMissRows => !Writes && Found.Length == Count;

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
        if (repeated is { } earlier && earlier.Compare == compare)
        {
            Add(StepKind.SameAs, arg: earlier.Step + 1);
            return;
        }

        KeyRange range = compare.Range;
        bool isRevision =
            compare is
            { Operator: CompareOperator.Equal, Target: CompareTarget.CreateRevision or CompareTarget.ModRevision };
        if (isFirst)
            repeated = (compare, Count);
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

    /// <summary>Records that a step may change keys; null for any key.</summary>
    /// <param name="range">The keys.</param>
    /// <param name="isAwaited">For a single queue entry, whether it is removed and a waiter may watch for that.</param>
    /// <returns>Their topics.</returns>
    public Topics Changes(KeyRange? range, bool isAwaited)
    {
        if (range is not { IsSingle: true, Start: var key })
        {
            (repeated, ChangedKeys) = (null, null);
            return Topics = Topics.All;
        }

        if (repeated?.Compare.Range.Contains(key.Span) == true)
            repeated = null;
        Topics topic = TopicsOf.Key(key);
        Topics |= topic;
        if (topic != Topics.None && (isAwaited || topic != Topics.Locks))
            ChangedKeys?.Add(key.GetHashCode());
        return topic;
    }

    public static bool IsShort(KeyRange range) =>
        !range.IsUnbounded && range.Start.Length < IndexedKeyBytes && range.End.Length <= IndexedKeyBytes;

    public static byte[] ArrayOf(ReadOnlyMemory<byte> bytes) =>
        MemoryMarshal.TryGetArray(bytes, out ArraySegment<byte> part) && part.Array?.Length == bytes.Length
            ? part.Array
            : bytes.ToArray();

    private static byte[] StopOf(KeyRange range) =>
        range.IsSingle ? [.. range.Start.Span, 0]
        : range.IsUnbounded ? [.. Enumerable.Repeat(byte.MaxValue, PostgreSqlStore.RequestLimits.MaxKeyBytes + 1)]
        : ArrayOf(range.End.Memory);
}

using System.Globalization;
using Paxtor.Pool.Platform;

namespace Paxtor.Pool.Members;

/// <summary>The members of a pool, as one node knows them. The master decides, and the others copy its list.</summary>
/// <param name="leaving">
/// Called with the members that leave, before any thread can see the list without them. It must be short, and must
/// not read the table.
/// </param>
/// <param name="notify">Called with each change, in order, one at a time, on the thread that made it.</param>
internal sealed class MemberTable(Action<IReadOnlyList<PoolMemberInfo>> leaving, Action<MembersChange> notify)
{
    private readonly Lock gate = new();

    /// <summary>Held while <c>notify</c> runs, so that it gets the changes one at a time, in order.</summary>
    private readonly Lock notifying = new();

    private IReadOnlyList<PoolMemberInfo> members = [];
    private TaskCompletionSource changed = NewSignal();

    /// <summary>The current members. Thread-safe.</summary>
    public IReadOnlyList<PoolMemberInfo> Now => Volatile.Read(ref members);

    /// <summary>Returns the current members, and a task that completes when they change.</summary>
    public (IReadOnlyList<PoolMemberInfo> Members, Task Changed) Read()
    {
        lock (gate)
            return (members, changed.Task);
    }

    /// <summary>Waits until an incarnation of a node is in the table, or until it is not.</summary>
    public async Task WhenAsync(string node, long incarnation, bool isMember, CancellationToken cancellationToken)
    {
        while (Read() is var (now, next) && now.Any(m => m.Node == node && m.Incarnation == incarnation) != isMember)
            await next.WaitAsync(cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Adds a member. False if there is one with its name.</summary>
    public bool Add(PoolMemberInfo member) =>
        Change(now => now.Any(m => m.Node == member.Node) ? null : [.. now, member]);

    /// <summary>Removes a member. False if it is not there.</summary>
    public bool Remove(PoolMemberInfo member) =>
        Change(now => now.Contains(member) ? [.. now.Where(m => m != member)] : null);

    /// <summary>Marks a member as one that is drained. False if it is not there, or is marked already.</summary>
    public bool Drain(PoolMemberInfo member) =>
        Change(now =>
            now.Any(m => m == member && !m.IsDraining)
                ? [.. now.Select(m => m == member ? m with { IsDraining = true } : m)]
                : null
        );

    /// <summary>Takes the list of the master.</summary>
    public void Replace(IReadOnlyList<PoolMemberInfo> all) =>
        Change(now =>
            now.SequenceEqual(all)
            && now.Select(static m => m.IsDraining).SequenceEqual(all.Select(static m => m.IsDraining))
                ? null
                : all
        );

    private bool Change(Func<IReadOnlyList<PoolMemberInfo>, IReadOnlyList<PoolMemberInfo>?> change)
    {
        lock (notifying)
        {
            MembersChange difference;
            TaskCompletionSource signal;
            lock (gate)
            {
                IReadOnlyList<PoolMemberInfo> before = members;
                if (change(before) is not { } after)
                    return false;
                difference = new MembersChange(after, [.. after.Except(before)], [.. before.Except(after)]);
                if (difference.Left.Count > 0)
                    leaving(difference.Left);
                Volatile.Write(ref members, after);
                signal = changed;
                changed = NewSignal();
            }

            notify(difference);
            signal.SetResult();
            return true;
        }
    }

    private static TaskCompletionSource NewSignal() => new(TaskCreationOptions.RunContinuationsAsynchronously);
}

/// <summary>A member of the pool.</summary>
/// <param name="Node">Its name in the pool's network.</param>
/// <param name="Role">Its role in the pool.</param>
/// <param name="Incarnation">
/// The node's incarnation (<see cref="JoinCredentials.Incarnation"/>). What is known of one incarnation says nothing of
/// the others.
/// </param>
/// <param name="LifelinePort">The port of the lifelines on a standby. 0 on other members.</param>
/// <param name="WorkerId">
/// Identifies the processes of a worker on its host: the value of <see cref="WorkerProcessTree.Variable"/>.
/// Empty for a node that no shell has started.
/// </param>
internal sealed record PoolMemberInfo(
    string Node,
    PoolRole Role,
    long Incarnation = 0,
    int LifelinePort = 0,
    string WorkerId = ""
)
{
    /// <summary>
    /// Whether the member gets no new jobs, and leaves the pool when it has finished those that it has. A member is
    /// equal to itself before and after this changes.
    /// </summary>
    public bool IsDraining { get; init; }

    public bool Equals(PoolMemberInfo? other) =>
        other is not null
        && Node == other.Node
        && Role == other.Role
        && Incarnation == other.Incarnation
        && LifelinePort == other.LifelinePort
        && WorkerId == other.WorkerId;

    public override int GetHashCode() => HashCode.Combine(Node, Role, Incarnation);
}

/// <summary>A change of the members, as one of them sees it.</summary>
/// <param name="Members">All members now, the master first, then in the order of joining.</param>
/// <param name="Joined">The members that are new since the last change.</param>
/// <param name="Left">
/// The members that are gone since the last change. They were lost, or left in order.
/// <see cref="PoolNode.WhenEndedAsync(string, CancellationToken)"/> completes when their jobs have certainly ended.
/// </param>
internal sealed record MembersChange(
    IReadOnlyList<PoolMemberInfo> Members,
    IReadOnlyList<PoolMemberInfo> Joined,
    IReadOnlyList<PoolMemberInfo> Left
);

/// <summary>
/// Writes and reads the members of a pool as text. Each line has the role, the incarnation and the name of one node,
/// the port of its lifelines, and the id of its worker if there is one. A node's name contains no white space. The line
/// of a member that is drained begins with an exclamation mark.
/// </summary>
internal static class MemberListFormat
{
    private const char Draining = '!';

    public static string Write(IEnumerable<PoolMemberInfo> members) =>
        string.Join(
            '\n',
            members.Select(static m =>
                $"{(m.IsDraining ? $"{Draining}" : "")}{(int)m.Role} {m.Incarnation} {m.Node}{(m is { LifelinePort: 0, WorkerId: "" } ? "" : $" {m.LifelinePort} {m.WorkerId}".TrimEnd())}"
            )
        );

    /// <exception cref="FormatException">The text is malformed.</exception>
    public static IReadOnlyList<PoolMemberInfo> Read(string text) =>
        Array.ConvertAll(text.Split('\n', StringSplitOptions.RemoveEmptyEntries), ReadLine);

    private static PoolMemberInfo ReadLine(string line)
    {
        bool isDraining = line[0] == Draining;
        string[] parts = line[(isDraining ? 1 : 0)..].Split(' ');
        ushort port = 0;
        if (
            parts.Length is not (3 or 4 or 5)
            || !int.TryParse(parts[0], NumberStyles.None, CultureInfo.InvariantCulture, out int role)
            || !Enum.IsDefined((PoolRole)role)
            || !long.TryParse(parts[1], NumberStyles.None, CultureInfo.InvariantCulture, out long incarnation)
            || (
                parts.Length > 3
                && !ushort.TryParse(parts[3], NumberStyles.None, CultureInfo.InvariantCulture, out port)
            )
            || (parts.Length == 5 && !IsWorkerId(parts[4]))
        )
            throw new FormatException($"'{line}' is not a valid pool member entry.");
        return new PoolMemberInfo(parts[2], (PoolRole)role, incarnation, port, parts.Length == 5 ? parts[4] : "")
        {
            IsDraining = isDraining,
        };
    }

    /// <summary>Whether a text can be the id of a worker. It stands in the scripts of shells.</summary>
    public static bool IsWorkerId(string text) => text.Length is > 0 and <= 32 && text.All(char.IsAsciiHexDigitLower);
}

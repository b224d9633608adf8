using System.Runtime.CompilerServices;
using Paxtor.Pool.Workers;

namespace Paxtor.Pool.Members;

/// <summary>The master's process by which nodes join.</summary>
/// <param name="pool">The master's node.</param>
[Process("paxtor.pool.members")]
internal sealed class MembersProcess(PoolNode pool) : IPoolMembers
{
    /// <summary>The name of this process on the master.</summary>
    public const string LocalName = "paxtor.pool.members";

    public async IAsyncEnumerable<string> JoinAsync(
        string node,
        PoolRole role,
        long incarnation,
        int lifelinePort,
        string workerId,
        string version,
        [EnumeratorCancellation] CancellationToken cancellationToken
    )
    {
        if (version != PoolNode.Version)
            throw new PoolException(
                $"The node {node} runs Paxtor {version}, but the master of pool {pool.PoolName} runs "
                    + $"{PoolNode.Version}. All nodes of a pool must run the same version."
            );
        if (role == PoolRole.Master)
            throw new PoolException($"The node {node} cannot be a second master.");
        if (workerId.Length > 0 && !MemberListFormat.IsWorkerId(workerId))
            throw new PoolException($"The node {node} did not send a valid worker id.");

        // At its awaits, a stream takes turns with the other messages of its process. So it must go on in the context
        // of the process.
#pragma warning disable CA2007, MA0004, VSTHRD111
        await pool.Opened.WaitAsync(cancellationToken);
        // Other members must be able to find the node as soon as they learn of it.
        await pool.Node.WhenMemberAsync(node, cancellationToken);
        PoolMemberInfo member = new(node, role, incarnation, lifelinePort, workerId);
        if (Admit(member) is { } refusal)
            throw new PoolException(refusal);
        try
        {
            while (true)
            {
                (IReadOnlyList<PoolMemberInfo> members, Task changed) = pool.Table.Read();
                if (members.Contains(member))
                    yield return MemberListFormat.Write(members);
                else if (!pool.Roster.Now.Contains(member))
                    yield break;
                await changed.WaitAsync(cancellationToken);
            }
        }
#pragma warning restore CA2007, MA0004, VSTHRD111
        finally
        {
            // A failing master ends these streams before its voter, and must not hand the next one an empty list.
            if (!(pool.Limits.MasterFailover && pool.Node.ProcessRuntime.IsAborted))
                Remove(member);
        }
    }

    public async IAsyncEnumerable<string> WhenEndedAsync(
        string node,
        long incarnation,
        [EnumeratorCancellation] CancellationToken cancellationToken
    )
    {
        if (pool.Members.Any(m => m.Node == node && m.Incarnation == incarnation))
            throw new PoolException($"{node} is a member of the pool {pool.PoolName}.");
#pragma warning disable CA2007, MA0004, VSTHRD111 // As above.
        WorkerEnd? end = await pool.Ends.WhenEndedAsync(node, incarnation, cancellationToken);
#pragma warning restore CA2007, MA0004, VSTHRD111
        yield return end?.Write() ?? "";
    }

    private void Remove(PoolMemberInfo member)
    {
        if (pool.Admissions is not null)
            pool.Admissions.RemoveMember(member.Node, member.Incarnation);
        else
            pool.Roster.Remove(member);
    }

    private string? Admit(PoolMemberInfo member)
    {
        if (pool.Admissions is not null)
            return pool.Admissions.Admit(member);
        return pool.Roster.Add(member) ? null : $"The pool {pool.PoolName} already has a member named {member.Node}.";
    }
}

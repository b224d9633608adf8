using Paxtor.Foundation.Loop;
using Paxtor.Foundation.Time;
using Paxtor.Processes;

namespace Paxtor.Names;

/// <summary>
/// Hands names over to other nodes, each when its process has ended: those of a node that leaves, and those that
/// <see cref="NameBalancer"/> has chosen.
/// </summary>
/// <remarks>
/// The node that takes a name over moves the claim in one transaction, which compares the revision of that claim. So
/// the name always has a claim, and a request that arrives late moves nothing. If it is unknown whether the claim has
/// moved, this node releases the claim by its revision. That does not remove a claim that has moved.
/// </remarks>
[OnLoop]
internal sealed class NameHandover(NameService service)
{
    /// <summary>The number of nodes to request before the name is released without a hand-over.</summary>
    private const int MaxAsked = 3;

    /// <summary>The number of requests that wait for their reply.</summary>
    private int asking;

    /// <param name="name">The name.</param>
    /// <param name="mail">The number of one-way messages that its process has left.</param>
    /// <returns>The process that has the name now; null when this node still has the claim.</returns>
    public async ValueTask<Pid?> MoveAsync(Activation name, int mail)
    {
        HashSet<string> asked = new(StringComparer.Ordinal) { service.Node };
        // A node that stays has time to wait for the start, unless that may take for ever. Messages are sent after the
        // reply, so the start must not come before it.
        bool isAwaited = name.MovesTo is not null && mail == 0 && name.Request.StartTimeout >= TimeSpan.Zero;
        // One limit covers all nodes that are asked. Unless it is awaited, the actor starts after its claim has moved.
        TimeSpan limit = isAwaited
            ? NameResolver.ReplyTimeoutOf(name.Request.StartTimeout)
            : service.Loop.Timeouts.Handover;
        // Giving up costs a save, which would only add to the queue in which a mass of moves waits.
        if (name.Request.Handover is not null)
            limit += TimeSpan.FromMilliseconds(asking);
        long deadline = service.Loop.Time.GetTimestamp() + service.Loop.Time.ToTimestamp(limit);
        uint[] methods = service.Host.Forwarding.Of(name.Pid.Number)?.Methods ?? [];
        bool isForMethod = service.Versions.LacksHere(name.Request.Class, name.Request.Method);
        while (asked.Count <= MaxAsked && !name.Session!.IsLost && Choose(name, methods, asked) is { } node)
        {
            TimeSpan left = service.Loop.Time.Until(deadline);
            if (left <= TimeSpan.Zero)
                break;
            asked.Add(node);
            bool isUrgent = service.Host.IsLeaving && mail > 0; // The messages would be lost, so the last must accept.
            bool isLast = isUrgent && (asked.Count > MaxAsked || Choose(name, methods, asked) is null);
            left /= isUrgent && !isLast ? 2 : 1;
            service.HostedCounts.Asked(node);
            uint method = service.Versions.IfAdvertised(node, name.Request.Class, name.Request.Method);
            StartNameRequest request = name.Request with
            {
                MovesFrom = name.Revision,
                IsAwaited = isAwaited,
                Mail = mail,
                Method = method,
                HasMovedForMethod = method != 0 && name.Request.HasMovedForMethod,
                IsRestart = true,
                IsLastResort = isLast || ((isForMethod || node != name.MovesTo) && service.Members.KeepsOutNames(node)),
                Restarts = name.Request.Restart == NameRestart.Permanent ? name.Request.Restarts + 1 : 0,
            };
            asking++;
            try
            {
                StartNameReply reply = await service.RequestStartAsync(node, request, left);
                service.HostedCounts.Record(node, request.Class, reply);
                if (reply.Outcome == StartNameOutcome.Running && reply.Pid != name.Pid)
                {
                    NameLogMessages.Moved(service.Log, name.Key, reply.Pid);
                    return reply.Pid;
                }

                // Or each call of that method would end the next activation too.
                if (isForMethod)
                    service.HostedCounts.RecordFailure(node, request.Class);
            }
            catch (Exception e) when (e is PaxtorException or TimeoutException or ObjectDisposedException)
            {
                service.HostedCounts.RecordFailure(node, request.Class);
                NameLogMessages.NotMoved(service.Log, name.Key, node, e.Message);
            }
            finally
            {
                asking--;
            }
        }

        return null;
    }

    private string? Choose(Activation name, uint[] mail, HashSet<string> asked)
    {
        if (
            name.MovesTo is { } node
            && !asked.Contains(node)
            && service.Versions.Reads(service.Members.Find(node), name.Request.Class, name.StateVersion)
        )
            return node;
        List<NameCandidate> candidates = service.Versions.Successors(name.Request, name.StateVersion, mail, asked);
        return candidates.Count > 0 ? service.HostedCounts.Choose(candidates, name.Request.Class).Member.Name : null;
    }
}

using Paxtor.Foundation.Loop;
using Paxtor.Loop;
using Paxtor.Processes;

namespace Paxtor.Names;

/// <summary>Finds or starts the process that gets the messages which the last process of a name has left.</summary>
/// <remarks>
/// It does not use <see cref="NameResolver"/>, whose lookups wait for these messages. It asks this node first, and
/// gives up at once when no node takes the name, so that the last node of a cluster stops without delay.
/// </remarks>
[OnLoop]
internal static class NextProcessSearch
{
    /// <summary>When an unreachable process is tried again, if it still has the name.</summary>
    private static readonly TimeSpan RetryFailed = TimeSpan.FromSeconds(1);

    /// <param name="service">The names of the node.</param>
    /// <param name="started">The request that started the last process.</param>
    /// <param name="mail">The methods of the messages.</param>
    /// <param name="last">The last process.</param>
    /// <param name="failed">A later process that has ended or cannot be reached. Null for none.</param>
    /// <returns>The process, or why there is none.</returns>
    public static async ValueTask<(Pid? Pid, string Problem)> FindAsync(
        NameService service,
        StartNameRequest started,
        uint[] mail,
        Pid last,
        Pid? failed
    )
    {
        TimeProvider time = service.Loop.Time;
        RetryBackoff backoff = new(service.Loop.Random);
        TimeSpan limit = NameResolver.ReplyTimeoutOf(
            started.StartTimeout > TimeSpan.Zero ? started.StartTimeout : TimeSpan.Zero
        );
        long begun = time.GetTimestamp();
        List<string> refused = [];
        List<string> starved = [];
        string problem = "no other node accepts the actor";
        while (time.GetElapsedTime(begun) < limit && Choose(service, started, mail, refused) is { } node)
        {
            uint method = service.Versions.IfAdvertised(node, started.Class, started.Method);
            StartNameRequest request = started with
            {
                Method = method,
                HasMovedForMethod = method != 0 && started.HasMovedForMethod,
                MovesFrom = 0,
                IsRestart = true,
                NeedsSpec = started.Restart == NameRestart.Permanent,
                IsLastResort = service.Members.KeepsOutNames(node),
            };
            try
            {
                StartNameReply reply =
                    node == service.Node
                        ? await service.Host.StartAsync(request)
                        : await service.RequestStartAsync(node, request, limit);
                switch (reply.Outcome)
                {
                    case StartNameOutcome.Running
                        when reply.Pid != last && (reply.Pid != failed || time.GetElapsedTime(begun) >= RetryFailed):
                        return (reply.Pid, "");
                    case StartNameOutcome.Running or StartNameOutcome.NoQuorum:
                        problem = $"the actor had no activation for {limit.TotalSeconds:0.#} s";
                        await new LoopAutoResetEvent(service.Loop).WaitAsync(backoff.Next());
                        continue;
                    case StartNameOutcome.Removed:
                        return (null, "the actor was removed");
                    case StartNameOutcome.Leaving
                        when reply.Text is "" && node != service.Node && service.Members.KeepsOutNames(node):
                        starved.Add(node);
                        break;
                    default:
                        problem = reply.Text.Length > 0 ? reply.Text.TrimEnd('.') : problem;
                        break;
                }
            }
            catch (Exception e) when (e is PaxtorException or TimeoutException or ObjectDisposedException)
            {
                problem = e.Message.TrimEnd('.');
            }

            refused.Add(node);
            // A starved host soon refuses in favour of the others, so it is asked again after them.
            bool isOver = starved.Count > 0 && Choose(service, started, mail, refused) is null;
            if (isOver && refused.RemoveAll(starved.Remove) > 0)
                await new LoopAutoResetEvent(service.Loop).WaitAsync(backoff.Next());
        }

        return (null, problem);
    }

    private static string? Choose(NameService service, StartNameRequest request, uint[] mail, List<string> refused)
    {
        bool isOpen = service.Host is { IsLeaving: false, KeepsOut: false } && !service.Starvation.IsStarved;
        if (isOpen && !refused.Contains(service.Node))
            return service.Node;
        List<NameCandidate> candidates = service.Versions.Successors(request, 0, mail, refused);
        return candidates.Count > 0 ? service.HostedCounts.Choose(candidates, request.Class).Member.Name : null;
    }
}

using Paxtor.Foundation.Loop;
using Paxtor.Loop;
using Paxtor.Processes;

namespace Paxtor.Node;

/// <summary>
/// Finds out whether a new node replaces a crashed one whose session has not expired yet. Calls to the actors of that
/// one fail, so the new node is not ready.
/// </summary>
internal sealed class Predecessors(SerialLoop loop, NodeServices services, string name)
{
    /// <summary>Ends the wait, since a node that does not answer may also be alive behind a firewall.</summary>
    private static readonly TimeSpan Limit = TimeSpan.FromMinutes(1);

    private readonly long begun = loop.Time.GetTimestamp();
    private volatile bool isOver;

    /// <summary>Asks the other hosts of this node's classes, and returns the problem if one does not answer.</summary>
    public async Task<string?> CheckAsync(CancellationToken cancellationToken)
    {
        // The answers need the thread pool.
        if (isOver || services.Starvation.IsStarved || loop.Time.GetElapsedTime(begun) > Limit)
            return null;
        Member[] hosts = await loop.RunOnLoopAsync(() => ValueTask.FromResult(Hosts()))
            .WaitAsync(cancellationToken)
            .ConfigureAwait(false);
        using CancellationTokenSource patience = new(loop.Timeouts.ReadinessProbe, loop.Time);
        bool[] answers = await Task.WhenAll(hosts.Select(h => AnswersAsync(h, patience.Token))).ConfigureAwait(false);
        if (Array.IndexOf(answers, false) is >= 0 and int silent)
            return $"The earlier node {hosts[silent].Name} does not answer. Its actors move when its session expires.";
        isOver = services.Members!.IsLoaded;
        return null;
    }

    private Member[] Hosts() =>
        [
            .. services.Members!.AllSessions.Where(m =>
                m.Incarnation < services.Sessions.Record.Incarnation
                // All hosts have Supervisor in common.
                && m.Classes.Intersect(services.Sessions.Record.Classes).Count() > 1
            ),
        ];

    private async Task<bool> AnswersAsync(Member host, CancellationToken patience)
    {
        if (host.Name == name)
            return false;
        Pid none = new(host.Name, host.Incarnation, long.MaxValue);
        try
        {
            await services.Remoting!.IsAliveAsync(none, takesLeaving: false, patience).ConfigureAwait(false);
            return services.Remoting.IsConnected(none);
        }
        catch (Exception e) when (e is PaxtorException or TimeoutException or OperationCanceledException)
        {
            return false;
        }
    }
}

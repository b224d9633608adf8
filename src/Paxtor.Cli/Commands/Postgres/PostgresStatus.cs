using Paxtor.Cli.Connecting;
using Paxtor.Cli.Printing;
using Paxtor.Node;

namespace Paxtor.Cli.Commands;

/// <summary><c>paxtor status</c> for one PostgreSQL server, which has neither votes nor a log to show.</summary>
internal static class PostgresStatus
{
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(10);

    /// <summary>Waits until the server can be used, or until the time-out.</summary>
    /// <inheritdoc cref="PostgresEngine.ConnectAsync" path="/exception"/>
    public static async Task<ClusterView> ReadAsync(ClientCall call, PostgresEngine engine, TimeSpan timeout)
    {
        long begun = TimeProvider.System.GetTimestamp();
        string? silence = await engine.ConnectAsync(call.Node, timeout, call.Stop).ConfigureAwait(false);
        using PeriodicTimer timer = new(PollInterval);
        PaxtorVoterStatus server;
        do server = (await call.Node.GetVotersAsync(call.Stop).ConfigureAwait(false))[0];
        while (
            !server.HasQuorum
            && TimeProvider.System.GetElapsedTime(begun) < timeout
            && await timer.WaitForNextTickAsync(call.Stop).ConfigureAwait(false)
        );
        return ClusterView.Of(call.Node.Cluster, [server with { Problem = server.Problem ?? silence }]) with
        {
            Health =
                !server.HasQuorum ? "UNAVAILABLE"
                : server.Problem is null ? "healthy"
                : "needs attention",
        };
    }

    public static void Print(ClusterView view)
    {
        PaxtorVoterStatus server = view.Voters[0];
        string figures = view.HasQuorum ? $"; {view.Sessions} sessions, revision {view.Revision}" : "";
        Output.Line($"Cluster {view.Cluster} on PostgreSQL at {server.Endpoint}: {view.Health}{figures}");
        if (server.Problem is { } problem)
            Output.Line(problem);
    }
}

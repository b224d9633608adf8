using System.Globalization;
using Paxtor.Bench.Nodes;
using Paxtor.Bench.Peers;
using Paxtor.Bench.Processes;

namespace Paxtor.Bench.Headline;

/// <summary>A process that runs a <see cref="CallLoop"/>, and the host that it calls, unless calls are local.</summary>
internal sealed class CallSystem(ChildProcess caller, ChildProcess? host) : IAsyncDisposable
{
    /// <summary>Starts Paxtor.</summary>
    public static async Task<CallSystem> StartAsync(string role, string? secret)
    {
        if (role == CallLoop.Local)
            return new CallSystem(await ReadyAsync(ChildProcess.StartSelf(secret, CallerProcess.Verb)), null);
        int port = FreePorts.Find(1)[0];
        ChildProcess host = await ReadyAsync(ChildProcess.StartSelf(secret, CounterProcess.Verb, Text(port)));
        return new CallSystem(
            await ReadyAsync(ChildProcess.StartSelf(secret, CallerProcess.Verb, CounterProcess.VoterOf(port))),
            host
        );
    }

    /// <summary>Starts another actor framework.</summary>
    public static async Task<CallSystem> StartAsync(ActorPeers program, Peer peer, string role)
    {
        string[] ports = [.. FreePorts.Find(2).Select(Text)];
        ChildProcess? host =
            role == CallLoop.Local ? null : await ReadyAsync(program.Start([peer.Word, CallLoop.Host, .. ports]));
        return new CallSystem(await ReadyAsync(program.Start([peer.Word, role, .. ports])), host);
    }

    /// <summary>Returns the number of calls in a second.</summary>
    public async Task<double> RunAsync(int callers, TimeSpan time) =>
        double.Parse(
            await caller.AskAsync(string.Create(CultureInfo.InvariantCulture, $"{callers} {time.TotalSeconds}")),
            CultureInfo.InvariantCulture
        );

    public async ValueTask DisposeAsync()
    {
        await caller.DisposeAsync();
        if (host is not null)
            await host.DisposeAsync();
    }

    private static async Task<ChildProcess> ReadyAsync(ChildProcess process)
    {
        await process.ReadAsync();
        return process;
    }

    private static string Text(int port) => port.ToString(CultureInfo.InvariantCulture);
}

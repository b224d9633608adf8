using System.Globalization;
using Microsoft.Extensions.Logging;
using Paxtor.Etcd;
using Paxtor.PostgreSql;

namespace Paxtor.Workers;

// An application that tests upgrade: NAME ENGINE KEY TIME-TO-LIVE. It contends for a lock like LockWorker. It also
// hosts and calls tallies, and tells each answer: COUNTED tally place host. It must run on the last release too.
internal static class UpgradeWorker
{
    private const int Tallies = 5;

    public static async Task RunAsync(string[] args)
    {
        string engine = args[1];
        PaxtorOptions options = new()
        {
            Name = args[0],
            Listen = "127.0.0.1:0",
            SessionTimeToLive = TimeSpan.FromSeconds(double.Parse(args[3], CultureInfo.InvariantCulture)),
        };
        options.Processes.Add<Tally>();
        if (engine.StartsWith("http", StringComparison.Ordinal))
            options.UseEtcd(engine);
        else if (engine.StartsWith("Host=", StringComparison.Ordinal))
            options.UsePostgreSql(engine);
        else
            options.Quorum.Add(engine);
        using ILoggerFactory logging = LoggerFactory.Create(static l =>
            l.SetMinimumLevel(LogLevel.Warning).AddConsole(static o => o.LogToStandardErrorThreshold = LogLevel.Trace)
        );
        await using PaxtorNode node = await PaxtorNode.StartAsync(options, logging);
        Task contending = Task.Run(() => LockWorker.ContendAsync(node, args[2]));
        using PeriodicTimer pace = new(TimeSpan.FromMilliseconds(20));
        for (int call = 0; !contending.IsCompleted; call++)
        {
            int tally = call % Tallies;
            TallyReply reply = await CountAsync(node, tally, call, pace);
            LockWorker.Tell($"COUNTED {tally} {reply.Place} {reply.Host}");
        }

        await contending;
    }

    /// <summary>Repeats a call after the errors that a restart may cause. Any other one ends the worker.</summary>
    private static async Task<TallyReply> CountAsync(PaxtorNode node, int tally, int call, PeriodicTimer pace)
    {
        ITally actor = node.Processes.Get<ITally>(node.Names.Name(("tally", tally), ProcessSpec.For<Tally>()));
        while (true)
        {
            await pace.WaitForNextTickAsync();
            try
            {
                return await actor.CountAsync(node.Name, call);
            }
            catch (Exception e)
                when (e
                        is CallInterruptedException
                            or NodeUnreachableException
                            or QuorumUnavailableException
                            or TimeoutException
                )
            {
                LockWorker.Tell($"REPEATED {e.GetType().Name}");
            }
        }
    }
}

using System.Globalization;
using Microsoft.Extensions.Logging;

namespace Paxtor.Workers;

// A worker of the process tests: a client node that, again and again, takes a lock, reads a register, and writes it
// plus one with its token. The register is the test, at the other end of standard input and output, one line each way:
//   READ token            -> VALUE n | REFUSED
//   WRITE token n         -> OK | REFUSED
//   ACQUIRED token, RELEASED token, LOST token: told, not answered.
// It ends when its standard input closes.
internal static class LockWorker
{
    public static async Task RunAsync(string[] args)
    {
        string name = args[0];
        string quorum = args[1];
        string key = args[2];
        double timeToLive = double.Parse(args[3], CultureInfo.InvariantCulture);

        PaxtorOptions options = new()
        {
            Name = name,
            SessionTimeToLive = TimeSpan.FromSeconds(timeToLive),
            SessionMargin = TimeSpan.FromMilliseconds(500),
        };
        options.Quorum.Add(quorum);
        if (args.Length > 4)
            options.SecretFile = args[4];
        using ILoggerFactory logging = LoggerFactory.Create(static l =>
            l.SetMinimumLevel(LogLevel.Warning).AddConsole(static o => o.LogToStandardErrorThreshold = LogLevel.Trace)
        );
        await using PaxtorNode node = await PaxtorNode.StartAsync(options, logging);
        await ContendAsync(node, key);
    }

    public static async Task ContendAsync(PaxtorNode node, string key)
    {
        // The work takes time. Workers that only take turns would use all processors while a test waits.
        using PeriodicTimer work = new(TimeSpan.FromMilliseconds(20));
        while (true)
        {
            await using LockHandle held = await node.Locks.AcquireAsync(key);
            long token = held.Token;
            Tell($"ACQUIRED {token}");
            using CancellationTokenRegistration lost = held.Lost.Register(() => Tell($"LOST {token}"));
            if (Ask($"READ {token}") is not { } value)
                return;
            if (value == "REFUSED")
                continue;
            long next = long.Parse(value["VALUE ".Length..], CultureInfo.InvariantCulture) + 1;
            await work.WaitForNextTickAsync();
            if (Ask($"WRITE {token} {next}") is null)
                return;
            Tell($"RELEASED {token}");
        }

        static string? Ask(string line)
        {
            Tell(line);
            return Console.In.ReadLine();
        }
    }

    public static void Tell(string line)
    {
        lock (Console.Out)
        {
            Console.Out.WriteLine(line);
            Console.Out.Flush();
        }
    }
}

using System.Diagnostics;
using System.Globalization;
using Microsoft.Extensions.Logging;
using Paxtor.Etcd;
using Paxtor.PostgreSql;

namespace Paxtor.Workers;

// An owner of locks that crashes in many ways: NAME ENGINE TIME-TO-LIVE. It reads commands, a line each:
//   own KEY                  waits for the lock, and says "OWNED time".
//   stamp FILE THREADS       threads write the time into the file as long as the last lock is held. Says "STAMPED".
//   remember MEGABYTES       uses that much memory.
//   churn                    starts threads that end at once, again and again.
//   run COMMAND              runs a command of the shell, and says "CODE n".
//   start COMMAND            starts one.
//   leave                    stops the node, and says "LEFT".
//   throw, failfast, overflow, exit, return
// It says "WITNESSED ..." when a witness watches it, "NOWITNESS ..." when none can, and "LOST key".
internal static class CrashWorker
{
    public static async Task RunAsync(string[] args)
    {
        List<byte[]> memory = [];
        LockHandle? held = null;
        PaxtorOptions options = new()
        {
            Name = args[0],
            SessionTimeToLive = TimeSpan.FromSeconds(double.Parse(args[2], CultureInfo.InvariantCulture)),
        };
        if (args[1].StartsWith("http://", StringComparison.Ordinal))
            options.UseEtcd(args[1]);
        else if (args[1].StartsWith("Host=", StringComparison.Ordinal))
            options.UsePostgreSql(args[1]);
        else
            options.Quorum.Add(args[1]);
        using ILoggerFactory logging = LoggerFactory.Create(static l =>
            l.SetMinimumLevel(LogLevel.Debug).AddProvider(new WitnessLog(Tell))
        );
        PaxtorNode node = await PaxtorNode.StartAsync(options, logging);
        Tell("READY");
        while (Console.In.ReadLine() is { } line)
        {
            string[] words = line.Split(' ');
            string rest = line[words[0].Length..].TrimStart();
            switch (words[0])
            {
                case "own":
                    held = await node.Locks.AcquireAsync(words[1]);
                    Tell($"OWNED {Stopwatch.GetTimestamp()}");
                    held.Lost.Register(() => Tell($"LOST {words[1]}"));
                    break;
                case "stamp":
                    Stamps.Start(words[1], int.Parse(words[2], CultureInfo.InvariantCulture), held!);
                    Tell("STAMPED");
                    break;
                case "remember":
                    for (int i = int.Parse(rest, CultureInfo.InvariantCulture); i > 0; i--)
                    {
                        memory.Add(new byte[1 << 20]);
                        Array.Fill(memory[^1], (byte)1);
                    }

                    Tell("REMEMBERED");
                    break;
                case "churn":
                    for (int i = 0; i < 2; i++)
                        Churn();
                    break;
                case "run":
                    using (Process process = Process.Start("sh", ["-c", rest]))
                    {
                        process.WaitForExit();
                        Tell($"CODE {process.ExitCode}");
                    }

                    break;
                case "start":
                    Process.Start("sh", ["-c", rest]).Dispose();
                    break;
                case "leave":
                    await node.DisposeAsync();
                    Tell("LEFT");
                    break;
                case "throw":
                    new Thread(static () => throw new InvalidOperationException("A crash for the test.")).Start();
                    break;
                case "failfast":
                    Environment.FailFast("A crash for the test.");
                    break;
                case "overflow":
                    Overflow(0);
                    break;
                case "exit":
                    Environment.Exit(3);
                    break;
                case "return":
                    return;
                default:
                    throw new InvalidOperationException($"There is no command '{words[0]}'.");
            }
        }

        // Each thread starts the next one, so no thread of the process lives long.
        static void Churn() => new Thread(Churn) { IsBackground = true }.Start();

        static long Overflow(long depth) => Overflow(depth + 1) + depth;

        static void Tell(string line)
        {
            lock (Console.Out)
            {
                Console.Out.WriteLine(line);
                Console.Out.Flush();
            }
        }
    }
}

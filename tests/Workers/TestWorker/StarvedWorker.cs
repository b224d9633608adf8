using System.Globalization;
using Microsoft.Extensions.Logging;
using Paxtor.Etcd;
using Paxtor.PostgreSql;

namespace Paxtor.Workers;

// A node of the process tests whose application blocks the thread pool: NAME QUORUM SECRET|none TIME-TO-LIVE. It tells
// on standard output
//   ACQUIRED milliseconds: 100 items of the pool have each waited for a lock (.Result), and hold it.
// KEPT acquisitions slowest-in-milliseconds: for longer than the time to live all threads of the pool were blocked,
// while other work waited and more came.
//     The locks are still held, and others could be acquired and released all the time.
//   LOST: a lock was lost.
// QUORUM may be the URL of etcd. Then SECRET is the password of its user app, and for https:// the files of the
// authority, the certificate and its key follow. It may also be a connection string of PostgreSQL.
// It ends when its standard input closes. Nothing here awaits: the code behind an await may need the thread pool.
internal static class StarvedWorker
{
    public static void Run(string[] args)
    {
        const int Locks = 100;
        TimeSpan timeToLive = TimeSpan.FromSeconds(double.Parse(args[3], CultureInfo.InvariantCulture));
        PaxtorOptions options = new() { Name = args[0], SessionTimeToLive = timeToLive };
        string? secret = args[2] == "none" ? null : args[2];
        if (args[1].StartsWith("http", StringComparison.Ordinal))
        {
            options.UseEtcd(
                new EtcdOptions
                {
                    Endpoints = { args[1] },
                    Prefix = "app/",
                    UserName = secret is null ? null : "app",
                    Password = secret,
                    AuthorityFile = args.ElementAtOrDefault(4),
                    CertificateFile = args.ElementAtOrDefault(5),
                    CertificateKeyFile = args.ElementAtOrDefault(6),
                }
            );
        }
        else if (args[1].StartsWith("Host=", StringComparison.Ordinal))
        {
            options.UsePostgreSql(args[1]);
        }
        else
        {
            options.Durability = DurabilityMode.Memory;
            options.Quorum.Add(args[1]);
            options.Secret = secret;
        }

        using ILoggerFactory logging = LoggerFactory.Create(static l =>
            l.SetMinimumLevel(LogLevel.Warning).AddConsole(static o => o.LogToStandardErrorThreshold = LogLevel.Trace)
        );
        PaxtorNode node = PaxtorNode.StartAsync(options, logging).GetAwaiter().GetResult();
        node.Locks.AcquireAsync($"{args[0]} first").Wait();

        long began = TimeProvider.System.GetTimestamp();
        LockHandle[] held = new LockHandle[Locks];
        using CountdownEvent missing = new(Locks);
        for (int i = 0; i < Locks; i++)
        {
            int number = i;
            ThreadPool.QueueUserWorkItem(_ =>
            {
                held[number] = node.Locks.AcquireAsync($"{args[0]} {number}").Result;
                missing.Signal();
            });
        }

        missing.Wait();
        Tell($"ACQUIRED {ElapsedMilliseconds(began)}");

        using ManualResetEvent never = new(initialState: false);
        for (int i = 0; i < 1000; i++)
            Block();
        int acquired = 0;
        long slowest = 0;
        began = TimeProvider.System.GetTimestamp();
        while (TimeProvider.System.GetElapsedTime(began) < timeToLive * 1.2)
        {
            Block();
            long asked = TimeProvider.System.GetTimestamp();
            LockHandle common = node.Locks.AcquireAsync("common").Result;
            common.DisposeAsync().AsTask().Wait();
            slowest = Math.Max(slowest, ElapsedMilliseconds(asked));
            acquired++;
            never.WaitOne(10);
        }

        Tell(Array.TrueForAll(held, static h => h.IsHeld) ? $"KEPT {acquired} {slowest}" : "LOST");
        Console.In.ReadToEnd();
        Environment.Exit(0);

        void Block() => ThreadPool.QueueUserWorkItem(_ => never.WaitOne());

        static long ElapsedMilliseconds(long since) =>
            (long)TimeProvider.System.GetElapsedTime(since).TotalMilliseconds;

        static void Tell(string line)
        {
            Console.Out.WriteLine(line);
            Console.Out.Flush();
        }
    }
}

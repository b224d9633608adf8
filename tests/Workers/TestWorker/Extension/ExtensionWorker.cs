using System.Diagnostics;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Paxtor.Tests;
using Paxtor.Workers.Extension;

namespace Paxtor.Workers;

// A voter and a client whose application is broken: PORT block|throw POINT... It breaks one extension point after the
// other, and prints its name once the point was called and both nodes have worked in spite of it.
internal static class ExtensionWorker
{
    public static async Task RunAsync(string[] args)
    {
        ThreadPool.SetMinThreads(16, 16);
        Sabotage.Listen();
        string[] points = args[2..];
        // Instruments are created only once, at the start.
        Sabotage? early = points[0] == "instrument" ? new(points[0], args[1] == "block") : null;
        PaxtorNode voter = await StartAsync("voter", args[0]);
        PaxtorNode client = await StartAsync("client", args[0]);
        LockHandle kept = await client.Locks.AcquireAsync("kept");
        await WorkAsync(voter, client);
        foreach (string point in points)
        {
            using Sabotage sabotage = Interlocked.Exchange(ref early, null) ?? new(point, args[1] == "block");
            // An answer that is there before its await needs no scheduler.
            for (Task last = Task.CompletedTask; !sabotage.Reached.IsCompleted; )
            {
                await last;
                last = await Task.WhenAny(sabotage.Reached, Task.Run(() => ProvokeAsync(point, voter, client)));
            }

            await WorkAsync(voter, client);
            kept.ThrowIfLost();
            Console.WriteLine(point);
        }
    }

    private static async Task WorkAsync(PaxtorNode voter, PaxtorNode client)
    {
        using Activity request = new Activity("request").Start();
        foreach (PaxtorNode node in new[] { client, voter, client })
        {
            await using LockHandle held = await node.Locks.AcquireAsync("work");
            if (await node.Names.Get<IBystander>(held.Token).EchoAsync(7) != 7)
                throw new InvalidOperationException("The actor's answer is wrong.");
        }

        await voter.Jobs.RunNowAsync("counted");
        await CountedJob.Runs.WaitAsync();
    }

    private static async Task ProvokeAsync(string point, PaxtorNode voter, PaxtorNode client)
    {
        string key = Guid.NewGuid().ToString();
        switch (point.Split('/'))
        {
            case ["scheduler", string request]:
                await await Task.Factory.StartNew(
                    await PrepareAsync(request, key, client),
                    CancellationToken.None,
                    TaskCreationOptions.None,
                    new SabotagedScheduler(point)
                );
                break;
            case ["context", string request]:
                Func<Task> ask = await PrepareAsync(request, key, client);
                SynchronizationContext.SetSynchronizationContext(new SabotagedContext(point));
                await ask().ConfigureAwait(false);
                break;
            case ["lost-callback"]:
                LockHandle held = await client.Locks.AcquireAsync(key);
                held.Lost.Register(() => Sabotage.At(point));
                await voter.Admin.ReleaseLockAsync(key, held.Token);
                break;
            case ["outgoing-filter"]:
                await voter.Names.Get<IVictim>(key).KeepAsync(fails: false);
                break;
            case ["exception-message"]:
                await voter.Jobs.RunNowAsync("mute");
                await client.Names.Get<IVictim>(key).KeepAsync(fails: true);
                break;
            default:
                await (await client.Locks.AcquireAsync(key)).DisposeAsync();
                await client.Names.Get<IVictim>(key).KeepAsync(fails: false);
                break;
        }
    }

    private static async Task<Func<Task>> PrepareAsync(string request, string key, PaxtorNode node)
    {
        LockOwner owner = node.Locks.CreateOwner();
        LockHandle held = (await owner.LockAsync(key, new LockOptions { Mode = LockMode.Upgradeable })).Handle!;
        IBystander remote = node.Names.Get<IBystander>("known");
        await remote.EchoAsync(0);
        return request switch
        {
            "call" => async () => await remote.EchoAsync(1),
            "acquire" => async () => await node.Locks.AcquireAsync((key, 2)),
            "query" => async () => await node.Locks.WhereIsAsync(key),
            "upgrade" => async () => await held.UpgradeAsync(),
            "release" => async () => await held.DisposeAsync(),
            "owner" => async () => await owner.DisposeAsync(),
            _ => throw new ArgumentException($"There is no request '{request}'."),
        };
    }

    private static async Task<PaxtorNode> StartAsync(string name, string port)
    {
        Extensions extensions = new();
        HostApplicationBuilder builder = Host.CreateEmptyApplicationBuilder(new() { ApplicationName = "worker" });
        builder.Logging.SetMinimumLevel(LogLevel.Debug);
        // By a factory, or the start would take it for a call filter that a client forgot to register.
        builder.Services.AddSingleton<ILoggerProvider>(_ => extensions);
        builder.AddPaxtor(options =>
        {
            options.Patient().Name = $"{name}@127.0.0.1";
            options.Durability = DurabilityMode.Memory;
            options.Quorum.Add(name == "voter" ? PaxtorOptions.SingleQuorum : $"voter@127.0.0.1:{port}");
            options.Listen = name == "voter" ? $"127.0.0.1:{port}" : null;
        });
        if (name == "voter")
        {
            Schedule never = Schedule.Every(TimeSpan.FromDays(300));
            builder
                .Services.AddSingleton<IIncomingCallFilter>(extensions)
                .AddSingleton<IOutgoingCallFilter>(extensions)
                .AddClusterSingleton<CountedJob>("counted", never)
                .AddClusterSingleton<MuteJob>("mute", never);
        }

        builder.Services.AddProcess<Bystander>(static o => o.Placement = OnVoter);
        builder.Services.AddProcess<Victim>(o =>
        {
            o.StateStore = extensions;
            o.Placement = static all => Sabotage.At("placement", OnVoter(all));
        });
        IHost host = builder.Build();
        await host.StartAsync();
        return host.Services.GetRequiredService<PaxtorNode>();
    }

    private static NameCandidate OnVoter(IReadOnlyList<NameCandidate> all) => all.MaxBy(static c => c.Member.Name)!;
}

using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Paxtor.Cli.Printing;

namespace Paxtor.Cli.Demo;

/// <summary>
/// A host of the <see cref="NameDemo"/>: an application with a process class and a hosted singleton. It reads commands
/// as lines on its standard input: <c>first</c> (start the named process here), <c>call</c> (call it repeatedly) and
/// <c>stop</c>. It also ends when its standard input closes.
/// </summary>
internal sealed class DemoHost(Action<PaxtorOptions> configure)
{
    public const string First = "first";
    public const string Call = "call";
    public const string Stop = "stop";

    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(100);

    public async Task<int> RunAsync()
    {
        HostApplicationBuilder builder = Host.CreateEmptyApplicationBuilder(
            new HostApplicationBuilderSettings { ApplicationName = "demo" }
        );
        builder
            .Logging.SetMinimumLevel(LogLevel.Warning)
            .AddConsole(static o => o.LogToStandardErrorThreshold = LogLevel.Trace);
        builder.AddPaxtor(configure);
        builder.Services.AddProcess<Tickets>();
        builder.Services.AddClusterSingleton<DemoSingleton>(DemoSingleton.Key);
        using IHost host = builder.Build();
        await host.StartAsync().ConfigureAwait(false);
        DemoEvent.Write(DemoEventKind.Ready);

        PaxtorNode node = host.Services.GetRequiredService<PaxtorNode>();
        _ = DemoEvent.WhenWitnessedAsync(node);
        using CancellationTokenSource stop = new();
        Task calls = Task.CompletedTask;
        // Not Console.In: its asynchronous methods block.
        using StreamReader input = new(Console.OpenStandardInput());
        while (await input.ReadLineAsync(CancellationToken.None).ConfigureAwait(false) is { } line && line != Stop)
        {
            if (line == First)
                await node
                    .Names.Permanent.WhereIsAsync(Tickets.Key, ProcessSpec.For<Tickets>(), Here(node))
                    .ConfigureAwait(false);
            else if (line == Call)
                calls = CallAsync(node, stop.Token);
        }

#pragma warning disable VSTHRD103 // Nothing that is registered there takes long.
        stop.Cancel();
#pragma warning restore VSTHRD103
        await calls.ConfigureAwait(false);
        await host.StopAsync().ConfigureAwait(false);
        return ExitCodes.Ok;
    }

    private static NameOptions Here(PaxtorNode node) =>
        new() { Placement = candidates => candidates.First(c => c.Member.Name == node.Name) };

    /// <summary>Takes tickets from the named process, whichever node runs it.</summary>
    private static async Task CallAsync(PaxtorNode node, CancellationToken stop)
    {
        ITickets tickets = node.Processes.Get<ITickets>(
            node.Names.Name(
                Tickets.Key,
                ProcessSpec.For<Tickets>(),
                new NameOptions { Restart = NameRestart.Permanent }
            )
        );
        while (!stop.IsCancellationRequested)
        {
            try
            {
                Ticket ticket = await tickets.NextAsync().ConfigureAwait(false);
                DemoEvent.Write(DemoEventKind.Answered, ticket.Token, ticket.Number);
            }
            catch (PaxtorException e)
                when (e is NodeUnreachableException or ProcessNotFoundException or QuorumUnavailableException)
            {
                // Certainly no ticket was given. The next round asks for it.
            }
            catch (Exception e) when (e is CallInterruptedException or TimeoutException)
            {
                DemoEvent.Write(DemoEventKind.Unknown);
            }

            await Task.Delay(Pause, TimeProvider.System, stop).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }
}

/// <summary>The demo's hosted singleton: an ordinary background service that regularly reports that it runs.</summary>
internal sealed class DemoSingleton(SingletonTenure tenure) : BackgroundService
{
    /// <summary>Its key.</summary>
    public const string Key = "demo/herald";

    private static readonly TimeSpan Beat = TimeSpan.FromMilliseconds(50);

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        DemoEvent.Write(DemoEventKind.SingletonBegan, tenure.Token);
        using PeriodicTimer beat = new(Beat);
        while (await beat.WaitForNextTickAsync(stoppingToken).ConfigureAwait(false))
        {
            if (tenure.IsHeld)
                DemoEvent.Write(DemoEventKind.SingletonAlive, tenure.Token);
        }
    }
}

using Microsoft.Extensions.DependencyInjection;
using Paxtor.Tests.Hosting;

namespace Paxtor.Tests.Lifetime;

/// <summary>A reminder whose handler returns because it was cancelled is not handled.</summary>
public sealed class CancelledReminderTests : IAsyncLifetime
{
    private readonly TestVoter voter = new();
    private readonly Desk desk = new();

    public async ValueTask InitializeAsync() => await voter.StartAsync();

    public ValueTask DisposeAsync()
    {
        desk.Finish();
        return voter.DisposeAsync();
    }

    [Theory]
    [InlineData("kill", true)]
    [InlineData("signal", true)]
    [InlineData("link", true)]
    [InlineData("loss", true)]
    [InlineData("signal, then its own exit", true)]
    [InlineData("its own exit", false)]
    [InlineData("its own signal", false)]
    public async Task Reminder_IsKept_UnlessItsActorHasChosenToExit(string cause, bool isKept)
    {
        await using Instance only = await new Instance(voter, desk, static s => s.AddProcess<Clerk>()).StartAsync();
        ProcessContext actor = await BeginReminderAsync(only);
        // The next activation only counts its reminders.
        only.Node.SetTakesWork(false);
        IProcesses processes = only.Node.Processes;
        switch (cause)
        {
            case "kill":
                processes.Exit(actor.Self, ExitReason.Killed);
                break;
            case "signal":
                processes.Exit(actor.Self, ExitReason.Shutdown);
                break;
            case "link":
                ProcessContext partner = await ActivateAsync(only, "partner");
                partner.Link(actor.Self);
                partner.Exit(ExitReason.Custom("broken"));
                break;
            case "loss":
                only.LoseSession();
                break;
            case "signal, then its own exit":
                processes.Exit(actor.Self, ExitReason.Shutdown);
                actor.Exit();
                break;
            case "its own exit":
                actor.Exit(ExitReason.Custom("done"));
                break;
            default:
                actor.Processes.Exit(actor.Self, ExitReason.Normal);
                break;
        }

        await Wait.UntilAsync(() => desk.Turns[0].Token.IsCancellationRequested);
        desk.Finish();
        await processes.WaitForExitAsync(actor.Self);
        Assert.Equal(isKept ? 1 : 0, await only.Clerk("a").CountRemindersAsync());
    }

    [Fact]
    public async Task Reminder_ThatOutlastsItsTimeInAShutdown_IsKept()
    {
        static void Add(IServiceCollection s) => s.AddProcess<Clerk>();
        await using Instance first = await new Instance(voter, desk, Add).StartAsync();
        ProcessContext actor = await BeginReminderAsync(first);
        Task stop = first.Host.StopAsync();
        await Wait.UntilAsync(() => actor.Stopping.IsCancellationRequested);
        first.Node.ProcessRuntime.StopRest();
        desk.Finish();
        await stop;

        // Its host does not start, so it delivers no reminder.
        await using Instance next = new(voter, desk, Add);
        Assert.Equal(1, await next.Clerk("a").CountRemindersAsync());
        Assert.False(first.Log.Has("Error:"), first.Log.ToString());
    }

    private static async Task<ProcessContext> ActivateAsync(Instance host, string key)
    {
        await host.Clerk(key).WhereAsync();
        Pid? pid = await host.Node.Names.LookupAsync<IClerk>(key);
        return host.Node.ProcessRuntime.Find(pid!.Value)!;
    }

    private async Task<ProcessContext> BeginReminderAsync(Instance host)
    {
        ProcessContext actor = await ActivateAsync(host, "a");
        await host.Clerk("a").ArrangeAsync(Handler.Reminder);
        await desk.TurnAsync(1);
        return actor;
    }
}

using Microsoft.Extensions.Hosting;
using Paxtor;

namespace ShopApp;

/// <summary>What every method, reminder, job and singleton does: it waits at its gate, and saves a row.</summary>
internal sealed class Work(ShopContext shop, Gates gates)
{
    /// <param name="kind">The name of the gate.</param>
    /// <param name="id">The same for all attempts of one run.</param>
    /// <param name="cancellationToken">None for the kinds that ignore their token, or have none.</param>
    public async Task RunAsync(string kind, string id, CancellationToken cancellationToken)
    {
        Console.WriteLine($"begun {kind} {id}");
        await gates.PassAsync(kind, cancellationToken);
        shop.ChangeTracker.Clear();
        shop.Receipts.Add(new Receipt(Guid.NewGuid(), $"{kind} {id}"));
        await shop.SaveChangesAsync(cancellationToken);
        Console.WriteLine($"finished {kind} {id}");
    }
}

internal interface IClerk
{
    ValueTask<string> WhereAsync();

    ValueTask RemindAsync(string id);

    ValueTask<int> CountRemindersAsync();
}

[ProcessContract("token-clerk")]
internal interface ITokenClerk : IClerk
{
    ValueTask WorkAsync(string id, CancellationToken cancellationToken = default);
}

[ProcessContract("plain-clerk")]
internal interface IPlainClerk : IClerk
{
    ValueTask WorkAsync(string id);
}

internal abstract class Clerk(PaxtorNode node, ProcessContext context) : IClerk, IProcessStop
{
    public ValueTask<string> WhereAsync()
    {
        Console.WriteLine("located");
        return new(node.Name);
    }

    public ValueTask RemindAsync(string id) => context.RemindAsync(id, Schedule.In(TimeSpan.FromMilliseconds(1)));

    public ValueTask<int> CountRemindersAsync() => new(context.GetReminders().Count);

    public ValueTask OnStopAsync(ExitReason reason, CancellationToken cancellationToken)
    {
        Console.WriteLine("deactivated");
        return ValueTask.CompletedTask;
    }
}

[Process("token-clerk")]
internal sealed class TokenClerk(Work work, PaxtorNode node, ProcessContext context)
    : Clerk(node, context),
        ITokenClerk,
        IReminderHandler
{
    public async ValueTask WorkAsync(string id, CancellationToken cancellationToken) =>
        await work.RunAsync("token-method", id, cancellationToken);

    public async ValueTask OnReminderAsync(Reminder reminder, CancellationToken cancellationToken) =>
        await work.RunAsync("token-reminder", reminder.Name, cancellationToken);
}

[Process("plain-clerk")]
internal sealed class PlainClerk(Work work, PaxtorNode node, ProcessContext context)
    : Clerk(node, context),
        IPlainClerk,
        IReminderHandler
{
    public async ValueTask WorkAsync(string id) => await work.RunAsync("plain-method", id, CancellationToken.None);

    public async ValueTask OnReminderAsync(Reminder reminder, CancellationToken cancellationToken) =>
        await work.RunAsync("plain-reminder", reminder.Name, CancellationToken.None);
}

internal sealed class TokenJob(Work work, SingletonTenure tenure) : BackgroundService
{
    protected override Task ExecuteAsync(CancellationToken stoppingToken) =>
        work.RunAsync("token-job", $"{tenure.Due:O}", stoppingToken);
}

internal sealed class PlainJob(Work work, SingletonTenure tenure) : BackgroundService
{
    protected override Task ExecuteAsync(CancellationToken stoppingToken) =>
        work.RunAsync("plain-job", $"{tenure.Due:O}", CancellationToken.None);
}

internal sealed class Singleton(Work work) : BackgroundService
{
    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        using PeriodicTimer timer = new(TimeSpan.FromSeconds(1));
        do
        {
            await work.RunAsync("singleton", $"{Guid.NewGuid()}", stoppingToken);
        } while (await timer.WaitForNextTickAsync(stoppingToken));
    }
}

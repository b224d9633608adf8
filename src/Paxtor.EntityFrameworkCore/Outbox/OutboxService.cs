using System.Transactions;
using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging.Abstractions;
using Paxtor.JobQueues;

namespace Paxtor.EntityFrameworkCore;

/// <summary>Lists an application's databases, and passes each save to the <see cref="RelayLoop"/> of its own.</summary>
internal sealed class OutboxService : BackgroundService
{
    private const int PollsPerListing = 6;

    private readonly OutboxSource[] sources;
    private readonly IServiceProvider services;
    private readonly OutboxTarget[] targets;
    private readonly UnlistedDatabases unlisted;
    private readonly SaveSignal unlistedSaves;
    private volatile RelayLoops? loops;

    public OutboxService(OutboxSource[] sources, IServiceProvider services)
    {
        this.sources = sources;
        this.services = services;
        targets = [.. OutboxTarget.AllOf(services)];
        Time = targets.FirstOrDefault()?.Time ?? TimeProvider.System;
        unlisted = new UnlistedDatabases(targets.FirstOrDefault()?.Log ?? NullLogger.Instance, Time);
        unlistedSaves = new SaveSignal(Time);
    }

    public TimeSpan PollInterval { get; set; } = TimeSpan.FromSeconds(5);

    private TimeProvider Time { get; }

    public bool Serves(DbContext context) => sources.Any(source => source.ContextType.IsInstanceOfType(context));

    public void WakeAfterSave(DbContext context)
    {
        if (targets.Length == 0)
            return;
        context.SavedChanges -= OnSaved; // One subscription serves all jobs of a save.
        context.SavedChanges += OnSaved;
    }

    public OutboxCounts Count()
    {
        List<RelayLoop> all = loops?.Of(sources) ?? [];
        int failing = all.Count(static loop => loop.Relay.IsFailing);
        return new OutboxCounts(all.Count - failing, failing + sources.Sum(static s => s.Errors), unlisted.Count);
    }

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        if (targets.Length == 0)
            return;
        RelayLoops running = new(targets, PollInterval);
        loops = running;
        OutboxTelemetry.Publish(this, Count);
        try
        {
            // Another hosted service may be the one that migrates the database.
            CancellationToken started = services.GetRequiredService<IHostApplicationLifetime>().ApplicationStarted;
            await Task.Delay(Timeout.InfiniteTimeSpan, Time, started)
                .WaitAsync(stoppingToken)
                .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ForceYielding);
            while (!stoppingToken.IsCancellationRequested)
            {
                await ListAsync(running, stoppingToken).ConfigureAwait(false);
                await WaitForListingAsync(stoppingToken).ConfigureAwait(false);
            }
        }
        catch (Exception) when (stoppingToken.IsCancellationRequested)
        {
            // The application's functions may report the cancellation with their own exceptions.
        }
        finally
        {
            OutboxTelemetry.Withdraw(this);
            await running.StopAsync().ConfigureAwait(false);
        }
    }

    private async Task ListAsync(RelayLoops running, CancellationToken stoppingToken)
    {
        unlistedSaves.Reset();
        long listedAt = Time.GetTimestamp();

        // Each list of tenants takes effect by itself, since another may take long.
        IEnumerable<OutboxSource[]> groups = sources
            .Where(static source => source is not SingleSource)
            .Select(static source => new[] { source })
            .Append([.. sources.OfType<SingleSource>()]);
        await Task.WhenAll(groups.Select(UpdateAsync)).ConfigureAwait(false);
        unlisted.Resolve(running, listedAt);

        async Task UpdateAsync(OutboxSource[] group)
        {
            List<(OutboxSource, Dictionary<string, OutboxDatabase>)> lists = [];
            foreach (OutboxSource source in group)
            {
                if (await source.ListAsync(targets[0].Log, Time, stoppingToken).ConfigureAwait(false) is { } databases)
                    lists.Add((source, databases));
            }

            running.Update(lists);
        }
    }

    /// <summary>
    /// A new tenant may get its first job before it is in the list. So the first save to an unlisted database is
    /// followed by listings at doubling intervals. All intervals grow with the list, since each tenant costs a context.
    /// </summary>
    private async Task WaitForListingAsync(CancellationToken stoppingToken)
    {
        double scale = Math.Max(1, sources.Sum(static source => source.Tenants) / 1000.0);
        TimeSpan pause = TimeSpan.FromSeconds(scale);
        TimeSpan longest = TimeSpan.FromTicks((long)(PollInterval.Ticks * PollsPerListing * scale));
        TimeSpan sinceSave = unlisted.SinceLatestAddition;
        Task due = unlistedSaves.WaitAsync(sinceSave < longest ? sinceSave : longest, stoppingToken);
        await Task.WhenAll(due, Task.Delay(pause, Time, stoppingToken)).ConfigureAwait(false);
    }

    private void OnSaved(object? sender, SavedChangesEventArgs e)
    {
        DbContext context = (DbContext)sender!;
        context.SavedChanges -= OnSaved;
        bool isInTransaction =
            context.Database.CurrentTransaction is not null
            || context.Database.GetEnlistedTransaction() is not null
            || Transaction.Current is not null;
        OutboxAddress address = OutboxAddress.Of(context);
        if (loops?.TryWake(address, isInTransaction) == true)
            return;
        if (unlisted.Add(address, context.GetType(), isInTransaction))
            unlistedSaves.Set();

        // A relay may know the database by another name, as when only the application connects through a proxy.
        IEnumerable<OutboxSource> singles = sources
            .OfType<SingleSource>()
            .Where(source => source.ContextType.IsInstanceOfType(context));
        foreach (RelayLoop loop in loops?.Of(singles) ?? [])
            loop.Wake(isInTransaction, isCertain: false);
    }
}

using System.Globalization;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace Paxtor.Fixtures;

/// <summary>What the application does both with the release that writes and with the code that reads.</summary>
public static class Application
{
    /// <summary>Returns a line for each request for a lock and for each name, with all that the API shows.</summary>
    public static async Task<List<string>> ListAsync(PaxtorNode node)
    {
        List<string> lines = [];
        await foreach (LockQueue queue in node.ListLocksAsync())
        {
            foreach (LockQueueEntry entry in queue.Entries)
            {
                string line =
                    $"lock {queue.Key} {entry.Pid} token={entry.Token} holds={entry.IsHolder}"
                    + $" asked={Time(entry.AskedAt)} since={Time(entry.OwnsSince)}";
                if (entry.Mode != LockMode.Exclusive)
                    line += $" mode={entry.Mode} upgrading={entry.IsUpgrading}";
                if (entry.CallerPids.Count > 0)
                    line += $" callers={string.Join(',', entry.CallerPids)} call={entry.Call}";
                lines.Add(line);
            }
        }

        await foreach (NameInfo name in node.Names.ListAsync())
            lines.Add(
                $"name {name.Key} {name.Class} {name.Restart} pid={name.Pid} token={name.Token}"
                    + $" since={Time(name.Since)} restarts={name.Restarts}"
            );
        lines.Sort(StringComparer.Ordinal);
        return lines;
    }

    /// <summary>Returns a new fencing token.</summary>
    public static async Task<long> NextTokenAsync(PaxtorNode node)
    {
        await using LockHandle held = await node.Locks.AcquireAsync("next token");
        return held.Token;
    }

    /// <summary>Runs the singleton <see cref="Report"/> some times.</summary>
    /// <returns>The state that the first run has found.</returns>
    public static async Task<Basket?> RunReportAsync(Action<PaxtorOptions> configure, int runs, TimeSpan limit)
    {
        List<Basket?> found = [];
        TaskCompletionSource done = new(TaskCreationOptions.RunContinuationsAsynchronously);
        HostApplicationBuilder builder = Host.CreateEmptyApplicationBuilder(null);
        builder.Services.AddPaxtor(configure);
        builder.Services.AddSingleton<Action<Basket?>>(state =>
        {
            found.Add(state);
            if (found.Count == runs)
                done.SetResult();
        });
        builder.Services.AddClusterSingleton<Report>("report", Schedule.Every(TimeSpan.FromSeconds(1)), static o =>
            o.StateVersion = 4
        );
        using IHost host = builder.Build();
        await host.StartAsync();
        await done.Task.WaitAsync(limit);
        await host.StopAsync();
        return found[0];
    }

    private static string Time(DateTimeOffset? time) =>
        time?.ToUnixTimeMilliseconds().ToString(CultureInfo.InvariantCulture) ?? "";
}

using System.Collections.Concurrent;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Paxtor;

namespace ShopApp;

/// <summary>Lets a test keep work in progress. Only the migration's gate is closed at the start.</summary>
internal sealed class Gates
{
    private readonly ConcurrentDictionary<string, TaskCompletionSource> closed = new();

    public Gates() => Close("migration");

    public void Close(string kind) => closed.TryAdd(kind, new(TaskCreationOptions.RunContinuationsAsynchronously));

    public void Open(string kind)
    {
        if (closed.TryRemove(kind, out TaskCompletionSource? gate))
            gate.SetResult();
    }

    public Task PassAsync(string kind, CancellationToken cancellationToken)
    {
        if (!closed.TryGetValue(kind, out TaskCompletionSource? gate))
            return Task.CompletedTask;
        Console.WriteLine($"held {kind}");
        return gate.Task.WaitAsync(cancellationToken);
    }
}

/// <summary>Runs a test's commands, each without waiting for the others. It stands in for web requests.</summary>
internal sealed class Remote(INames names, HealthCheckService health, Gates gates)
{
    public async Task ServeAsync()
    {
        using StreamReader input = new(Console.OpenStandardInput());
        while (await input.ReadLineAsync() is { } line)
            _ = AnswerAsync(line);
    }

    /// <summary>The first word of a line identifies its answer.</summary>
    private async Task AnswerAsync(string line)
    {
        string[] words = line.Split(' ');
        try
        {
            Console.WriteLine($"answer {words[0]} {await RunAsync(words[1..])}");
        }
        catch (Exception e)
        {
            Console.WriteLine($"answer {words[0]} {e.GetType().Name}: {e.Message}");
        }
    }

    private async Task<object> RunAsync(string[] command)
    {
        switch (command)
        {
            case ["ready"]:
                return (await health.CheckHealthAsync(static c => c.Tags.Contains("ready"))).Status;
            case ["locate", var kind, var key]:
                return await Clerk(kind, key).WhereAsync();
            case ["reminders", var kind, var key]:
                return await Clerk(kind, key).CountRemindersAsync();
            case ["close", .. var kinds]:
                Array.ForEach(kinds, gates.Close);
                break;
            case ["open", .. var kinds]:
                Array.ForEach(kinds, gates.Open);
                break;
            case ["start", "token-method", var key, var id]:
                await names.Get<ITokenClerk>(key).WorkAsync(id);
                break;
            case ["start", "plain-method", var key, var id]:
                await names.Get<IPlainClerk>(key).WorkAsync(id);
                break;
            case ["start", "token-reminder" or "plain-reminder", var key, var id]:
                await Clerk(command[1], key).RemindAsync(id);
                break;
            default:
                throw new ArgumentException("There is no such command.", nameof(command));
        }

        return "ok";
    }

    private IClerk Clerk(string kind, string key) =>
        kind.StartsWith("token", StringComparison.Ordinal) ? names.Get<ITokenClerk>(key) : names.Get<IPlainClerk>(key);
}

using System.Text;
using Xunit;

namespace Paxtor.Tests.States;

/// <summary>
/// Processes of one name that replace each other while they save. None notices that it was replaced, except by the
/// store. Each save adds an entry to the state.
/// </summary>
public sealed class OwnerRun(IStateStore store, LockKey name)
{
    private readonly Lock gate = new();
    private readonly List<string> acknowledged = [];
    private readonly List<string> refused = [];
    private long tokens;

    /// <summary>The number of saves that were acknowledged.</summary>
    public int Saves
    {
        get
        {
            lock (gate)
                return acknowledged.Count;
        }
    }

    /// <summary>The number of exceptions of the store.</summary>
    public int Errors { get; private set; }

    /// <summary>Runs four owners at a time, and checks the state in the end.</summary>
    /// <param name="isEnough">Whether to end. It is asked after each save.</param>
    public async Task RunAsync(Func<bool> isEnough)
    {
        await Task.WhenAll(
            Enumerable
                .Range(0, 4)
                .Select(_ =>
                    Task.Run(async () =>
                    {
                        while (!isEnough())
                            await OwnAsync(isEnough);
                    })
                )
        );
        StoredState last = await RepeatAsync(() => store.OpenAsync(name, Interlocked.Increment(ref tokens)))
            ?? throw new InvalidOperationException("A greater token was never given.");
        string[] entries = Entries(last);
        Assert.Equal(entries.Length, last.Number);
        Assert.Equal(entries.Length, entries.Distinct(StringComparer.Ordinal).Count());
        Assert.Empty(acknowledged.Except(entries, StringComparer.Ordinal));
        Assert.Empty(refused.Intersect(entries, StringComparer.Ordinal));
    }

    private static string[] Entries(StoredState state) =>
        Encoding.UTF8.GetString(state.State.Span).Split('\n', StringSplitOptions.RemoveEmptyEntries);

    /// <summary>One process: it opens the state, and saves until it is replaced, or ten times.</summary>
    private async Task OwnAsync(Func<bool> isEnough)
    {
        long token = Interlocked.Increment(ref tokens);
        if (await RepeatAsync(() => store.OpenAsync(name, token)) is not { } state)
            return;
        for (int i = 0; i < 10 && !isEnough(); i++)
        {
            string entry = $"{token}.{i}";
            state = new StoredState(
                state.Number + 1,
                Encoding.UTF8.GetBytes(string.Concat(Entries(state).Append(entry).Select(static e => e + "\n")))
            );
            int before = Errors;
            bool isSaved = await RepeatAsync(() => store.SaveAsync(name, token, state.Number, state.State));
            lock (gate)
            {
                if (isSaved)
                    acknowledged.Add(entry);
                // After an error, an earlier copy of the save may have committed.
                else if (Errors == before)
                    refused.Add(entry);
            }

            if (!isSaved)
                return;
        }
    }

    private Task<T> RepeatAsync<T>(Func<ValueTask<T>> request) =>
        Wait.RetryAsync(
            () => request().AsTask(),
            _ =>
            {
                lock (gate)
                    Errors++;
                return true;
            }
        );
}

using System.Text;
using Paxtor.AspNetCore.Dashboard;
using Paxtor.Node;
using Paxtor.State;
using Paxtor.Testing;

namespace Paxtor.AspNetCore.Tests.Dashboard;

public sealed class ActorStateTests
{
    [Theory]
    [InlineData("{\"a\":\"\u202e\"}", "json", "{\"a\":\"\\u202e\"}")]
    [InlineData("{} {}", "text", "{} {}")]
    [InlineData("", "text", "")]
    [InlineData("\b\u0001", "binary", "0801")]
    public void State_IsShownInItsFormat(string state, string format, string text)
    {
        StateText shown = StateText.Of(Encoding.UTF8.GetBytes(state), 0);
        Assert.Equal((format, text), (shown.Format, shown.Text));
    }

    [Fact]
    public void LargeState_IsCutBetweenCharacters()
    {
        StateText shown = StateText.Of(Encoding.UTF8.GetBytes($"\"{new string('é', 100_000)}\""), 0);
        Assert.Equal(("json", 200_002, StateText.MaxTextBytes - 1), (shown.Format, shown.Bytes, shown.ShownBytes));
        Assert.EndsWith("é", shown.Text, StringComparison.Ordinal);
    }

    [Fact]
    public void FailedReminder_IsDueAtItsRetry()
    {
        Schedule hourly = Schedule.Every(TimeSpan.FromHours(1));
        ReminderRecord failed = new ReminderRecord("failed", hourly, 1_000).Failed(2_000, TimeSpan.FromSeconds(7));
        ActorState state = ActorState.Of(new StateRecord { Reminders = [failed, new("next", hourly, 5_000)] }, null);
        Assert.Equal(
            [("next", 5, 0), ("failed", 9, 1)],
            state.Reminders.Select(static r => (r.Name, (int)r.Due.ToUnixTimeSeconds(), r.Failures))
        );
    }

    [Fact]
    public async Task Search_FindsAKeyInAllClasses_WhateverItsType()
    {
        await using TestCluster cluster = new();
        PaxtorNode node = await cluster.StartNodeAsync("a@x");
        Guid id = new("7c9e6679-7425-40de-944b-e07fc1f90ae7");
        LockKey[] keys = [("cart", "42"), ("cart", "ada"), ("order", 41), ("order", 42), ("user", id), "42", "other"];
        foreach (LockKey key in keys)
            await node.Admin.States.ChangeAsync(new StateAddress(key, false), static _ => new StateRecord
            {
                Value = "1"u8.ToArray(),
            });

        Assert.Equal(["\"42\"", "(\"cart\", \"42\")", "(\"order\", 42)"], await FindAsync("42"));
        Assert.Equal([keys[4].ToString()], await FindAsync(id.ToString()));
        Assert.Equal(["(\"elsewhere\", 1)"], await FindAsync("(\"elsewhere\", 1)"));
        Assert.Empty(await FindAsync(new string('x', StoredActors.MaxSearchChars)));
        Assert.Equal(keys.Length, (await FindAsync(null)).Length);
        await Assert.ThrowsAsync<FormatException>(() => FindAsync(new string('x', StoredActors.MaxSearchChars + 1)));
        Assert.Null((await ActorState.ReadAsync(node, $"\"{new string('x', 5_000)}\"", CancellationToken.None)).Value);

        async Task<string[]> FindAsync(string? search)
        {
            StoredActors found = await StoredActors.FindAsync(node, search, CancellationToken.None);
            Assert.False(found.IsPartial);
            return [.. found.Keys.Order(StringComparer.Ordinal)];
        }
    }
}

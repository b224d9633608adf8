using System.Text;
using Xunit;

namespace Paxtor.Tests.States;

/// <summary>What every <see cref="IStateStore"/> must do. A test class of the store derives from it.</summary>
public abstract class StateStoreConformance : IAsyncLifetime
{
    private static int names;
    private readonly LockKey name = Name();

    protected abstract IStateStore Store { get; }

    public async ValueTask InitializeAsync() => await Store.GetIdAsync();

    public virtual ValueTask DisposeAsync()
    {
        GC.SuppressFinalize(this);
        return ValueTask.CompletedTask;
    }

    [Fact]
    public async Task NewName_IsEmpty_AndWhatIsSaved_IsReadByTheNextProcess()
    {
        Assert.Equal((0, ""), await OpenAsync(10));
        Assert.True(await SaveAsync(10, 1, "one"));
        Assert.True(await SaveAsync(10, 2, "two"));
        Assert.Equal((2, "two"), await OpenAsync(11));
        Assert.True(await SaveAsync(11, 3, "three"));
        Assert.Equal((3, "three"), await OpenAsync(11));
    }

    [Fact]
    public async Task OldProcess_SavesAndReadsNothing_OnceTheNextHasOpened()
    {
        await OpenAsync(10);
        Assert.True(await SaveAsync(10, 1, "old"));
        Assert.Equal((1, "old"), await OpenAsync(20));
        Assert.False(await SaveAsync(10, 1, "late"));
        Assert.False(await SaveAsync(10, 2, "late"));
        Assert.Null(await Store.OpenAsync(name, 10));
        Assert.Null(await Store.OpenAsync(name, 19));
        Assert.Equal((1, "old"), await OpenAsync(20));
    }

    [Fact]
    public async Task TokenThatHasNotOpened_SavesNothing()
    {
        Assert.False(await SaveAsync(10, 1, "unopened"));
        await OpenAsync(10);
        Assert.False(await SaveAsync(11, 1, "unopened"));
        Assert.Equal((0, ""), await OpenAsync(10));
    }

    [Fact]
    public async Task SaveThatIsRepeated_CountsOnce_AndALateCopyChangesNothing()
    {
        await OpenAsync(10);
        Assert.True(await SaveAsync(10, 1, "one"));
        Assert.True(await SaveAsync(10, 1, "one"));
        Assert.Equal((1, "one"), await OpenAsync(10));
        Assert.True(await SaveAsync(10, 2, "two"));
        Assert.False(await SaveAsync(10, 1, "one"));
        Assert.False(await SaveAsync(10, 4, "four"));
        Assert.Equal((2, "two"), await OpenAsync(10));
    }

    [Fact]
    public async Task Deleted_KeepsTheFence()
    {
        await OpenAsync(10);
        Assert.True(await SaveAsync(10, 1, "one"));
        Assert.True(await SaveAsync(10, 2, ""));
        Assert.Equal((2, ""), await OpenAsync(11));
        Assert.False(await SaveAsync(10, 1, "one"));
        Assert.False(await SaveAsync(10, 3, "back"));
        Assert.Equal((2, ""), await OpenAsync(11));
    }

    [Fact]
    public async Task Names_AreApart_WhateverTheirValues()
    {
        LockKey[] keys =
        [
            "1",
            1,
            1m,
            1d,
            '1',
            "",
            "a'b\"c\\d\0e\u0001€😀",
            "ada",
            "Ada",
            "ada ",
            new byte[] { 0, 255 },
            new string('n', 1000),
        ];
        for (int i = 0; i < keys.Length; i++)
        {
            keys[i] = LockKey.Tuple(name, keys[i]);
            Assert.NotNull(await Store.OpenAsync(keys[i], 5));
            Assert.True(await Store.SaveAsync(keys[i], 5, 1, new byte[] { (byte)i }));
        }

        for (int i = 0; i < keys.Length; i++)
            Assert.Equal([(byte)i], (await Store.OpenAsync(keys[i], 6))!.State.ToArray());
    }

    [Fact]
    public async Task LargeState_IsReadAsItWasSaved()
    {
        byte[] large = new byte[5 << 20];
        new Random(1).NextBytes(large);
        await Store.OpenAsync(name, 1);
        Assert.True(await Store.SaveAsync(name, 1, 1, large));
        StoredState? read = await Store.OpenAsync(name, 2);
        Assert.True(large.AsSpan().SequenceEqual(read!.State.Span));
    }

    [Fact]
    public async Task Listing_HasTheNamesOfAPrefixThatHaveAState()
    {
        LockKey[] saved = [(name, "%"), (name, "a'\"\0😀"), (name, 1)];
        foreach (LockKey key in saved.Append((Name(), 1)))
        {
            await Store.OpenAsync(key, 1);
            await Store.SaveAsync(key, 1, 1, new byte[1]);
        }

        await Store.OpenAsync((name, "opened only"), 1);
        IReadOnlyList<LockKey> first = await Store.ListNamesAsync($"({name}, ", null, 2);
        IReadOnlyList<LockKey> rest = await Store.ListNamesAsync($"({name}, ", $"{first[^1]}", 2);
        Assert.Equal((2, 1), (first.Count, rest.Count));
        Assert.Equal(saved.ToHashSet(), [.. first, .. rest]);
        Assert.Empty(await Store.ListNamesAsync($"({name}, ", $"{rest[^1]}", 2));
    }

    [Fact]
    public async Task Id_StaysTheSame() => Assert.Equal(await Store.GetIdAsync(), await Store.GetIdAsync());

    /// <summary>Processes of one name replace each other while they save. None knows that it was replaced.</summary>
    [Fact]
    public async Task ManyOwners_EachAcknowledgedSaveStays_AndNoRefusedOneShows()
    {
        OwnerRun run = new(Store, name);
        await run.RunAsync(() => run.Saves >= 200);
        Assert.Equal(0, run.Errors);
    }

    private static LockKey Name() => ("state", Interlocked.Increment(ref names));

    private async Task<(long, string)> OpenAsync(long token)
    {
        StoredState? state = await Store.OpenAsync(name, token);
        Assert.NotNull(state);
        return (state.Number, Encoding.UTF8.GetString(state.State.Span));
    }

    private async Task<bool> SaveAsync(long token, long number, string state) =>
        await Store.SaveAsync(name, token, number, Encoding.UTF8.GetBytes(state));
}

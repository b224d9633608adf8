using System.Collections.Immutable;
using System.Text.Json.Serialization;

namespace Paxtor.Tests.Serialization;

/// <summary>A state that keeps its data, and would behave differently, is saved with one warning.</summary>
public sealed class ChangedBehaviourTests
{
    [Fact]
    public async Task LostComparerOrKindOfCollection_IsNamed()
    {
        await WarnsAsync(
            "Box.Value has the comparer OrdinalIgnoreCase",
            new HashSet<string>(StringComparer.OrdinalIgnoreCase)
        );
        await WarnsAsync(
            "Box.Value has the comparer",
            ImmutableDictionary.Create<string, int>(StringComparer.OrdinalIgnoreCase)
        );
        await WarnsAsync("Box.Value has the comparer", new SortedSet<string>(StringComparer.Ordinal) { "a" });
        await WarnsAsync<IDictionary<int, int>>("Box.Value is sorted", new SortedDictionary<int, int>());
        await WarnsAsync<ICollection<int>>("Box.Value is a set", new HashSet<int> { 1 });
    }

    [Fact]
    public async Task SharedMutableObject_IsNamed()
    {
        (Item a, Item b) = (new(), new());
        await WarnsAsync(
            "One mutable Item is in Store.All and again in Store.Index",
            new Store([a, b], new() { [1] = a, [2] = b })
        );
        await WarnsAsync("One mutable List", (a.Tags, a.Tags));
    }

    [Fact]
    public async Task WhatBehavesAlike_IsNotLogged()
    {
        Saves saves = new();
        Box<IReadOnlyList<int>> frozen = new(new List<int> { 1 });
        await saves.SaveAsync((frozen, frozen, Array.Empty<int>(), Array.Empty<int>(), new Headers<int>()));
        await saves.SaveAsync(
            Enumerable.Range(0, 20).Select(static n => new Item { Count = n % 2 }).ToImmutableHashSet()
        );
        await saves.SaveAsync((new Tidy([1, 2]).Use(), new HashSet<string>(StringComparer.Ordinal)));
        Assert.Empty(saves.Log.Lines);

        Item shared = new();
        saves = new(serializer: new JsonPayloadSerializer(new() { ReferenceHandler = ReferenceHandler.Preserve }));
        await saves.SaveAsync<List<Item>>([shared, shared]);
        Assert.Empty(saves.Log.Lines);
    }

    private static async Task WarnsAsync<T>(string expected, T value)
    {
        Saves saves = new();
        await saves.SaveAsync(new Box<T>(value));
        await saves.SaveAsync(new Box<T>(value));
        Assert.Contains(expected, Assert.Single(saves.Log.Lines), StringComparison.Ordinal);
    }

    private sealed record Store(List<Item> All, Dictionary<int, Item> Index);

    private sealed class Item
    {
        public List<string> Tags { get; init; } = [];

        public int Count { get; set; }
    }
}

using System.Collections.Immutable;

namespace Paxtor.Tests.Serialization;

/// <summary>One version of a random state type. The same seed gives every version the same containers.</summary>
internal abstract class StateVersions
{
    /// <returns>The number of added values that have survived.</returns>
    public static async Task<int> CheckAsync(int seed)
    {
        Random random = new(seed);
        (StateVersions old, StateVersions next) = random.Next(3) switch
        {
            0 => (Leaf<Old>(static d => new(d.Name, d.Count), static i => new(i.Name, i.Count)), Added()),
            1 => (Leaf<OldStruct>(static d => new(d.Name, d.Count), static i => new(i.Name, i.Count)), Added()),
            _ => (
                Leaf<OldClass>(static d => new() { Name = d.Name, Count = d.Count }, static i => new(i.Name, i.Count)),
                Added()
            ),
        };
        StateVersions renamed = Leaf<Renamed>(static d => new(d.Name, d.Count), static i => new(i.Name, i.Amount));
        for (int depth = random.Next(4); depth > 0; depth--)
        {
            int wrapper = random.Next(8);
            (old, next, renamed) = (old.Wrap(wrapper), next.Wrap(wrapper), renamed.Wrap(wrapper));
        }

        Saves saves = new();
        await old.CreateAsync(saves, random);
        Assert.Equal(old.Read(saves), next.Read(saves));
        Assert.Empty(saves.Log.Lines);
        Assert.Equal(old.Read(saves).Select(static d => d with { Count = 0 }), renamed.Read(saves));
        Assert.Equal(1, saves.Log.CountOf("Renamed.Count"));

        await next.CreateAsync(saves, random);
        await old.ChangeAsync(saves, random);
        await next.ChangeAsync(saves, random);
        await old.ChangeAsync(saves, random);
        Data[] expected = [.. old.Read(saves).Select(static d => d with { Note = d.Name[0] == '+' ? null : d.Name })];
        Assert.Equal(expected, next.Read(saves));
        return expected.Count(static d => d.Note is not null);

        static StateVersions Added() =>
            Leaf<New>(static d => new(d.Name, d.Count, d.Note), static i => new(i.Name, i.Count, i.Note));
    }

    protected abstract StateVersions Wrap(int wrapper);

    protected abstract Task CreateAsync(Saves saves, Random random);

    protected abstract Task ChangeAsync(Saves saves, Random random);

    protected abstract Data[] Read(Saves saves);

    private static StateVersions Leaf<T>(Func<Data, T> make, Func<T, Data> read) =>
        new Of<T>(
            (r, isFirst) =>
                $"{r.NextInt64()}" is var name && isFirst ? make(new(name, 1, name)) : make(new("+" + name, 1)),
            (item, r) => make(read(item) with { Count = r.Next(1, 3) }),
            item => [read(item)]
        );

    protected sealed record Data(string Name, int Count, string? Note = null);

    private sealed class Of<T>(Func<Random, bool, T> make, Func<T, Random, T> change, Func<T, IEnumerable<Data>> read)
        : StateVersions
    {
        protected override StateVersions Wrap(int wrapper) =>
            wrapper switch
            {
                0 => Items(static a => a.ToArray(), static c => c),
                1 => Items(ImmutableStack.CreateRange, static c => c),
                2 => Items(static a => a.ToImmutableHashSet(), static c => c.OrderBy(static i => i.Id)),
                3 => Items(
                    static a => a.Aggregate(new Behind<Entry<T>>(), static (b, v) => b.Add(v)),
                    static c => c.Lines
                ),
                4 => Items(
                    static a => a.ToImmutableDictionary(static i => new OrderId(i.Id), static i => i.Value),
                    static c => c.Select(static p => new Entry<T>(p.Key.Value, p.Value))
                ),
                // Without ids: only the names of the innermost items tell these apart.
                5 => Items(
                    static a => a.Select(static i => i.Value).ToList(),
                    static c => c.Select(static v => new Entry<T>(0, v)),
                    isNamed: false
                ),
                6 => new Of<Box<T>>((r, f) => new(make(r, f)), (b, r) => new(change(b.Value, r)), b => read(b.Value)),
                _ => new Of<(T, T)>(
                    (r, f) => (make(r, f), make(r, f)),
                    (p, r) => (change(p.Item1, r), p.Item2),
                    p => read(p.Item1).Concat(read(p.Item2))
                ),
            };

        protected override Task CreateAsync(Saves saves, Random random) => saves.SaveAsync(make(random, true));

        protected override async Task ChangeAsync(Saves saves, Random random)
        {
            DurableState<T> state = saves.Start<T>();
            await state.SaveAsync(change(state.Value!, random));
            await state.SaveAsync(change(state.Value!, random));
        }

        protected override Data[] Read(Saves saves) =>
            [.. read(saves.Start<T>().Value!).OrderBy(static d => d.Name, StringComparer.Ordinal)];

        private StateVersions Items<TOuter>(
            Func<IEnumerable<Entry<T>>, TOuter> build,
            Func<TOuter, IEnumerable<Entry<T>>> items,
            bool isNamed = true
        ) =>
            !isNamed && typeof(T).GetProperty("Name") is null
                ? this
                : new Of<TOuter>(
                    (r, f) =>
                        build([.. Enumerable.Range(0, r.Next(1, 4)).Select(_ => new Entry<T>(r.Next(), make(r, f)))]),
                    (outer, r) =>
                    {
                        Entry<T>[] all =
                        [
                            .. items(outer)
                                .Where(_ => r.Next(12) > 0)
                                .Select(i => r.Next(2) == 0 ? i : i with { Value = change(i.Value, r) }),
                            .. r.Next(3) == 0 ? [new Entry<T>(r.Next(), make(r, false))] : Array.Empty<Entry<T>>(),
                        ];
                        r.Shuffle(all);
                        return build(all);
                    },
                    outer => items(outer).SelectMany(i => read(i.Value))
                );
    }

    private sealed record Entry<T>(int Id, T Value);

    private sealed record Old(string Name, int Count)
    {
        public string Upper => Name.ToUpperInvariant();
    }

    private record struct OldStruct(string Name, int Count);

    private sealed class OldClass
    {
        public string Name { get; set; } = "";

        public int Count { get; set; }
    }

    private sealed record New(string Name, int Count, string? Note = null)
    {
        public int Length => Note!.Length;
    }

    private sealed record Renamed(string Name, int Amount = 0);
}

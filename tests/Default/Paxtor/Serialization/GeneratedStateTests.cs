using System.Collections.Immutable;
using System.Globalization;
using System.Text.Json;
using CsCheck;
using Paxtor.Tests.Processes.Contracts;

namespace Paxtor.Tests.Serialization;

/// <summary>
/// Nests random shapes into state types, and fills them with random values. Each shape knows how to print its values
/// and which of them cannot be stored, so the oracle shares no code with the serializer.
/// </summary>
[Trait("Run", "Full")]
public sealed class GeneratedStateTests
{
    private const int Wrappers = 17;

    private static readonly JsonSerializerOptions Released = new()
    {
        IncludeFields = true,
        NumberHandling = System.Text.Json.Serialization.JsonNumberHandling.AllowNamedFloatingPointLiterals,
        Encoder = System.Text.Encodings.Web.JavaScriptEncoder.UnsafeRelaxedJsonEscaping,
    };

    private static readonly Gen<string> Key = Gen.String[Gen.Char["abAB"], 1, 2];

    private static readonly Shape[] Leaves =
    [
        new Shape<string>(Gen.String[Gen.Char["aA\"\\\0é<\u2028"], 0, 4], static s => s),
        new Shape<Box<double>>(Gen.Double.Select(static d => new Box<double>(d)), static b =>
            b.Value.ToString("R", CultureInfo.InvariantCulture)
        ),
        new Shape<PrivateInit<decimal>>(Gen.Decimal.Select(static d => new PrivateInit<decimal>().With(d)), static p =>
            p.Balance.ToString(CultureInfo.InvariantCulture)
        ),
        new Shape<Animal>(
            Gen.Int[0, 9].Select(static n => n == 0 ? new Dog("rex", 4) : new Animal($"{n}")),
            static a => a.ToString(),
            static a => a is Dog
        ),
    ];

    [Fact]
    public async Task State_ComesBackEqual_OrIsRefusedIfItCannot()
    {
        Gen<Shape> shapes = Gen.Select(
            Gen.Int[0, Leaves.Length - 1].Select(static i => Leaves[i]),
            Gen.Int[0, Wrappers - 1].Array[1, 3],
            static (leaf, wrappers) => wrappers.Aggregate(leaf, static (inner, wrapper) => inner.Wrap(wrapper))
        );
        int refused = 0;
        int rounds = TestOptions.Scale(300, 10_000);
        for (int seed = 0; seed < rounds; seed++)
        {
            PCG random = new(1, (ulong)seed);
            Shape shape = shapes.Generate(random, null, out _);
            Exception? error = await Record.ExceptionAsync(async () =>
                refused += await shape.CheckAsync(random) ? 0 : 1
            );
            Assert.True(error is null, $"seed {seed}, {shape.GetType().GenericTypeArguments[0]}: {error}");
        }

        Assert.InRange(refused, rounds / 20, rounds / 2);
    }

    /// <summary>
    /// Two versions of an item are nested into the same random containers. The old program reads what the new one has
    /// saved, changes, copies, removes and shuffles items, and saves. Each item's added value follows from its name.
    /// </summary>
    [Fact]
    public async Task PairOfVersions_LosesNothingInARollback_AndLogsARenaming()
    {
        int kept = 0;
        int rounds = TestOptions.Scale(60, 3_000);
        for (int seed = 0; seed < rounds; seed++)
        {
            Exception? error = await Record.ExceptionAsync(async () => kept += await StateVersions.CheckAsync(seed));
            Assert.True(error is null, $"seed {seed}: {error}");
        }

        Assert.True(kept > rounds, $"{kept}");
    }

    private abstract class Shape
    {
        public abstract Shape Wrap(int wrapper);

        /// <returns>Whether the value was accepted.</returns>
        public abstract Task<bool> CheckAsync(PCG random);
    }

    private sealed class Shape<T>(Gen<T> values, Func<T, string> print, Func<T, bool>? loses = null) : Shape
        where T : class
    {
        private readonly Func<T, bool> isLost = loses ?? (static _ => false);

        public override Shape Wrap(int wrapper) =>
            wrapper switch
            {
                0 => Items(static a => a, static c => c),
                1 => Items(static a => a.ToImmutableList(), static c => c),
                2 => Items(ImmutableStack.CreateRange, static c => c),
                3 => Items(static a => new Stack<T>(a), static c => c),
                4 => Items(static a => new Queue<T>(a), static c => c),
                5 => Items(static a => a.AsReadOnly(), static c => c),
                6 => Items<IReadOnlySet<T>>(SetOf, InAnyOrder),
                7 => Items(SetOf, InAnyOrder),
                8 => Items(static a => a.Aggregate(new Behind<T>(), static (b, v) => b.Add(v)), static c => c.Lines),
                9 => Items(static a => a.Aggregate(new Aggregate<T>(), static (b, v) => b.Add(v)), static c => c.Lines),
                10 => One(static v => new Box<T>(v), static c => c.Value),
                11 => One(static v => new PrivateInit<T>().With(v), static c => c.Balance!),
                12 => One(static v => Tuple.Create(v), static c => c.Item1),
                13 => new Shape<Hidden<T>>(
                    values.Array[0, 1].Select(static a => a.Aggregate(new Hidden<T>(1), static (h, v) => h.See(v))),
                    h => Join(h.Seen()),
                    static h => h.Seen().Any()
                ),
                14 => new Shape<Headers<T>>(
                    Pairs(StringComparer.OrdinalIgnoreCase).Select(static d => new Headers<T> { All = d }),
                    h => Join(h.All),
                    h => h.All.Values.Any(isLost)
                ),
                15 => Items(
                    static a => a.Index().ToImmutableDictionary(static p => new OrderId(p.Index), static p => p.Item),
                    static c => c.OrderBy(static p => p.Key.Value).Select(static p => p.Value)
                ),
                _ => new Shape<ImmutableDictionary<string, T>>(
                    Gen.OneOf(Pairs(null), Pairs(StringComparer.Ordinal), Pairs(StringComparer.OrdinalIgnoreCase)),
                    Join,
                    d => d.Values.Any(isLost) || d.Count > 0 && d.KeyComparer.Equals("a", "A")
                ),
            };

        public override async Task<bool> CheckAsync(PCG random)
        {
            T value = values.Generate(random, null, out _);
            Saves saves = new();
            Saves.Json.Check(typeof(T));
            if (isLost(value))
            {
                await Assert.ThrowsAsync<ContractException>(() => saves.SaveAsync(value));
                Assert.Throws<ContractException>(() => PayloadKit.Write(value));
                return false;
            }

            Assert.Equal(print(value), print(await saves.SaveAsync(value)));
            Assert.Equal(print(value), print(PayloadKit.Copy(value)));
            // The releases write the same bytes, so their states come back too.
            if (!typeof(T).ToString().Contains(nameof(OrderId), StringComparison.Ordinal))
                Assert.Equal(JsonSerializer.Serialize(value, Released), saves.Stored);
            return true;
        }

        private Shape<TOuter> One<TOuter>(Func<T, TOuter> make, Func<TOuter, T> inner)
            where TOuter : class => new(values.Select(make), o => print(inner(o)), o => isLost(inner(o)));

        private Shape<TOuter> Items<TOuter>(Func<T[], TOuter> make, Func<TOuter, IEnumerable<T>> items)
            where TOuter : class =>
            new(values.Array[0, 3].Select(make), o => Join(items(o)), o => items(o).Any(isLost));

        private Gen<ImmutableDictionary<string, T>> Pairs(StringComparer? comparer) =>
            Gen.Select(Key, values)
                .Array[0, 3]
                .Select(a =>
                    a.DistinctBy(static p => p.Item1, comparer)
                        .ToImmutableDictionary(static p => p.Item1, static p => p.Item2, comparer)
                );

        // Two empty collections may be two objects, and come back as one.
        private ImmutableHashSet<T> SetOf(T[] items) => [.. items.DistinctBy(print, StringComparer.Ordinal)];

        private IEnumerable<T> InAnyOrder(IEnumerable<T> items) => items.OrderBy(print, StringComparer.Ordinal);

        private string Join(IEnumerable<T> items) => $"[{string.Join(',', items.Select(print))}]";

        private string Join(ImmutableDictionary<string, T> pairs) =>
            string.Join(
                ';',
                pairs
                    .Select(p => $"{p.Key}={print(p.Value)}/{pairs.KeyComparer.Equals("a", "A")}")
                    .Order(StringComparer.Ordinal)
            );
    }
}

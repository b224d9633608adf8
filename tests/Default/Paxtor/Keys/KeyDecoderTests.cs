using System.Collections;
using System.Collections.Immutable;
using System.Collections.ObjectModel;
using System.Numerics;
using System.Runtime.CompilerServices;
using System.Text.Json.Serialization;

namespace Paxtor.Tests.Keys;

/// <summary>Keys are read back as the values that they were made from.</summary>
public sealed class KeyDecoderTests
{
    private static readonly Func<Random, object>[] Scalars =
    [
        static r => r.GetString("aZ \"\\\n\0ä€", r.Next(5)),
        static r => r.Next(2) == 0,
        static r => (char)r.Next(1 << 16),
        Integer<sbyte>,
        Integer<byte>,
        Integer<short>,
        Integer<ushort>,
        Integer<int>,
        Integer<uint>,
        Integer<long>,
        Integer<ulong>,
        Integer<nint>,
        Integer<nuint>,
        Integer<Int128>,
        Integer<UInt128>,
        static r => new BigInteger(Bytes(r, r.Next(40))),
        static r => new decimal(r.Next(), r.Next(), r.Next(), r.Next(2) == 0, (byte)r.Next(29)),
        static r => r.GetItems([BitConverter.ToDouble(Bytes(r, 8)), double.NaN, double.NegativeInfinity], 1)[0],
        static r => BitConverter.ToSingle(Bytes(r, 4)),
        static r => BitConverter.ToHalf(Bytes(r, 2)),
        static r => new Guid(Bytes(r, 16)),
        static r => new DateTime(Ticks(r), r.Next(2) == 0 ? DateTimeKind.Utc : DateTimeKind.Unspecified),
        static r => new DateTimeOffset(Ticks(r), TimeSpan.Zero),
        static r => DateOnly.FromDateTime(new DateTime(Ticks(r))),
        static r => TimeOnly.FromDateTime(new DateTime(Ticks(r))),
        static r => new TimeSpan((long)Integer<long>(r)),
        static r => Bytes(r, r.Next(4)),
        static r => ImmutableArray.Create(Bytes(r, r.Next(4))),
        static r => new ArraySegment<byte>(Bytes(r, r.Next(4))),
        static r => (Color)(sbyte)Integer<sbyte>(r),
        static r => (Rights)(ulong)Integer<ulong>(r),
        static r => LockKey.Tuple(r.Next(), "any"),
    ];

    [PaxtorKey("color")]
    private enum Color : sbyte
    {
        Red = 1,
    }

    [Flags]
    [PaxtorKey("rights")]
    private enum Rights : ulong
    {
        None = 0,
    }

    [Theory]
    [Trait("Run", "Full")]
    [InlineData(1)]
    [InlineData(2)]
    public void RandomValues_OfRandomTypes_ComeBack(int seed)
    {
        Random random = new(seed);
        (Type Type, Func<object> Next) other = Shape(random, 0);
        for (int i = 0; i < 150; i++)
        {
            (Type type, Func<object> next) = Shape(random, i % 4);
            for (int round = 0; round < 4; round++)
            {
                object value = next();
                LockKey key = LockKey.From(value);
                KeyDecoder decoder = new();
                Assert.True(decoder.TryRead(key, type, out object? back), $"{key}: {decoder.Mismatch?.Explain(key)}");
                AssertSame(value, back!);

                // Another type is refused with a reason, or holds the same key.
                if (decoder.TryRead(key, other.Type, out back))
                    Assert.Equal(key, LockKey.From(back!));
                else
                    Assert.NotEmpty(decoder.Mismatch!.Explain(key));
            }

            other = (type, next);
        }
    }

    [Fact]
    public void Parts_AreThoseOfTuplesListsAndRecords()
    {
        Assert.Equal(["a", 1], LockKey.From(("a", 1)).Parts);
        Assert.Equal([1, 2], LockKey.From(new List<int> { 1, 2 }).Parts);
        Assert.Equal(["a", LockKey.From((1, 2))], LockKey.From(new Pair<string, (int, int)>("a", (1, 2))).Parts);
        Assert.Empty(LockKey.From("a").Parts);
        Assert.Empty(default(LockKey).Parts);
    }

    [Fact]
    public void As_GivesAnyTypeThatHoldsTheValue()
    {
        LockKey key = ("order", 42);
        Assert.Equal(("order", 42L), key.As<(string, long)>());
        Assert.Equal(Tuple.Create("order", (byte?)42), key.As<Tuple<string, byte?>>());
        Assert.Equal(("order", (LockKey)42), key.As<(string, LockKey)>());
        Assert.True(key.TryAs(out (string Table, int Id) read) && read.Id == 42);
        Assert.False(key.TryAs(out string? _));
        Assert.False(default(LockKey).TryAs(out string? _));
        Assert.Throws<InvalidCastException>(static () => default(LockKey).As<string>());
        Assert.Equal(DayOfWeek.Monday, LockKey.From(1).As<DayOfWeek>());
        Assert.Equal([1, 2], LockKey.From(new byte[] { 1, 2 }).As<ReadOnlyMemory<byte>>().ToArray());
        Assert.Equal([1, 2], LockKey.From(new byte[] { 1, 2 }).As<Memory<byte>>().ToArray());
        LockKey list = LockKey.From(new List<int> { 1, 2 });
        Assert.Equal([1, 2], list.As<IReadOnlyList<long>>());
        Assert.Equal([1, 2], list.As<ImmutableArray<int>>().ToArray());
        Assert.Equal([1, 2], list.As<ImmutableList<int>>());
        Assert.Equal([1, 2], list.As<ReadOnlyCollection<int>>());
    }

    [Fact]
    public void Types_AreCreatedThroughConstructorsAndSetters()
    {
        Assert.Equal(new Circle("red", 2), LockKey.From(new Circle("red", 2)).As<Figure>());
        Assert.Equal(7, LockKey.From(Sku.Of(7)).As<Sku>().Number);
        Mixed mixed = new("a") { Count = 2, Part = new Pair<int?, Color?>(3, Color.Red) };
        Assert.Equal(mixed, LockKey.From(mixed).As<Mixed>());
        Assert.Equal(new Plain { Id = 4 }, LockKey.From(new Plain { Id = 4 }).As<Plain>());
        Assert.Equal(
            new Pair<object, object>("a", LockKey.From((1, 2))),
            LockKey.From(new Pair<object, object>("a", (1, 2))).As<Pair<object, object>>()
        );
    }

    [Fact]
    public void OfSeveralConstructors_TheOneThatStoresTheValueIsUsed()
    {
        Day day = new(new DateOnly(2026, 12, 31));
        Assert.Equal(day, LockKey.From(day).As<Day>());
        Assert.Equal(7, LockKey.From(new Room("a", 7)).As<Room>().Number);
    }

    [Fact]
    public void KeyThatDoesNotFit_SaysWhichPartAndWhy()
    {
        Refused<int>("\"7\"", "The key \"7\" is not of type Int32: it is a string.");
        Refused<byte>("256", "it is out of range");
        Refused<float>("0.1d", "it is a double");
        Refused<decimal>("1", "it is an integer");
        Refused<DateTimeOffset>("wall(2020-01-01T00:00:00.0000000)", "without a time zone");
        Refused<Color>("1", "it is an integer");
        Refused<Color>("@\"color\"{300}", "not a number that the enum can hold");
        Refused<Color>("@\"color\"{}", "not a number that the enum can hold");
        Refused<Color>("@\"rights\"{1}", "[PaxtorKey(\"rights\")]");
        Refused<(string, int)>("(\"a\", 1, 2)", "not of type (String, Int32): it has 3 parts, and the type has 2.");
        Refused<(string, int[])>("(\"a\", [1, 'x'])", "its part 'x' is not of type Int32, because it is a char.");
        Refused<(int, int)[]>("(1, 2)", "it is a tuple");
        Refused<HashSet<int>>("[1]", "it is a list");
        Refused<Plain>("@\"plain\"{1, 2}", "it has 2 parts, and the type has 1");
        Refused<Sku>("@\"sku\"{-1}", "creating it threw ArgumentOutOfRangeException");
        Refused<Mixed>(
            "@\"mixed\"{\"a\", 2, @\"pair\"{1, @\"color\"{1}}, \"B\"}",
            "the value created from it has the key"
        );
        Refused<string>("@\"fsharp.union\"{}", "[PaxtorKey(\"fsharp.union\")]");
        Refused<string>("@\"fsharp.option\"{[1]}", "no such case");
    }

    private static void Refused<T>(string text, string message)
    {
        LockKey key = LockKey.Parse(text);
        Assert.False(key.TryAs(out T? _));
        Assert.Contains(
            message,
            Assert.Throws<InvalidCastException>(() => key.As<T>()).Message,
            StringComparison.Ordinal
        );
    }

    /// <summary>Draws a type, with a source of its values.</summary>
    private static (Type Type, Func<object> Next) Shape(Random random, int depth)
    {
        if (depth == 0)
        {
            Func<Random, object> scalar = Scalars[random.Next(Scalars.Length)];
            Type plain = scalar(random).GetType();
            bool isNullable = plain.IsValueType && random.Next(4) == 0;
            return (isNullable ? typeof(Nullable<>).MakeGenericType(plain) : plain, () => scalar(random));
        }

        Type open = random.GetItems(
            [
                typeof(ValueTuple<>),
                typeof(ValueTuple<,>),
                typeof(Tuple<,,>),
                typeof(ValueTuple<,,,,,,,>),
                typeof(Pair<,>),
                typeof(Cell<>),
                typeof(List<>),
            ],
            1
        )[0];
        int count = open.GetGenericArguments().Length;
        (Type Type, Func<object> Next)[] parts =
        [
            .. Enumerable.Range(0, count).Select(_ => Shape(random, count == 8 ? 0 : random.Next(depth))),
        ];
        if (count == 8)
            parts[7] = (typeof((int, string)), () => (random.Next(), "ninth"));
        Type type = open.MakeGenericType([.. parts.Select(static p => p.Type)]);
        if (open != typeof(List<>))
            return (type, () => type.GetConstructors()[0].Invoke([.. parts.Select(static p => p.Next())]));
        Array Items()
        {
            Array items = Array.CreateInstance(parts[0].Type, random.Next(3));
            for (int i = 0; i < items.Length; i++)
                items.SetValue(parts[0].Next(), i);
            return items;
        }

        return random.Next(2) == 0
            ? (parts[0].Type.MakeArrayType(), Items)
            : (type, () => Activator.CreateInstance(type, [Items()])!);
    }

    private static void AssertSame(object expected, object actual)
    {
        Assert.Equal(expected.GetType(), actual.GetType());
        if (PartsOf(expected) is { } parts)
        {
            Assert.Equal(parts.Length, PartsOf(actual)!.Length);
            foreach ((object left, object right) in parts.Zip(PartsOf(actual)!))
                AssertSame(left, right);
            return;
        }

        Assert.Equal(expected, actual);
        Assert.Equal((expected as DateTime?)?.Kind, (actual as DateTime?)?.Kind);
    }

    private static object[]? PartsOf(object value) =>
        value switch
        {
            ITuple tuple => [.. Enumerable.Range(0, tuple.Length).Select(i => tuple[i]!)],
            IEnumerable items and not string => [.. items.Cast<object>()],
            _ when value.GetType().IsGenericType =>
            [
                .. value.GetType().GetProperties().Select(p => p.GetValue(value)!),
            ],
            _ => null,
        };

    private static object Integer<T>(Random random)
        where T : IBinaryInteger<T>, IMinMaxValue<T> =>
        random.GetItems([T.MinValue, T.MaxValue, T.Zero, T.CreateTruncating(new BigInteger(Bytes(random, 16)))], 1)[0];

    private static long Ticks(Random random) => random.NextInt64(DateTime.MaxValue.Ticks);

    private static byte[] Bytes(Random random, int count)
    {
        byte[] bytes = new byte[count];
        random.NextBytes(bytes);
        return bytes;
    }

    [PaxtorKey("pair")]
    private sealed record Pair<TLeft, TRight>(TLeft Left, TRight Right);

    [PaxtorKey("cell")]
    private readonly record struct Cell<T>(T Value);

    [JsonDerivedType(typeof(Circle), "circle")]
    private abstract record Figure(string Paint);

    [PaxtorKey("circle")]
    private sealed record Circle(string Paint, int Radius) : Figure(Paint);

    [PaxtorKey("plain")]
    private record struct Plain
    {
        public int Id { get; init; }
    }

    [PaxtorKey("mixed")]
    private sealed record Mixed(string Name)
    {
        public int Count { get; set; }

        public required Pair<int?, Color?> Part { get; init; }

        public string Upper => Name.ToUpperInvariant();
    }

    [PaxtorKey("day")]
    private sealed record Day(DateOnly Date)
    {
        public Day(int y, int m, int d)
            : this(new DateOnly(y, m, d)) { }

        public int DayOfMonth => Date.Day;

        public int Month => Date.Month;

        public int Year => Date.Year;
    }

    [PaxtorKey("room")]
    private sealed class Room(string house, int n)
    {
        public Room(string house)
            : this(house, 1) { }

        public string House { get; } = house;

        public int Number { get; } = n;
    }

    [PaxtorKey("sku")]
    private sealed class Sku
    {
        private Sku(int value)
        {
            ArgumentOutOfRangeException.ThrowIfNegative(value);
            Number = value;
        }

        public int Number { get; }

        public static Sku Of(int number) => new(number);
    }
}

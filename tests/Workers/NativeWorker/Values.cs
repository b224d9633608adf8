using System.Collections.Immutable;
using System.Numerics;
using System.Text.Json.Serialization;
using Paxtor;

namespace NativeWorker;

// Settings as for HTTP, which must not change what Paxtor writes.
[JsonSourceGenerationOptions(
    PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase,
    UseStringEnumConverter = true,
    DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingDefault
)]
[JsonSerializable(typeof(Entity))]
[JsonSerializable(typeof(Fan))]
[JsonSerializable(typeof(Order))]
[JsonSerializable(typeof(NotedLine))]
[JsonSerializable(typeof(Profile0))]
[JsonSerializable(typeof(Profile1))]
[JsonSerializable(typeof(Profile2))]
internal sealed partial class AppJson : JsonSerializerContext;

[PaxtorKey("size")]
public enum Size
{
    Small,
    Large,
}

/// <summary>Not in the order of the alphabet, and no code reads its properties.</summary>
[PaxtorKey("customer")]
public sealed record Customer(string Zone, int Number, Size Size, (long, Guid) Branch);

public sealed record Order(string Text, Size? Size, Basket Basket)
{
    public double Weight { get; init; } = 1;

    public (int Row, string Name) Shelf { get; init; }

    public Payment? Payment { get; init; }

    public LockKey Key { get; init; }

    public Pid Owner { get; init; }

    public IReadOnlySet<int> Flags { get; init; } = new HashSet<int>();

    public ImmutableStack<Line> Undo { get; init; } = [];

    public ImmutableDictionary<string, decimal> Prices { get; init; } =
        ImmutableDictionary.Create<string, decimal>(StringComparer.OrdinalIgnoreCase);

    public Dictionary<Line, int> Stock { get; init; } = [];

    public ImmutableArray<Extra> Extras { get; init; } = [];

    public Extra? Gift { get; init; }

    public int Unknowable => throw new InvalidOperationException(Text);

    [JsonIgnore]
    public TimeSpan Age { get; init; }
}

public readonly record struct Line(string Item)
{
    public int Count { get; init; } = 1;
}

public readonly record struct NotedLine(string Item, int Count, string Note);

[JsonDerivedType(typeof(Card), "card")]
public abstract record Payment;

public sealed record Card : Payment
{
    public required string Number { get; init; }
}

#pragma warning disable SYSLIB1227 // Paxtor writes the name of the case.
public union Extra(Delivery, Line, BigInteger, Complex, string);
#pragma warning restore SYSLIB1227

[JsonPolymorphic(InferClosedTypePolymorphism = true)]
public closed record Delivery;

public sealed record Courier(List<string> Stops) : Delivery;

public sealed class Basket
{
    private readonly List<Line> lines = [];
    private int secret;

    public IReadOnlyList<Line> Lines => lines;

    public List<string> Notes
    {
        get => field ?? [];
        set;
    }

    public int Changes { get; private set; }

    [JsonInclude]
    public string Last { get; private set; } = "";

    public Stack<int> Steps { get; set; } = new();

    public Basket Add(Line line)
    {
        lines.Add(line);
        Steps.Push(++Changes);
        Last = line.Item;
        return this;
    }

    public int Hide(int value) => secret += value;
}

public class Entity
{
    public int Id { get; set; }

    public (int, int, int, int, int, int, int, int) Week { get; set; }

    public override bool Equals(object? obj) => obj is Entity other && other.Id == Id;

    public override int GetHashCode() => Id;
}

/// <summary>No context names it, so it is trimmed, and it equals its copy.</summary>
public sealed class RushEntity : Entity
{
    public int Fee { get; set; }
}

public sealed record Profile0(string Nick);

public sealed record Profile1(string Name)
{
    public string? Dropped { get; init; }
}

/// <summary>Adds properties with initial values, and drops one.</summary>
[StateFrom(typeof(Profile0), LastVersion = 0)]
[method: JsonConstructor]
public readonly record struct Profile2(string Name)
{
    public int Level { get; init; } = 3;

    public ImmutableList<string> Tags { get; init; } = ["new"];

    public static Profile2 From(Profile0 old) => new(old.Nick);
}

public sealed record Unlisted(int Number);

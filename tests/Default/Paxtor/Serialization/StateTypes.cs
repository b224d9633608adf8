using System.Collections.Immutable;
using System.Text.Json.Serialization;

namespace Paxtor.Tests.Serialization;

// States as people write them.

public sealed record Box<T>(T Value);

public record struct OrderId(int Value);

public sealed record Behind<T>
{
    private ImmutableList<T> lines = [];

    public IReadOnlyList<T> Lines => lines;

    public Behind<T> Add(T line) => this with { lines = lines.Add(line) };
}

public sealed class Aggregate<T>
{
    private readonly List<T> lines = [];

    public IReadOnlyCollection<T> Lines => lines.AsReadOnly();

    public Aggregate<T> Add(T line)
    {
        lines.Add(line);
        return this;
    }
}

public sealed record PrivateInit<T>
{
    private readonly T? amount;

    public T? Balance
    {
        get => amount;
        private init => amount = value;
    }

    public PrivateInit<T> With(T balance) => this with { Balance = balance };
}

/// <summary>Has data that no property shows.</summary>
public sealed record Hidden<T>(int Id)
{
    private ImmutableList<T> seen = [];

    public Hidden<T> See(T item) => this with { seen = seen.Add(item) };

    public IEnumerable<T> Seen() => seen;
}

public record Animal(string Name);

public sealed record Dog(string Name, int Legs) : Animal(Name);

public sealed record Headers<T>
{
    public ImmutableDictionary<string, T> All { get; init; } =
        ImmutableDictionary.Create<string, T>(StringComparer.OrdinalIgnoreCase);
}

public sealed record Filtered
{
    private ImmutableList<string> all = [];

    public int Id { get; init; }

    public IEnumerable<string> Open => all.Where(static l => l.Length > 0);

    public Filtered Add(string line) => this with { all = all.Add(line) };
}

public sealed class Page : List<int>
{
    public int Total { get; init; }
}

public sealed record Checked(int Count)
{
    public int Count { get; init; } = Count >= 0 ? Count : throw new ArgumentOutOfRangeException(nameof(Count));
}

public sealed record LeftOut
{
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public int Retries { get; init; } = 3;
}

public sealed class Entity(int id)
{
    private int visits;

    public int Id { get; } = id;

    public Entity Visit()
    {
        visits++;
        return this;
    }

    public override bool Equals(object? obj) => obj is Entity other && other.Id == Id;

    public override int GetHashCode() => Id;

    public override string ToString() => $"{visits}";
}

/// <summary>Has private fields, and loses nothing.</summary>
public sealed class Tidy(int[] items)
{
    private readonly Lock gate = new();
    private readonly object other = new();
    private readonly int sum = items.Sum();
    private readonly Lazy<int> largest = new(items.Max);
    private int? total;
    private bool hasLeast;
    private int least;
    private string? text;
    private HashSet<int>? index;
    private List<string>? tags;

    [JsonIgnore]
    private int uses;

    public event EventHandler? Used;

    public int[] Items { get; } = items;

    public int Sum => sum;

    public int Total => total ??= Items.Sum();

    public int Least
    {
        get
        {
            if (!hasLeast)
                (least, hasLeast) = (Items.Min(), true);
            return least;
        }
    }

    public long Ticks => Environment.TickCount64 + sum;

    [JsonIgnore]
    public string Text => text ??= string.Join(',', Items);

    [JsonIgnore]
    public string? Scratch { get; set; }

    public List<string> Tags
    {
        get => tags ?? [];
        set => tags = value;
    }

    public bool Has(int item) => (index ??= [.. Items]).Contains(item);

    public Tidy Use()
    {
        lock (gate)
            uses += largest.Value + Text.Length + Total + (Has(1) ? other.GetHashCode() : 0);
        Scratch = $"{uses}";
        Used += static (_, _) => { };
        Used(this, EventArgs.Empty);
        return this;
    }
}

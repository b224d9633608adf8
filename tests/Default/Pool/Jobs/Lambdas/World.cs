using System.Globalization;

namespace Paxtor.Pool.Tests.Jobs;

/// <summary>The variables that a generated lambda captures. Each side of a comparison has its own.</summary>
#pragma warning disable CA1051 // The compiler makes fields of captured variables.
public sealed class World
{
    public int Count = 1;
    public int? Maybe;
    public Tally Tally;
    public Random Random = new(7);
    public List<int> Small = [1, 2];
    public int[] Large = new int[3_000];
    public ITariff Tariff = new Rate(3);
#pragma warning restore CA1051

    public int Ticket => ++Count;

    public Rate Settings { get; } = new(5);

    public int Next() => Count += 10;

    public int Add(int item)
    {
        Small.Add(item);
        return Small.Count;
    }

    public ITariff NextTariff() => Tariff = Tariff is Flat ? new Rate(Count) : new Flat();

    /// <summary>Inputs whose iterator changes variables, and refills a large buffer.</summary>
    public IEnumerable<int> Lazy(int[] inputs)
    {
        foreach (int input in inputs)
        {
            (Count, Maybe, Small[0], Large[0]) = (Count + 100, input % 2 == 0 ? input : null, input, Count);
            yield return input;
        }
    }

    public string Summary() => $"{Count} {Tally.Value} {Random.Next()} {string.Join(',', Small)} {Tariff}";
}

public struct Tally
{
    public int Value { get; private set; }

    public int Next() => ++Value;
}

public interface ITariff
{
    int Of(int units);

    string Describe(int units, List<int> items);
}

public record Flat : ITariff
{
    public virtual int Of(int units) => 1;

    public string Describe(int units, List<int> items) => $"{this} {Of(units)} {string.Join(',', items)}";
}

public sealed record Rate(int Factor) : Flat
{
    public override int Of(int units) => units * Factor;
}

/// <summary>What workers have registered, as an <see cref="ITariff"/>.</summary>
public sealed record Registered : Flat
{
    public override int Of(int units) => 99;
}

/// <summary>What workers have registered by its class.</summary>
public sealed record Doubled : Flat
{
    public override int Of(int units) => 2 * units;
}

/// <summary>Its data is private, so it cannot be sent.</summary>
public sealed class Secret(int price) : ITariff
{
    public int Of(int units) => price;

    public string Describe(int units, List<int> items) => "";
}

public static class Pure
{
    public static int Mix(int a, int b) => (31 * a) + b;

    public static int Price(ITariff tariff) => tariff.Of(10);

    public static string Show(int a, List<int> items, double b, int[] large, long? c) =>
        string.Create(CultureInfo.InvariantCulture, $"{a} [{string.Join(',', items)}] {b} {large[0]} {c}");

    public static async Task<int> MixAsync(int a, int b)
    {
        await Task.Yield();
        return Mix(a, b);
    }
}

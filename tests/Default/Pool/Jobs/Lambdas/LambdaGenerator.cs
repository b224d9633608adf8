using System.Linq.Expressions;
using static System.Linq.Expressions.Expression;

namespace Paxtor.Pool.Tests.Jobs;

/// <summary>Makes the body of a job's lambda. The same seed gives the same body for another world.</summary>
/// <param name="seed">Chooses the parts.</param>
/// <param name="world">The captured variables.</param>
/// <param name="input">The input of a map, or a constant.</param>
internal sealed class LambdaGenerator(int seed, World world, Expression input)
{
    private readonly Random random = new(seed);

    /// <summary>Returns a call, with conversions of its result.</summary>
    public Expression Body() =>
        random.Next(7) switch
        {
            0 => Of((int a, List<int> l, double b, int[] large, long? c) => Pure.Show(a, l, b, large, c)),
            1 => Of((ITariff t, int a, List<int> l) => t.Describe(a, l)),
            2 => Of((ITariff t, int a) => (double)t.Of(a)),
            3 => Of((int a, int b) => (decimal)Pure.Mix(a, b)),
            4 => Of((int a, int b) => (long?)(byte)Pure.Mix(a, b)),
            5 => Of((int a, List<int> l, int[] large) => Pure.Show(a, l, 0.5, large, null)),
            _ => Of((int a, int b) => Math.Max(a, b)),
        };

    private Expression Number(int depth) =>
        random.Next(depth > 2 ? 9 : 18) switch
        {
            0 => Constant(random.Next(100)),
            1 or 2 => input,
            3 => Of((World w) => w.Count),
            4 => Of((World w) => w.Ticket),
            5 => Of((World w) => w.Next()),
            6 => Of((World w) => w.Random.Next(1_000)),
            7 => Of((World w) => w.Tally.Next()),
            8 => Of((World w) => w.Maybe.GetValueOrDefault()),
            9 => Of((World w, int a) => w.Add(a), depth),
            10 => Of((int a, int b) => a - b, depth),
            11 => Of((int a, int b) => Pure.Mix(a, b), depth),
            12 => Of((ITariff t, int a) => t.Of(a), depth),
            13 => Of((int a, int b, int c) => a % 2 == 0 ? b : c, depth),
            14 => Of((double a) => (int)(a / 3), depth),
            15 => Of((World w, int a) => w.Large.Contains(a) ? 1 : 0, depth),
            16 => Of((List<int> l) => l.Count, depth),
            _ => Of((World w) => w.Settings.Factor),
        };

    private Expression Items(int depth) =>
        random.Next(4) switch
        {
            0 => Of((int a, int b) => new List<int> { a, b }, depth),
            1 => Of((World w) => w.Small.ToList()),
            _ => Of((World w) => w.Small),
        };

    private Expression Tariff(int depth) =>
        random.Next(5) switch
        {
            0 => Of((World w) => w.Tariff),
            1 => Of((World w) => w.NextTariff()),
            2 => Of((World w) => (ITariff)w.Settings),
            3 => Of((int a) => (ITariff)new Rate(a), depth),
            _ => Of((int a) => a % 2 == 0 ? (ITariff)new Flat() : new Doubled(), depth),
        };

    private Expression Value(Type type, int depth)
    {
        if (type == typeof(World))
            return Constant(world);
        if (type == typeof(int[]))
            return Of((World w) => w.Large);
        if (type == typeof(List<int>))
            return Items(depth);
        if (type == typeof(ITariff))
            return Tariff(depth);
        return type == typeof(int) ? Number(depth) : Convert(Number(depth), type);
    }

    /// <summary>Returns the body of a pattern, with a random expression for each of its parameters.</summary>
    private Expression Of(LambdaExpression pattern, int depth = 0) =>
        new Filler(pattern.Parameters.ToDictionary(static p => p, p => Value(p.Type, depth + 1))).Visit(pattern.Body);

    private sealed class Filler(Dictionary<ParameterExpression, Expression> values) : ExpressionVisitor
    {
        protected override Expression VisitParameter(ParameterExpression node) => values[node];
    }
}

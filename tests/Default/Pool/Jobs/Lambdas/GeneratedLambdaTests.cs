using System.Linq.Expressions;

namespace Paxtor.Pool.Tests.Jobs;

/// <summary>
/// Random lambdas give the same results in a pool as in the caller's process, and leave their variables the same.
/// </summary>
public sealed class GeneratedLambdaTests
{
    private static readonly int[] Inputs = [4, 7, 7, 10, 3];
    private static readonly int Rounds = TestOptions.Scale(150, 5_000);

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Map_GivesWhatSelectGives(bool isLazy)
    {
        await using JobNetwork network = await JobNetwork.StartAsync();
        for (int seed = 0; seed < Rounds; seed++)
        {
            (World here, World there) = (new(), new());
            Expression<Func<int, object>> local = MapLambda(seed, here);
            object[] expected = [.. (isLazy ? here.Lazy(Inputs) : Inputs).Select(local.Compile())];
            List<JobResult<int, object>> results = await network
                .Pool.MapAsync(isLazy ? there.Lazy(Inputs) : Inputs, MapLambda(seed, there))
                .ToListAsync();
            Assert.Equal(
                Describe(seed, local, expected, here),
                Describe(seed, local, results.OrderBy(static r => r.Index).Select(static r => r.Result), there)
            );
        }
    }

    [Fact]
    public async Task Run_GivesWhatTheLambdaGives()
    {
        await using JobNetwork network = await JobNetwork.StartAsync();
        for (int seed = 0; seed < Rounds; seed++)
        {
            (World here, World there) = (new(), new());
            Expression<Func<object>> local = RunLambda(seed, here);
            Expression<Func<object>> job = RunLambda(seed, there);
            Func<object> call = local.Compile();
            object[] results = await Task.WhenAll(network.Pool.RunAsync(job), network.Pool.RunAsync(job));
            Assert.Equal(Describe(seed, local, [call(), call()], here), Describe(seed, local, results, there));
        }
    }

    private static Expression<Func<int, object>> MapLambda(int seed, World world)
    {
        ParameterExpression input = Expression.Parameter(typeof(int), "n");
        Expression body = new LambdaGenerator(seed, world, input).Body();
        return Expression.Lambda<Func<int, object>>(Expression.Convert(body, typeof(object)), input);
    }

    private static Expression<Func<object>> RunLambda(int seed, World world) =>
        Expression.Lambda<Func<object>>(
            Expression.Convert(new LambdaGenerator(seed, world, Expression.Constant(4)).Body(), typeof(object))
        );

    private static string Describe(int seed, LambdaExpression lambda, IEnumerable<object> results, World world) =>
        $"{string.Join("; ", results.Select(static r => $"{r.GetType().Name} {r}"))} leaves {world.Summary()} "
        + $"with seed {seed}: {lambda}";
}

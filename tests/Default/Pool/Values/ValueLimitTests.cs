using System.Linq.Expressions;
using Paxtor.Pool.Jobs;
using Paxtor.Pool.Tests.Jobs;
using Paxtor.Processes;

namespace Paxtor.Pool.Tests.Values;

/// <summary>Lambdas, arguments and exceptions of jobs that are too deep or too large.</summary>
public sealed class ValueLimitTests
{
    private static readonly IPayloadSerializer Serializer = new JsonPayloadSerializer();

    [Theory]
    [InlineData("argument")]
    [InlineData("conversion")]
    [InlineData("no call")]
    public void Lambda_NestedTooDeeply_IsRefused(string kind)
    {
        Expression body = kind == "argument" ? Abs(Expression.Constant(1), 100_000) : Abs(Expression.Constant(1), 1);
        for (int i = 0; kind != "argument" && i < 100_000; i++)
            body = kind == "conversion" ? Expression.Convert(body, typeof(int)) : Expression.Negate(body);
        LambdaExpression lambda = Expression.Lambda(body, Expression.Parameter(typeof(int)));
        Assert.Contains(
            "The limit is 1000 levels",
            Assert.Throws<JobCaptureException>(() => JobCapture.Capture(lambda, Serializer)).Message,
            StringComparison.Ordinal
        );
        Assert.Throws<JobCaptureException>(() => new JobTemplate<int>(lambda, typeof(int), [], Serializer));
    }

    [Fact]
    public void Lambda_NestedUpToTheLimit_IsEvaluated()
    {
        LambdaExpression lambda = Expression.Lambda(Abs(Expression.Constant(-7), ExpressionDepth.Max - 1));
        Assert.Equal([7], Jobs.JobCaptureTests.ArgumentsOf(JobCapture.Capture(lambda, Serializer)));
    }

    [Fact]
    public void Exception_WithAHugeMessage_IsNotCopied()
    {
        InvalidOperationException error = new(new string('x', 8 << 20));
        FaultInfo fault = FaultInfo.Of(error);
        long before = GC.GetAllocatedBytesForCurrentThread();
        Assert.True(ExceptionCodec.Write(error, fault, Serializer).IsEmpty);
        Assert.InRange(GC.GetAllocatedBytesForCurrentThread() - before, 0, 1 << 20);
    }

    [Fact]
    public async Task Values_ForWhichThereIsNoMemory_FailTheirJobOnly()
    {
        await using JobNetwork network = await JobNetwork.StartAsync();
        Greedy written = new() { Fails = "write" };
        Greedy read = new() { Fails = "read" };
        await RefusedAsync("was not sent", network.Pool.RunAsync(() => Take(written)));
        await RefusedAsync("ran, but its result", network.Pool.RunAsync(() => Make("write")));
        await RefusedAsync("ran, but its result of", network.Pool.RunAsync(() => Make("read")));
        await RefusedAsync("An argument of", network.Pool.RunAsync(() => Take(read)));
        Assert.Equal(3, await network.Pool.RunAsync(() => Work.Add(1, 2)));
    }

    internal static string? Take(Greedy value) => value.Fails;

    internal static Greedy Make(string fails) => new() { Fails = fails };

    private static async Task RefusedAsync(string text, Task job)
    {
        Exception error = await Assert.ThrowsAnyAsync<Exception>(() => job.WaitAsync(Wait.Limit));
        Assert.Contains(text, error.Message, StringComparison.Ordinal);
        Assert.Contains("does not fit in the memory", error.Message, StringComparison.Ordinal);
    }

    private static Expression Abs(Expression value, int times)
    {
        System.Reflection.MethodInfo abs = typeof(Math).GetMethod(nameof(Math.Abs), [typeof(int)])!;
        for (int i = 0; i < times; i++)
            value = Expression.Call(abs, value);
        return value;
    }

    /// <summary>A large value that asks for an array which no heap can hold, when it is written or read.</summary>
    public sealed class Greedy
    {
        public string? Fails { get; set; }

        public byte[] Bytes
        {
            get => new byte[Fails == "write" ? int.MaxValue : 300_000];
            set => GC.KeepAlive(Fails == "read" ? new byte[int.MaxValue] : value);
        }
    }
}

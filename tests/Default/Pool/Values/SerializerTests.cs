using System.Numerics;
using System.Text.Json;
using System.Text.Json.Serialization;
using Paxtor.Pool.Tests.Jobs;
using Paxtor.Pool.Tests.Kit;

namespace Paxtor.Pool.Tests.Values;

/// <summary>The types that a pool's default serializer takes, and a serializer of the application.</summary>
public sealed class SerializerTests
{
    [Fact]
    public async Task DefaultSerializer_TakesNumbersUnionsAndClosedTypes_AndNamesTheOptionForOthers()
    {
        await using JobNetwork network = await JobNetwork.StartAsync();
        IPool pool = network.Pool;
        Assert.Equal(BigInteger.Pow(7, 500), await pool.RunAsync(() => BigInteger.Pow(7, 500)));
        Assert.Equal(Complex.ImaginaryOne, await pool.RunAsync(() => Complex.Sqrt(-1)));
        Shape shape = new Circle(2);
        Answer answer = shape;
        Assert.Equal(shape, await pool.RunAsync(() => Work.Echo(shape)));
        Assert.Equal(shape, (await pool.RunAsync(() => Work.Echo(answer))).Value);
        JobCaptureException error = await Assert.ThrowsAsync<JobCaptureException>(() =>
            pool.RunAsync(() => Double(Money.Of(1)))
        );
        Assert.Contains("PoolOptions.SerializerFactory", error.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Factory_IsUsedByWorkers_AlsoForNestedJobs()
    {
        PoolOptions options = new()
        {
            Name = "serializer",
            Hosts = [new PoolHost("localhost")],
            SerializerFactory = static () =>
                new JsonPayloadSerializer(new JsonSerializerOptions { Converters = { new MoneyConverter() } }),
        };
        await using WorkerPool pool = await WorkerPool.StartAsync(options);
        Assert.Equal(Money.Of(12), await pool.RunAsync(() => QuadrupleAsync(Money.Of(3))));
    }

    [Fact]
    [Trait("Run", "Full")]
    public async Task Factory_IsUsedByAnAttachedNode()
    {
        await using PaxtorNode voter = await PaxtorNode.StartAsync(TestNodes.Options("voter"));
        PaxtorOptions member = TestNodes.Options("a").AddPoolMember();
        member.Quorum[0] = $"voter@localhost:{voter.LocalEndPoint!.Port}";
        await using PaxtorNode attached = await PaxtorNode.StartAsync(member);
        await voter.WhenMemberAsync(attached.Name, default);
        PoolOptions options = new()
        {
            Name = "serializer-attached",
            Host = "localhost",
            Hosts = [],
            Node = voter,
            MasterTakesJobs = false,
            SerializerFactory = Create,
        };
        await using WorkerPool pool = await WorkerPool.StartAsync(options);
        await pool.AttachAsync(attached.Name);
        Assert.Equal(Money.Of(6), await pool.RunAsync(() => Double(Money.Of(3))));
    }

    [Fact]
    public async Task Factory_ThatCapturesAVariableOrFails_StopsTheStart()
    {
        JsonSerializerOptions json = new();
        Assert.Contains("use a static method", await ErrorOfAsync(() => new JsonPayloadSerializer(json)));
        Assert.Contains("no licence", await ErrorOfAsync(static () => throw new InvalidDataException("no licence")));
        Assert.Contains("returned null", await ErrorOfAsync(static () => null!));

        static async Task<string> ErrorOfAsync(Func<IPayloadSerializer> factory)
        {
            PoolOptions options = new() { Hosts = [], SerializerFactory = factory };
            return (await Assert.ThrowsAnyAsync<PoolException>(() => WorkerPool.StartAsync(options))).Message;
        }
    }

    [PoolJob]
    public static Money Double(Money money) => Money.Of(2 * money.Cents());

    public static Task<Money> QuadrupleAsync(Money money) =>
        JobContext.Current!.Pool.RunAsync(() => Double(Double(money)));

    private static JsonPayloadSerializer Create() =>
        new(new JsonSerializerOptions { Converters = { new MoneyConverter() } });

    /// <summary>As from a library: its data is private.</summary>
    public readonly record struct Money
    {
        private readonly long cents;

        private Money(long cents) => this.cents = cents;

        public static Money Of(long cents) => new(cents);

        public long Cents() => cents;
    }

    public closed record Shape;

    public sealed record Circle(double Radius) : Shape;

    public union Answer(Shape, string);

    private sealed class MoneyConverter : JsonConverter<Money>
    {
        public override Money Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) =>
            Money.Of(reader.GetInt64());

        public override void Write(Utf8JsonWriter writer, Money value, JsonSerializerOptions options) =>
            writer.WriteNumberValue(value.Cents());
    }
}

using System.Collections.Concurrent;
using System.Runtime.CompilerServices;
using System.Text.Json;
using System.Text.Json.Serialization;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Paxtor.Testing;

namespace Paxtor.Tests.Processes.Chains;

/// <summary>Each method runs the code that the test has registered under a number.</summary>
internal interface IScripted
{
    ValueTask<string> RunAsync(int step);

    Task<string> RunTaskAsync(int step, CancellationToken cancellationToken = default);

    void Tell(int step);

    [OneWay]
    ValueTask PostAsync(int step);

    IAsyncEnumerable<string> ListAsync(int step, CancellationToken cancellationToken = default);
}

[ProcessContract("chains.cart")]
internal interface ICart : IScripted;

[ProcessContract("chains.stock")]
internal interface IStock : IScripted;

[ProcessContract("chains.order")]
internal interface IOrder : IScripted;

[ProcessContract("chains.vase")]
internal interface IVase : IScripted;

[ProcessContract("chains.hall")]
internal interface IHall : IScripted;

[ProcessContract("chains.desk")]
internal interface IDesk : IScripted
{
    [Reentrant]
    ValueTask<string> OpenAsync(int step);

    [AlwaysInterleave]
    ValueTask<string> PeekAsync(int step, CancellationToken cancellationToken = default);

    ValueTask<Receipt> PrintAsync(int step, int whileWriting);
}

/// <summary>A result that runs the test's code while it is serialized.</summary>
[JsonConverter(typeof(Converter))]
internal sealed record Receipt(string Text, Action? WhileWriting = null)
{
    internal sealed class Converter : JsonConverter<Receipt>
    {
        public override Receipt Read(ref Utf8JsonReader reader, Type type, JsonSerializerOptions options) =>
            new(reader.GetString()!);

        public override void Write(Utf8JsonWriter writer, Receipt value, JsonSerializerOptions options)
        {
            value.WhileWriting?.Invoke();
            writer.WriteStringValue(value.Text);
        }
    }
}

internal abstract class Scripted(Shop shop, INames names, ProcessContext context, DurableState<int> state)
    : IScripted,
        IProcessStart,
        IProcessStop
{
    public INames Names => names;

    public ProcessContext Context => context;

    public DurableState<int> State => state;

    public CancellationToken CallToken { get; private set; }

    public CancellationToken Token { get; private set; }

    public async ValueTask OnStartAsync(CancellationToken cancellationToken)
    {
        if (shop.OnStart.TryGetValue(GetType(), out Func<Scripted, ValueTask<string>>? start))
            await start(this);
    }

    public async ValueTask OnStopAsync(ExitReason reason, CancellationToken cancellationToken)
    {
        if (shop.OnStop.TryRemove(GetType(), out Func<Scripted, ValueTask<string>>? stop))
            await stop(this);
    }

    public async ValueTask PostAsync(int step) => await RunAsync(step);

    public ValueTask<string> RunAsync(int step) => shop.Steps[step](this);

    public Task<string> RunTaskAsync(int step, CancellationToken cancellationToken)
    {
        CallToken = cancellationToken;
        return RunAsync(step).AsTask();
    }

    public ValueTask<string> OpenAsync(int step) => RunAsync(step);

    public ValueTask<string> PeekAsync(int step, CancellationToken cancellationToken)
    {
        Token = cancellationToken;
        return RunAsync(step);
    }

    public async ValueTask<Receipt> PrintAsync(int step, int whileWriting) =>
        new(await RunAsync(step), () => Tell(whileWriting));

    public void Tell(int step) => RunAsync(step).AsTask().GetAwaiter().GetResult();

    public async IAsyncEnumerable<string> ListAsync(
        int step,
        [EnumeratorCancellation] CancellationToken cancellationToken
    )
    {
        for (int i = 0; i < 100; i++)
        {
            await Task.Yield();
            yield return await RunAsync(step);
        }
    }
}

[Process("cart")]
internal sealed class Cart(Shop shop, INames names, ProcessContext context, DurableState<int> state)
    : Scripted(shop, names, context, state),
        ICart;

[Process("stock")]
internal sealed class Stock(Shop shop, INames names, ProcessContext context, DurableState<int> state)
    : Scripted(shop, names, context, state),
        IStock;

[Process("order")]
[Reentrant]
internal sealed class Order(Shop shop, INames names, ProcessContext context, DurableState<int> state)
    : Scripted(shop, names, context, state),
        IOrder;

[Process("hall", FullyInterleaved = true)]
internal sealed class Hall(Shop shop, INames names, ProcessContext context, DurableState<int> state)
    : Scripted(shop, names, context, state),
        IHall;

[Process("desk")]
internal sealed class Desk(Shop shop, INames names, ProcessContext context, DurableState<int> state)
    : Scripted(shop, names, context, state),
        IDesk;

[Process("vase", ExitOnFault = true)]
internal sealed class Vase(Shop shop, INames names, ProcessContext context, DurableState<int> state)
    : Scripted(shop, names, context, state),
        IVase;

/// <summary>Calls the actor that starts it.</summary>
[Process("child")]
internal sealed class Child(ProcessContext context) : IProcessStart
{
    public async ValueTask OnStartAsync(CancellationToken cancellationToken) =>
        await context.Processes.Get<ICart>(ProcessRef.Named("parent")).RunAsync(0);
}

/// <summary>Two hosts. Stocks and vases run on the second if the shop is spread, and all others on the first.</summary>
internal sealed class Shop : IAsyncDisposable
{
    private readonly List<IHost> hosts = [];
    private int last;

    public TestCluster Cluster { get; } = new();

    public TestLog Log { get; } = new();

    public ConcurrentDictionary<int, Func<Scripted, ValueTask<string>>> Steps { get; } = new();

    public ConcurrentDictionary<Type, Func<Scripted, ValueTask<string>>> OnStart { get; } = new();

    public ConcurrentDictionary<Type, Func<Scripted, ValueTask<string>>> OnStop { get; } = new();

    public PaxtorNode Node => hosts[0].Services.GetRequiredService<PaxtorNode>();

    public ICart Cart => Node.Names.Get<ICart>("ada");

    public IStock Stock => Node.Names.Get<IStock>(7);

    public IOrder Order => Node.Names.Get<IOrder>(1);

    public IDesk Desk => Node.Names.Get<IDesk>(1);

    public static async Task<Shop> StartAsync(bool isSpread, Action<IServiceCollection>? configure = null)
    {
        Shop shop = new();
        await shop.AddAsync("a", configure, s =>
        {
            s.AddProcess<Cart>().AddProcess<Order>().AddProcess<Desk>().AddProcess<Hall>().AddProcess<Child>();
            _ = isSpread
                ? s.AddProcessClient<IStock>("stock").AddProcessClient<IVase>("vase")
                : s.AddProcess<Stock>().AddProcess<Vase>();
        });
        if (isSpread)
            await shop.AddAsync("b", configure, static s =>
                s.AddProcess<Stock>()
                    .AddProcess<Vase>()
                    .AddProcessClient<ICart>("cart")
                    .AddProcessClient<IOrder>("order")
                    .AddProcessClient<IDesk>("desk")
                    .AddProcessClient<IHall>("hall")
            );
        return shop;
    }

    public int Step(Func<Scripted, ValueTask<string>> code)
    {
        int number = Interlocked.Increment(ref last);
        Steps[number] = code;
        return number;
    }

    public int Answer(string text) => Step(_ => new(text));

    /// <summary>Waits until both nodes have checked their slow calls for cycles several times.</summary>
    public async Task SweptAsync()
    {
        // A cycle of its own is found only after such checks.
        for (int i = 0; i < 3; i++)
        {
            await Assert.ThrowsAsync<CallFaultedException>(async () =>
                await Node.Names.Get<IStock>(99).RunAsync(Step(static s => s.Names.Get<IStock>(99).RunAsync(0)))
            );
        }
    }

    public async ValueTask DisposeAsync()
    {
        foreach (IHost host in hosts)
        {
            await host.StopAsync();
            host.Dispose();
        }

        await Cluster.DisposeAsync();
    }

    private async Task AddAsync(string name, Action<IServiceCollection>? configure, Action<IServiceCollection> declare)
    {
        HostApplicationBuilder builder = Host.CreateEmptyApplicationBuilder(null);
        builder.AddPaxtor(static o => o.StopTimeout = o.Processes.CallTimeout = Wait.Limit);
        builder.Services.AddTestCluster(Cluster, name).AddSingleton<Shop>(this).AddSingleton<ILoggerFactory>(Log);
        declare(builder.Services);
        configure?.Invoke(builder.Services);
        IHost host = builder.Build();
        hosts.Add(host);
        await host.StartAsync();
    }
}

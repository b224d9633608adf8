using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Options;
using Paxtor.Testing;
using Paxtor.Tests.Hosting;

namespace Paxtor.Tests.Serialization;

[ProcessContract("order")]
public interface IOrder
{
    ValueTask<Behind<string>> AddAsync(string line);

    /// <summary>Saves a state that its constructor rejects.</summary>
    ValueTask SpoilAsync();

    ValueTask<Animal> AdoptAsync(Animal animal);

    ValueTask ExitAsync();
}

[Process("order.v1")]
public sealed class Order(DurableState<Box<(Behind<string>, Checked)>> state, ProcessContext context) : IOrder
{
    private Behind<string> Lines => state.Value?.Value.Item1 ?? new();

    public async ValueTask<Behind<string>> AddAsync(string line)
    {
        await state.SaveAsync(new((Lines.Add(line), new Checked(0))));
        return Lines;
    }

    public ValueTask SpoilAsync() => state.SaveAsync(new((new(), new Checked(0) with { Count = -1 })));

    public ValueTask<Animal> AdoptAsync(Animal animal) => new(new Dog(animal.Name, 4));

    public ValueTask ExitAsync()
    {
        context.Exit();
        return default;
    }
}

public sealed class RoundTripNodeTests
{
    [Fact]
    public async Task StatesAndResults_SurviveAnotherStartAndNode_OrFailTheCall()
    {
        await using TestCluster cluster = new();
        await cluster.StartNodeAsync("host", static o => o.Processes.Add<Order>());
        PaxtorOptions? used = null;
        PaxtorNode client = await cluster.StartNodeAsync("client", o =>
            (used = o).Processes.AddClient<IOrder>("order.v1")
        );
        Assert.True(used!.Processes.VerifyRoundTrips);
        IOrder order = client.Names.Get<IOrder>("ada", Deadlines.PatientCalls);

        await order.AddAsync("a");
        Exception save = await Assert.ThrowsAsync<CallFaultedException>(async () => await order.SpoilAsync());
        Assert.Contains("(\"order.v1\", \"ada\") was not saved", save.Message, StringComparison.Ordinal);
        await order.ExitAsync();
        Assert.Equal(["a", "b"], (await order.AddAsync("b")).Lines);

        Exception result = await Assert.ThrowsAsync<CallFaultedException>(async () =>
            await order.AdoptAsync(new("rex"))
        );
        Assert.Contains("Animal is a Dog", result.Message, StringComparison.Ordinal);
        Exception argument = await Assert.ThrowsAsync<ContractException>(async () =>
            await order.AdoptAsync(new Dog("rex", 4))
        );
        Assert.Contains("Animal is a Dog", argument.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("Development", null, true)]
    [InlineData("Development", "false", false)]
    [InlineData("Production", null, null)]
    [InlineData("Production", "true", true)]
    public void Development_VerifiesEveryValue(string environment, string? setting, bool? expected)
    {
        using TempFolder root = new();
        HostApplicationBuilder builder = TestHost.Builder(
            environment,
            root.Path,
            ("Paxtor:Quorum", "single"),
            ("Paxtor:Durability", "Memory"),
            ("Paxtor:Processes:VerifyRoundTrips", setting!)
        );
        builder.AddPaxtor();
        using IHost host = builder.Build();
        Assert.Equal(
            expected,
            host.Services.GetRequiredService<IOptions<PaxtorOptions>>().Value.Processes.VerifyRoundTrips
        );
    }
}

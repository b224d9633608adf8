using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace Paxtor.Tests.Hosting;

public sealed class SingletonStateLimitTests
{
    [Fact]
    public async Task State_FarAboveItsLimit_IsNotWrittenToTheEnd_AndTheNextSavePasses()
    {
        HostApplicationBuilder builder = Host.CreateEmptyApplicationBuilder(new() { EnvironmentName = "Production" });
        builder.AddPaxtor(static o =>
        {
            o.Name = "a@127.0.0.1";
            o.Durability = DurabilityMode.Memory;
            o.Patient().Quorum.Add(PaxtorOptions.SingleQuorum);
        });
        TaskCompletionSource<Exception?> refusal = new(TaskCreationOptions.RunContinuationsAsynchronously);
        builder.Services.AddSingleton(refusal).AddClusterSingleton<Hoarder>("hoard");
        using IHost host = builder.Build();
        await host.StartAsync();
        Exception? error = await refusal.Task.WaitAsync(Wait.Limit);
        await host.StopAsync();
        Assert.Matches(@"is at least \d\d\d?\W\d{3} bytes", Assert.IsType<LimitReachedException>(error).Message);
    }

    internal sealed class Hoarder(DurableState<string[]> state, TaskCompletionSource<Exception?> refusal)
        : BackgroundService
    {
        protected override async Task ExecuteAsync(CancellationToken stoppingToken)
        {
            string[] lines = [.. Enumerable.Repeat(new string('x', 1_000), 10_000)];
            Exception? error = await Record.ExceptionAsync(() => state.SaveAsync(lines).AsTask());
            await state.SaveAsync(["small"]);
            refusal.SetResult(error);
        }
    }
}

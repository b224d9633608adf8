using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;

namespace Paxtor.Workers;

// An application that pauses itself as a breakpoint would. Its arguments are its configuration. Each line of the input
// is a Step for the actor "one", and is answered by the actor's count or the type of the exception.
internal static class PauseWorker
{
    public static async Task RunAsync(string[] args)
    {
        HostApplicationBuilder builder = Host.CreateApplicationBuilder(args);
        builder.Logging.AddConsole(static o => o.LogToStandardErrorThreshold = LogLevel.Trace);
        builder.AddPaxtor().Services.AddProcess<Stepper>();
        if (builder.Configuration.GetValue<bool>("Singleton"))
            builder.Services.AddClusterSingleton<Saver>("saver");
        using IHost host = builder.Build();
        await host.StartAsync();
        INames names = host.Services.GetRequiredService<INames>();
        while (Console.ReadLine() is { } line)
        {
            Step step = Enum.Parse<Step>(line);
            // A first call must have time for the start on a busy machine.
            CallOptions options = step == Step.Save ? new() { Timeout = TimeSpan.FromMinutes(2) } : new();
            try
            {
                Console.WriteLine(await names.Get<IStepper>("one", options).TakeAsync(step));
            }
            catch (Exception e) when (e is PaxtorException or TimeoutException)
            {
                Console.WriteLine(e.GetType().Name);
            }
        }

        await host.StopAsync();
    }
}

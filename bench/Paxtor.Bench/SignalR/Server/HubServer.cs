using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;

namespace Paxtor.Bench.SignalR;

/// <summary>
/// An instance of the suite <c>signalr</c>, for Paxtor and for Redis in bench/SignalR. Prints the URL of its hub, and
/// exits when its standard input closes.
/// </summary>
internal static class HubServer
{
    /// <summary>Blocks, so call it on the main thread: the thread pool is what is measured.</summary>
    /// <param name="addSignalR">Adds SignalR with a backplane.</param>
    public static int Run(Action<WebApplicationBuilder> addSignalR)
    {
        WebApplicationBuilder builder = WebApplication.CreateSlimBuilder(
            new WebApplicationOptions
            {
                ContentRootPath = AppContext.BaseDirectory,
                EnvironmentName = Environments.Production,
            }
        );
        builder
            .Logging.AddConsole(static c => c.LogToStandardErrorThreshold = LogLevel.Trace)
            .SetMinimumLevel(LogLevel.Warning);
        addSignalR(builder);
        using WebApplication app = builder.Build();
        app.Urls.Add("http://127.0.0.1:0");
        app.MapHub<ChatHub>("/chat");
        app.Start();
        Console.WriteLine($"ws://127.0.0.1:{new Uri(app.Urls.Single()).Port}/chat");
        Console.In.ReadToEnd();
        return 0;
    }
}

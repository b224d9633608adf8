using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Paxtor.PostgreSql;

namespace Paxtor.Bench.WakeUps;

/// <summary>
/// A generic host that does nothing: <c>idle-application none</c>, <c>single DIRECTORY</c> or
/// <c>postgres CONNECTION</c>. It prints a line once its node has held a lock, and exits when its input closes.
/// </summary>
internal static class IdleApplication
{
    public const string Verb = "idle-application";
    public const string WithoutNode = "none";
    public const string Single = "single";
    public const string Postgres = "postgres";

    public static async Task<int> RunAsync(string[] args)
    {
        // The host watches this folder for changed settings, which must not include the node's files.
        HostApplicationBuilder builder = Host.CreateApplicationBuilder(
            new HostApplicationBuilderSettings { ContentRootPath = AppContext.BaseDirectory }
        );
        builder.Logging.AddConsole(static c => c.LogToStandardErrorThreshold = LogLevel.Trace);
        builder.Logging.SetMinimumLevel(LogLevel.Error);
        if (args[1] == Postgres)
            builder.AddPaxtor(options => options.UsePostgreSql(args[2]));
        if (args[1] == Single)
        {
            builder.AddPaxtor(options =>
            {
                options.Quorum.Add("single");
                options.DataDirectory = args[2];
            });
        }

        using IHost host = builder.Build();
        await host.StartAsync();
        if (host.Services.GetService<PaxtorNode>() is { } node)
            await (await node.Locks.AcquireAsync("idle")).DisposeAsync();
        Console.WriteLine("ready");
        await Console.In.ReadToEndAsync();
        await host.StopAsync();
        return 0;
    }
}

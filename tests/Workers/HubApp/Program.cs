using HubApp;
using Microsoft.AspNetCore.SignalR;
using Paxtor;

// An ordinary application with a hub, for the tests of the backplane. --engine=postgres or etcd selects that engine.
// With --announce=TEXT it is a tool that never starts its host and only sends that text to all clients.

if (new ConfigurationBuilder().AddCommandLine(args).Build()["announce"] is { } announcement)
{
    HostApplicationBuilder toolBuilder = Host.CreateApplicationBuilder(args);
    AddShared(toolBuilder);
    using IHost tool = toolBuilder.Build();
    await tool.Services.GetRequiredService<IHubContext<RoomHub, IListener>>().Clients.All.Line(announcement, 1, "");
    return;
}

WebApplicationBuilder builder = WebApplication.CreateBuilder(args);
builder.Logging.AddFilter("Microsoft", LogLevel.Warning);
AddShared(builder);
builder.Services.AddHealthChecks().AddPaxtor();
WebApplication app = builder.Build();
app.MapGet("/", () => Results.Content("<!doctype html><title>Room</title><ul></ul>", "text/html"));
app.MapHub<RoomHub>("/hub");
app.MapHealthChecks(
    "/ready",
    new()
    {
        Predicate = check => check.Tags.Contains("ready"),
        ResponseWriter = (http, report) =>
            http.Response.WriteAsync($"{report.Status}: {report.Entries["paxtor.ready"].Description}"),
    }
);
await app.RunAsync();

static void AddShared(IHostApplicationBuilder builder)
{
    builder.AddPaxtor();
    if (builder.Configuration["engine"] == "postgres")
        builder.UsePaxtorPostgreSql();
    else if (builder.Configuration["engine"] == "etcd")
        builder.UsePaxtorEtcd();
    builder
        .Services.AddSignalR(options => options.ClientTimeoutInterval = TimeSpan.FromMinutes(10))
        .AddMessagePackProtocol()
        .AddPaxtorBackplane();
}

using NativeWorker;
using Paxtor;
using Paxtor.JobQueues;

// The program of TrimmingTests, which run it by the JIT, trimmed and native: --role host|client|unlisted --release 1|2,
// and Paxtor's settings. A host prints READY and runs until its standard input closes. A client prints what it sees.
WebApplicationBuilder builder = WebApplication.CreateSlimBuilder(args);
builder
    .Logging.SetMinimumLevel(LogLevel.Warning)
    .AddConsole(static o => o.LogToStandardErrorThreshold = LogLevel.Trace);
builder.WebHost.UseUrls("http://127.0.0.1:0");
builder.AddPaxtor(static o => o.Processes.MaxWaitingBytes = 1 << 20);
if (builder.Configuration.GetSection("Paxtor:Etcd").Exists())
    builder.UsePaxtorEtcd();
if (builder.Configuration.GetSection("Paxtor:PostgreSql").Exists())
    builder.UsePaxtorPostgreSql();
string? role = builder.Configuration["role"];
bool isFirst = builder.Configuration["release"] == "1";
if (role == "unlisted")
{
    builder.Services.AddProcess<UnlistedActor>();
}
else if (role == "host")
{
    builder.Services.AddProcess<Shop>(Patient).AddProcess<Cell<long>>(Patient).AddProcess<Fans>(Patient);
    builder.Services.AddProcess<Sleeper>();
    builder.Services.AddPaxtorTopic<Fan>("fans");
    builder.Services.AddSingleton<IIncomingCallFilter, PeekFilter>();
    _ = isFirst ? builder.Services.AddProcess<OldProfile>(Patient) : builder.Services.AddProcess<NewProfile>(Patient);
    _ = isFirst ? builder.Services.AddProcess<NotedLines>(Patient) : builder.Services.AddProcess<Lines>(Patient);
    builder.Services.AddClusterSingleton<Starts>("starts");
    builder.Services.AddClusterSingleton<Nightly>("nightly", Schedule.Cron("0 2 * * *", "W. Europe Standard Time"));
    builder.Services.AddJobQueue<Line, Packer>("packing");
    builder.Services.AddSupervisor(
        "tree",
        new SupervisorSpec { Children = [ChildSpec.Of("sleeper", ProcessSpec.For<Sleeper>(Size.Large, 7))] }
    );
}
else
{
    builder
        .Services.AddProcessClient<IShop>("shop")
        .AddProcessClient<ICell<long>>("cell")
        .AddProcessClient<ILines>("lines")
        .AddProcessClient<IFans>("fans")
        .AddPaxtorTopic<Fan>("fans", hostsTopics: false)
        .AddProcessClient<IProfile>("profile");
}

builder.Services.AddHealthChecks().AddPaxtor();
await using WebApplication app = builder.Build();
app.MapHealthChecks("/health");
try
{
    app.MapPaxtorDashboard("/paxtor", static o => o.RoleOf = static _ => DashboardRole.Viewer);
    await app.StartAsync();
}
catch (Microsoft.Extensions.Options.OptionsValidationException e) when (role == "unlisted")
{
    Console.WriteLine(e.Message);
    return;
}

PaxtorNode node = app.Services.GetRequiredService<PaxtorNode>();
if (role == "host")
{
    await Checks.OfHostAsync(node, app.Urls.Single());
    await app.Services.GetRequiredService<IJobQueue<Line>>().EnqueueAsync(new Line("tea"));
    Console.WriteLine($"packed {(await Packer.Packed.Task).Item}");
    Console.WriteLine("READY");
    await Console.OpenStandardInput().CopyToAsync(Stream.Null);
}
else
{
    await Checks.OfClientAsync(node, isFirst);
}

await app.StopAsync();

// On a busy machine, compiling the first start of a class can take longer than the default allows.
static void Patient(NameOptions options) => options.StartTimeout = TimeSpan.FromSeconds(30);

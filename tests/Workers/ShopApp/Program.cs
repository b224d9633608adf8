using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Paxtor;
using ShopApp;

// An ordinary application with EF Core and every kind of work. Its arguments are its configuration. It takes the
// commands of Remote on its standard input, reports events on its standard output, and logs to its standard error.
HostApplicationBuilder builder = Host.CreateApplicationBuilder(args);
builder
    .Logging.AddFilter("Microsoft.EntityFrameworkCore", LogLevel.None)
    .AddConsole(static o => o.LogToStandardErrorThreshold = LogLevel.Trace)
    .AddSimpleConsole(static o => (o.SingleLine, o.TimestampFormat) = (true, "HH:mm:ss.fff "));
builder.Services.AddHealthChecks().AddPaxtor();
builder.AddPaxtor();
if (builder.Configuration["Paxtor:Quorum"] is null)
    builder.UsePaxtorPostgreSql("shop");

string? database = builder.Configuration.GetConnectionString("shop");
Schedule everySecond = Schedule.Every(TimeSpan.FromSeconds(1));
builder
    .Services.AddDbContextFactory<ShopContext>(o => o.UseNpgsql(database, static n => n.EnableRetryOnFailure()))
    .AddSingleton<Gates>()
    .AddSingleton<Remote>()
    .AddScoped<Work>()
    .AddHostedService<Migrator>()
    .AddProcess<TokenClerk>()
    .AddProcess<PlainClerk>()
    .AddClusterSingleton<TokenJob>("token-job", everySecond)
    .AddClusterSingleton<PlainJob>("plain-job", everySecond)
    .AddClusterSingleton<Singleton>("singleton");

IHost host = builder.Build();
IHostApplicationLifetime lifetime = host.Services.GetRequiredService<IHostApplicationLifetime>();
lifetime.ApplicationStarted.Register(static () => Console.WriteLine("started"));
_ = Task.Run(host.Services.GetRequiredService<Remote>().ServeAsync);
await host.RunAsync();
Console.WriteLine("disposed");

using System.Globalization;
using System.Net;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Orleans.Configuration;
using Paxtor.Bench.Cloud;
using Paxtor.Bench.Orleans;
using Paxtor.Bench.State;

// A part of Orleans for the suite "state" of Paxtor.Bench, which starts this program. All data is in PostgreSQL.
// silo CONNECTION PORT GATEWAY-PORT: hosts grains. Prints "ready".
// client CONNECTION: runs the callers (StateClient).
// cloud-client CONNECTION: runs one caller (CloudClient).
// All end when their standard input closes.
const string Invariant = "Npgsql";
switch (args)
{
    case ["silo", var connection, var port, var gateway]:
    {
        using IHost host = Build(builder =>
            builder.UseOrleans(silo =>
                silo.Configure<ClusterOptions>(Name)
                    .ConfigureEndpoints(IPAddress.Loopback, Number(port), Number(gateway))
                    .UseAdoNetClustering(o => (o.Invariant, o.ConnectionString) = (Invariant, connection))
                    .AddAdoNetGrainStorageAsDefault(o => (o.Invariant, o.ConnectionString) = (Invariant, connection))
                    .UseAdoNetReminderService(o => (o.Invariant, o.ConnectionString) = (Invariant, connection))
            )
        );
        await host.StartAsync();
        Console.WriteLine("ready");
        while (await Console.In.ReadLineAsync() is { } line)
        {
            if (line == Handled.Line)
                Console.WriteLine(Handled.Text);
        }

        return 0;
    }

    case ["client" or "cloud-client", var connection]:
    {
        using IHost host = Build(builder =>
            builder.UseOrleansClient(client =>
                client
                    .Configure<ClusterOptions>(Name)
                    .UseAdoNetClustering(o => (o.Invariant, o.ConnectionString) = (Invariant, connection))
            )
        );
        await host.StartAsync();
        OrleansStates states = new(host.Services.GetRequiredService<IGrainFactory>());
        await (
            args[0] == "client"
                ? new StateClient(states).RunAsync()
                : Task.Factory.StartNew(
                    new CloudClient(null, states).Run,
                    default,
                    TaskCreationOptions.LongRunning,
                    TaskScheduler.Default
                )
        );
        return 0;
    }

    default:
        Console.Error.WriteLine("The suite \"state\" of Paxtor.Bench starts this program.");
        return 64;
}

static IHost Build(Action<HostApplicationBuilder> configure)
{
    HostApplicationBuilder builder = Host.CreateApplicationBuilder();
    // After the death of a silo it logs each failed attempt, which would take processor time.
    builder.Logging.ClearProviders();
    configure(builder);
    return builder.Build();
}

static void Name(ClusterOptions options) => options.ClusterId = options.ServiceId = "bench";

static int Number(string text) => int.Parse(text, CultureInfo.InvariantCulture);

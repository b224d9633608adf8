using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace Paxtor.Bench.SignalR;

/// <summary>A <see cref="HubServer"/> that is also a voter: <c>signalr-instance NAME VOTERS DIRECTORY</c>.</summary>
internal static class PaxtorInstance
{
    public const string Verb = "signalr-instance";

    public static int Run(string[] args) =>
        HubServer.Run(builder =>
        {
            builder.AddPaxtor(options =>
            {
                options.Name = args[1];
                options.Quorum.Add(args[2]);
                options.DataDirectory = args[3];
                options.Secret = Environment.GetEnvironmentVariable(Target.SecretVariable);
            });
            builder.Services.AddSignalR().AddPaxtorBackplane();
        });
}

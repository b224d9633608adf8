using Microsoft.Extensions.DependencyInjection;
using Paxtor.Bench.SignalR;

// An instance of the suite "signalr" of Paxtor.Bench, with the Redis backplane. The argument is the port of Redis.
if (args is not [var port])
{
    Console.Error.WriteLine("The suite \"signalr\" of Paxtor.Bench starts this program.");
    return 64;
}

// The instance can start before Redis listens.
return HubServer.Run(builder =>
    builder.Services.AddSignalR().AddStackExchangeRedis($"127.0.0.1:{port},abortConnect=false")
);

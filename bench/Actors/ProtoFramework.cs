using Google.Protobuf.WellKnownTypes;
using Paxtor.Bench.Processes;
using Proto;
using Proto.Remote;
using Proto.Remote.GrpcNet;

namespace Paxtor.Bench.Actors;

/// <summary>Proto.Actor, with its gRPC remoting.</summary>
internal sealed class ProtoFramework(int port) : IFramework
{
    private const string Name = "counter";
    private static readonly Props Counters = Props.FromProducer(static () => new Counter());
    private static readonly Int32Value One = new() { Value = 1 };
    private readonly ActorSystem system = new();

    public async Task HostAsync()
    {
        await ListenAsync(port);
        system.Root.SpawnNamed(Counters, Name);
    }

    public Task<Func<Lap, Task>> LocalAsync() => Task.FromResult(CallerOf(system.Root.Spawn(Counters)));

    public async Task<Func<Lap, Task>> RemoteAsync()
    {
        await ListenAsync(0);
        return CallerOf(PID.FromAddress($"127.0.0.1:{port}", Name));
    }

    private Func<Lap, Task> CallerOf(PID actor) =>
        IFramework.Repeat(() => new ValueTask<Int32Value>(system.Root.RequestAsync<Int32Value>(actor, One)));

    private Task ListenAsync(int on) =>
        system
            .WithRemote(RemoteConfig.BindTo("127.0.0.1", on).WithProtoMessages(WrappersReflection.Descriptor))
            .Remote()
            .StartAsync();

    private sealed class Counter : IActor
    {
        private int sum;

        public Task ReceiveAsync(IContext context)
        {
            if (context.Message is Int32Value amount)
                context.Respond(new Int32Value { Value = sum += amount.Value });
            return Task.CompletedTask;
        }
    }
}

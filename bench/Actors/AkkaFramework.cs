using Akka.Actor;
using Akka.Configuration;
using Paxtor.Bench.Processes;

namespace Paxtor.Bench.Actors;

/// <summary>Akka.NET, with its TCP remoting.</summary>
internal sealed class AkkaFramework(int port) : IFramework
{
    private const string Quiet = "akka.loglevel = OFF\nakka.stdout-loglevel = OFF\n";
    private static readonly Props Counters = Props.Create(static () => new Counter());
    private static readonly TimeSpan ResolveTimeout = TimeSpan.FromSeconds(30);
    private ActorSystem? system;

    public Task HostAsync()
    {
        Start(Listening(port)).ActorOf(Counters, "counter");
        return Task.CompletedTask;
    }

    public Task<Func<Lap, Task>> LocalAsync() => Task.FromResult(CallerOf(Start("").ActorOf(Counters)));

    public async Task<Func<Lap, Task>> RemoteAsync() =>
        CallerOf(
            await Start(Listening(0))
                .ActorSelection($"akka.tcp://bench@127.0.0.1:{port}/user/counter")
                .ResolveOne(ResolveTimeout)
        );

    private static Func<Lap, Task> CallerOf(IActorRef actor) =>
        IFramework.Repeat(() => new ValueTask<int>(actor.Ask<int>(1)));

    private static string Listening(int on) =>
        $$"""
            akka.actor.provider = remote
            akka.remote.dot-netty.tcp { hostname = "127.0.0.1", port = {{on}} }
            """;

    private ActorSystem Start(string settings) =>
        system = ActorSystem.Create("bench", ConfigurationFactory.ParseString(Quiet + settings));

    private sealed class Counter : ReceiveActor
    {
        private int sum;

        public Counter() => Receive<int>(amount => Sender.Tell(sum += amount));
    }
}

using System.Globalization;
using Paxtor.Bench.Actors;
using Paxtor.Bench.Headline;
using Paxtor.Bench.Processes;

// A silo for the suite "topics" of Paxtor.Bench.
if (args is ["streams", ..])
    return await OrleansStreams.RunAsync(args);

// An actor framework for the suite "headline" of Paxtor.Bench, which starts this program: FRAMEWORK ROLE PORT PORT.
// CallLoop has the roles. A host and its caller get the same ports. All end when their standard input closes.
// Apart from logging, each framework has its default settings, and the same garbage collector as Paxtor's nodes.
if (args is not [var name and ("orleans" or "proto" or "akka"), var role, var first, var second])
{
    Console.Error.WriteLine("The suite \"headline\" of Paxtor.Bench starts this program.");
    return 64;
}

// What a framework prints must not be taken for an answer.
TextWriter output = Console.Out;
Console.SetOut(Console.Error);
int port = int.Parse(first, CultureInfo.InvariantCulture);
IFramework framework = name switch
{
    "orleans" => new OrleansFramework(port, int.Parse(second, CultureInfo.InvariantCulture)),
    "proto" => new ProtoFramework(port),
    _ => new AkkaFramework(port),
};
if (role == CallLoop.Host)
{
    await framework.HostAsync();
    await output.WriteLineAsync("ready");
    await Console.In.ReadToEndAsync();
}
else
{
    Func<Lap, Task> caller = role switch
    {
        CallLoop.Local => await framework.LocalAsync(),
        CallLoop.Remote => await framework.RemoteAsync(),
        CallLoop.First when framework is OrleansFramework orleans => await orleans.FirstAsync(),
        _ => throw new ArgumentException($"{name} has no role '{role}'."),
    };
    await CallLoop.RunAsync(output, caller);
}

// A graceful shutdown would deactivate every actor, and some frameworks have foreground threads.
GC.KeepAlive(framework);
Environment.Exit(0);
return 0;

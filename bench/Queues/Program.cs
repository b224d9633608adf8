using Paxtor.Bench.QueuePeers;
using Paxtor.Bench.Queues;

// A process of the suite "queue" of Paxtor.Bench: SYSTEM CONNECTION WORKERS. The one without workers starts first,
// creates the tables and enqueues. All exit when their standard input closes.
if (args.Length != 3)
{
    Console.Error.WriteLine("The suite \"queue\" of Paxtor.Bench starts this program.");
    return 64;
}

// As Npgsql advises for performance: statements are prepared, and pooled connections are not reset.
string connection = $"{args[1]};Max Auto Prepare=100;Auto Prepare Min Usages=2;No Reset On Close=true";
int workers = int.Parse(args[2]);
IBenchQueue queue = args[0] switch
{
    "table" => await TableQueue.StartAsync(connection, workers),
    "quartz" => await QuartzQueue.StartAsync(connection, workers),
    "hangfire" => new HangfireQueue(connection, workers),
    _ => throw new ArgumentException($"Unknown system '{args[0]}'."),
};
await new QueueLoop(queue).RunAsync();
return 0;

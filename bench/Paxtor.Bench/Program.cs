using Paxtor.Bench;
using Paxtor.Bench.Clients;
using Paxtor.Bench.Cloud;
using Paxtor.Bench.Commands;
using Paxtor.Bench.Dashboard;
using Paxtor.Bench.Distributed;
using Paxtor.Bench.Failover;
using Paxtor.Bench.Headline;
using Paxtor.Bench.Joins;
using Paxtor.Bench.Keys;
using Paxtor.Bench.Limits;
using Paxtor.Bench.Locks;
using Paxtor.Bench.Names;
using Paxtor.Bench.Nodes;
using Paxtor.Bench.Peers;
using Paxtor.Bench.Pool;
using Paxtor.Bench.Postgres;
using Paxtor.Bench.Processes;
using Paxtor.Bench.Queues;
using Paxtor.Bench.Reporting;
using Paxtor.Bench.SignalR;
using Paxtor.Bench.State;
using Paxtor.Bench.Topics;
using Paxtor.Bench.Ttl;
using Paxtor.Bench.Waiters;
using Paxtor.Bench.WakeUps;

// Runs the suites that the command line names (without any: locks). Prints tables, and writes all results as JSON.
// BenchOptions has the options. docs/reference/benchmarks.md describes the suites.
switch (args)
{
    case [NodeProcess.Verb, ..]:
        return await NodeProcess.RunAsync(args);
    case [ClientProcess.Verb, ..]:
        return await ClientProcess.RunAsync(args);
    case [LockProcess.Verb, ..]:
        return await LockProcess.RunAsync(args);
    case [OwnerProcess.Verb, ..]:
        return await OwnerProcess.RunAsync(args);
    case [HolderProcess.Verb, ..]:
        return await HolderProcess.RunAsync(args);
    case [CallerProcess.Verb, ..]:
        return await CallerProcess.RunAsync(args);
    case [CounterProcess.Verb, ..]:
        return await CounterProcess.RunAsync(args);
    case [NameProcess.Verb, ..]:
        return await NameProcess.RunAsync(args);
    case [PaxtorStates.Verb, ..]:
        return await PaxtorStates.RunAsync(args);
    case [CrashMeasures.Verb, ..]:
        return await CrashMeasures.RunMasterAsync(args);
    case [LimitedNode.Verb, ..]:
        return await LimitedNode.RunAsync(args);
    case [KeysNode.Verb, ..]:
        return await KeysNode.RunAsync(args);
    case [TopicNode.Verb, ..]:
        return await TopicNode.RunAsync(args);
    case [PaxtorInstance.Verb, ..]:
        return PaxtorInstance.Run(args);
    case [PaxtorQueue.Verb, ..]:
        return await PaxtorQueue.RunAsync(args);
    case [CloudProcess.Verb, ..]:
        return CloudProcess.Run(args);
    case [TtlNode.Verb, ..]:
        return await TtlNode.RunAsync(args);
    case [IdleApplication.Verb, ..]:
        return await IdleApplication.RunAsync(args);
}

ISuite[] suites =
[
    new LocksSuite(),
    args.Contains("--cloud") ? new CloudSuite() : new HeadlineSuite(),
    new DistributedSuite(),
    new JoinsSuite(),
    new FailoverSuite(),
    new TtlSuite(),
    new WaitersSuite(),
    new LimitsSuite(),
    new PostgresSuite(),
    new ProcessesSuite(),
    new KeysSuite(),
    new StateSuite(),
    new TopicsSuite(),
    new SignalRSuite(),
    new QueueSuite(),
    new PoolSuite(),
    new CommandsSuite(),
    new DashboardSuite(),
    new WakeUpsSuite(),
];
BenchOptions options;
ISuite[] chosen;
try
{
    (options, chosen) = CommandLine.Parse(args, suites);
}
catch (UsageException e)
{
    Console.Error.WriteLine(e.Message);
    return UsageException.ExitCode;
}

Report report = new(options);
try
{
    if (!CloudMachine.IsInside)
    {
        foreach (ISuite suite in chosen)
            await suite.PrepareAsync(options);
        if (options.Cloud)
            return CloudMachine.Run(args);
    }

    foreach (ISuite suite in chosen)
        await suite.RunAsync(options, report);
}
catch (PeerMissingException e)
{
    Console.Error.WriteLine(e.Message);
    return PeerMissingException.ExitCode;
}

if (report.IsEmpty)
{
    Console.Error.WriteLine("These options select no measurement. Check --parts, --callers and --peers.");
    return UsageException.ExitCode;
}

await report.WriteJsonAsync();
return Environment.ExitCode;

using Paxtor.Workers;

// The programs that tests start, kill and pause. The first argument chooses one, which gets the others.
string[] rest = args[1..];
if (args[0] == "starved")
{
    StarvedWorker.Run(rest);
    return;
}

if (args[0] == "guard")
{
    GuardWorker.Run(rest);
    return;
}

if (args[0] == "stuck")
{
    StuckWorker.Run(rest);
    return;
}

await (
    args[0] switch
    {
        "busy-queue" => BusyQueueWorker.RunAsync(rest),
        "crash" => CrashWorker.RunAsync(rest),
        "extension" => ExtensionWorker.RunAsync(rest),
        "lock" => LockWorker.RunAsync(rest),
        "master" => MasterWorker.RunAsync(rest),
        "name" => NameWorker.RunAsync(rest),
        "pause" => PauseWorker.RunAsync(rest),
        "peer" => PeerWorker.RunAsync(rest),
        "plugin" => PluginWorker.RunAsync(rest),
        "query" => QueryWorker.RunAsync(rest),
        "queue" => QueueWorker.RunAsync(rest),
        "singleton" => SingletonWorker.RunAsync(rest),
        "upgrade" => UpgradeWorker.RunAsync(rest),
        _ => throw new ArgumentException($"There is no worker '{args[0]}'."),
    }
);

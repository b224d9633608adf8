using Paxtor.Bench.Distributed;
using Paxtor.Bench.State;

namespace Paxtor.Bench.Cloud;

/// <summary>
/// Runs a <see cref="CloudClient"/>: <c>cloud-client ROLE KIND ADDRESS</c>. A <c>caller</c> and a <c>host</c> of actors
/// are nodes of Paxtor, and a <c>library</c> uses DistributedLock.
/// </summary>
internal static class CloudProcess
{
    public const string Verb = "cloud-client";

    public static int Run(string[] args)
    {
        PaxtorNode? node = args[1] == "library" ? null : StartNodeAsync(args).GetAwaiter().GetResult();
        LockSystem locks = node is null
            ? LockSystem.StartAsync(args[2], args[3]).GetAwaiter().GetResult()
            : new NativeLocks(node);
        new CloudClient(
            key => locks.Lock(LockUse.Pairs, key, writes: true),
            node is null ? null : new PaxtorStates(node)
        ).Run();
        return 0;
    }

    private static async Task<PaxtorNode> StartNodeAsync(string[] args)
    {
        PaxtorNode node = await new Target("", args[2], args[3]).StartNodeAsync(
            $"{args[1]}{Environment.ProcessId}",
            Environment.GetEnvironmentVariable(Target.SecretVariable),
            options =>
            {
                if (args[1] != "host")
                    return;
                options.Listen = "127.0.0.1:0";
                options.Processes.Add<Saved>();
            }
        );
        await (await node.Locks.AcquireAsync(node.Name)).DisposeAsync();
        return node;
    }
}

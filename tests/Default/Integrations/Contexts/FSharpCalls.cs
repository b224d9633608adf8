using Microsoft.FSharp.Core;
using Functions = Paxtor.FSharp.Paxtor;
using PoolFunctions = Paxtor.FSharp.Pool;

namespace Paxtor.Contexts.Tests;

/// <summary>The functions for F#.</summary>
internal static class FSharpCalls
{
    public static void Make(BlockedCaller caller, PaxtorNode node)
    {
        ILocks locks = node.Locks;
        caller.Call("Paxtor.lock", () => Functions.@lock("f1", locks));
        caller.Call("Paxtor.lockIn", () => Functions.lockIn(LockMode.Shared, "f2", locks));
        caller.Call("Paxtor.lockAll", () => Functions.lockAll(["f3", "f4"], locks));
        caller.Call("Paxtor.lockWith", () => Functions.lockWith(new LockOptions(), default, "f5", locks));
        caller.Call("Paxtor.tryLock", () => Functions.tryLock("f6", locks));
        caller.Call("Paxtor.tryLockIn", () => Functions.tryLockIn(LockMode.Shared, "f7", locks));
        caller.Call("Paxtor.tryLockAll", () => Functions.tryLockAll(["f8", "f9"], locks));
        caller.Call("Paxtor.withLock", () => Functions.withLock("f10", new Later<LockHandle>(), locks));
        caller.Call("Paxtor.owner", () => Functions.owner("f1", locks));
        caller.Call("Paxtor.attempt", () => Functions.attempt(new Later<Unit>()));
        ProcessSpec spec = ProcessSpec.For<Counter>();
        caller.Call("Paxtor.start", () => Functions.start(spec, node.Processes));
        caller.Call("Paxtor.whereIs", () => Functions.whereIs(node.Names.Name("f", spec), node.Processes));
        caller.Call("Paxtor.lookup", () => Functions.lookup("f", node.Names));
        caller.Call("Paxtor.removeName", () => Functions.removeName("none", node.Names));
        caller.Call("Paxtor.update", () => Functions.update(0, FuncConvert.FromFunc<int, int>(static n => n), new()));
        caller.Call("Paxtor.receive", () =>
            Functions.receive(
                FuncConvert.FromFunc<int, Task<Unit>>(static _ => Task.Run(static () => default(Unit)!)),
                FuncConvert.FromFunc(static () => Task.Run(static () => default(Unit)!)),
                new PaxtorTopicMessage<int>[] { new("k", 1), new("k") }.ToAsyncEnumerable()
            )
        );
        PaxtorNode other = caller.Call("Paxtor.node", () => Functions.node(
                FuncConvert.FromAction<PaxtorOptions>(static options =>
                {
                    options.Quorum.Add(PaxtorOptions.SingleQuorum);
                    options.Durability = DurabilityMode.Memory;
                })
            ));
        caller.Call("PaxtorNode.DisposeAsync", other.DisposeAsync);
    }

    public static void Make(BlockedCaller caller, IPool pool)
    {
        int[] inputs = [1, 2, 3];
        caller.Call("Pool.run", () => PoolFunctions.run(pool, new One<Unit>()));
        caller.Call("Pool.runTask", () => PoolFunctions.runTask(pool, new Later<Unit>()));
        caller.Call("Pool.map", () => PoolFunctions.map(pool, new One<int>(), inputs));
        caller.Call("Pool.mapTask", () => PoolFunctions.mapTask(pool, new Later<int>(), inputs));
        caller.Read("Pool.mapWith", Map);
        caller.Read(
            "Pool.mapTaskWith",
            () => PoolFunctions.mapTaskWith(new(), pool, new Later<int>(), inputs),
            items: 1
        );
        caller.Call("Pool.results", () => PoolFunctions.results(Map()));
        caller.Call("Pool.iter", () =>
            PoolFunctions.iter(FuncConvert.FromAction<FSharp.JobResult<int, int>>(static _ => { }), Map())
        );

        IAsyncEnumerable<FSharp.JobResult<int, int>> Map() =>
            PoolFunctions.mapWith(new MapOptions(), pool, new One<int>(), inputs);
    }

    private sealed class One<T> : FSharpFunc<T, int>
    {
        public override int Invoke(T input) => 1;
    }

    private sealed class Later<T> : FSharpFunc<T, Task<int>>
    {
        public override Task<int> Invoke(T input) => Task.Run(static () => 1);
    }
}

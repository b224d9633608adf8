using Paxtor.Processes;

namespace Paxtor.Contexts.Tests;

/// <summary>Processes, supervisors, names and states, through each kind of reference and generated proxies.</summary>
internal static class ProcessCalls
{
    private static readonly CallOptions Patient = new() { Timeout = TimeSpan.FromMinutes(1) };
    private static readonly ProcessSpec Spec = ProcessSpec.For<Counter>();

    public static void Make(BlockedCaller caller, PaxtorNode node, PaxtorNode client)
    {
        IProcesses processes = node.Processes;
        Pid pid = caller.Call("IProcesses.StartAsync", () => processes.StartAsync(Spec));
        processes.Register("counter", pid);
        IProcessRegistry registry = new SlowRegistry(pid);
        caller.Call("IProcessRegistry.SendAsync", () => registry.SendAsync("k", static (_, _) => Later(1), 0));
        foreach (PaxtorNode from in new[] { node, client })
        {
            ProcessRef[] references =
            [
                ProcessRef.Of(pid),
                ProcessRef.Named("counter", node.Name),
                ProcessRef.Via(registry, "k"),
            ];
            UseNames(caller, from);
            foreach (ProcessRef reference in references)
            {
                Use(caller, () => from.Processes.Get<ICounter>(reference, Patient));
                caller.Call("IProcesses.WhereIsAsync", () => from.Processes.WhereIsAsync(reference));
            }

            caller.Call("IProcesses.IsAliveAsync", () => from.Processes.IsAliveAsync(pid));
            caller.Call("IProcesses.WhereIsAsync", () => from.Processes.WhereIsAsync(from.Locks.Via("free")));
            Pid ending = caller.Call("IProcesses.StartAsync", () => processes.StartAsync(Spec));
            caller.Call("IProcesses.WaitForExitAsync", () =>
            {
                Task<ExitReason> exit = from.Processes.WaitForExitAsync(ProcessRef.Of(ending));
                processes.Exit(ending, ExitReason.Shutdown);
                return exit;
            });
        }

        Account.Caller = caller;
        caller.Call("ProcessEndpoint.CallAsync", () => client.Names.Get<IAccount>("saves", Patient).SaveAsync());
        caller.Call("Nothing.From", () => Nothing.From(Later(1).AsTask()));
        Supervise(caller, processes);
    }

    /// <summary>Each call has a proxy of its own, so each may be the first call of a name.</summary>
    private static void Use(BlockedCaller caller, Func<ICounter> proxy)
    {
        caller.Call("ProcessEndpoint.CallAsync", () => proxy().AddAsync());
        caller.Call("ProcessEndpoint.CallAsync", () => proxy().ResetAsync());
        caller.Call("ProcessEndpoint.SendAsync", () => proxy().PokeAsync());
        caller.Read("ProcessEndpoint.StreamAsync", () => proxy().CountAsync());
        caller.Read("ProcessEndpoint.StreamAsync", () => proxy().CountAsync(), items: 1);
    }

    private static void UseNames(BlockedCaller caller, PaxtorNode from)
    {
        INames names = from.Names;
        int count = 0;
        Use(caller, () => from.Processes.Get<ICounter>(names.Name($"{from.Name} {count++}", Spec), Patient));
        Use(caller, () => from.Processes.Get<ICounter>(names.Temporary.Via($"{from.Name} {count++}", Spec), Patient));
        LockKey key = from.Name;
        ProcessRef name = names.Name(key, Spec);
        caller.Call("IProcesses.WhereIsAsync", () => from.Processes.WhereIsAsync(name));
        caller.Call("INames.LookupAsync", () => names.LookupAsync(key));
        caller.Call("INames.LookupAsync", () => names.LookupAsync(name));
        caller.Call("INames.LookupAsync", () => names.LookupAsync<IAccount>(key));
        caller.Call("INames.IsAliveAsync", () => names.IsAliveAsync(key));
        caller.Call("INames.IsAliveAsync", () => names.IsAliveAsync(name));
        caller.Call("INames.IsAliveAsync", () => names.IsAliveAsync<IAccount>(key));
        caller.Read("INames.ListAsync", () => names.ListAsync());
        caller.Call("INames.ListKeysAsync", () => names.ListKeysAsync<IAccount>());
        caller.Call("INames.GetRemindersAsync", () => names.GetRemindersAsync<IAccount>(key));
        IPaxtorTopic<int> topic = names.GetTopic<int>(key);
        caller.Call("IPaxtorTopic.AddSubscriberAsync", () => topic.AddSubscriberAsync<IAccount>(key));
        caller.Call("IPaxtorTopic.RemoveSubscriberAsync", () => topic.RemoveSubscriberAsync<IAccount>(key));
        var messages = caller.Call("IPaxtorTopic.SubscribeAsync", () => topic.SubscribeAsync());
        caller.Call("IPaxtorTopic.PublishAsync", () =>
            Task.WhenAll(messages.GetAsyncEnumerator().MoveNextAsync().AsTask(), topic.PublishAsync(1).AsTask())
        );
        caller.Call("NameRegistry.LookupAsync", () => names.Temporary.LookupAsync(key));
        caller.Call("NameRegistry.IsAliveAsync", () => names.Temporary.IsAliveAsync(key));
        caller.Call("IProcessRegistry.WhereIsAsync", () => names.Temporary.WhereIsAsync((object)from.Name));
        caller.Call("IProcessRegistry.WhereIsAsync", () => names.Temporary.WhereIsAsync($"{from.Name} other", Spec));
        LockKey permanent = $"{from.Name} permanent";
        caller.Call("PermanentRegistry.EnsureStartedAsync", () => names.Permanent.EnsureStartedAsync(permanent, Spec));
        caller.Call("INames.RemoveAsync", () => names.RemoveAsync(permanent));
    }

    private static void Supervise(BlockedCaller caller, IProcesses processes)
    {
        Pid pid = caller.Call("IProcesses.StartAsync", () =>
            processes.StartAsync(ProcessSpec.For<Supervisor>(new SupervisorSpec()))
        );
        processes.Register("supervisor", pid);
        ProcessRef root = ProcessRef.Of(pid);
        ISupervisor supervisor = processes.Get<ISupervisor>(root, Patient);
        caller.Call("ISupervisor.StartChildAsync", () => supervisor.StartChildAsync(ChildSpec.Of("a", Spec)));
        caller.Call("ISupervisor.GetChildrenAsync", supervisor.GetChildrenAsync);
        caller.Call("ISupervisor.TerminateChildAsync", () => supervisor.TerminateChildAsync("a"));
        caller.Call("ISupervisor.RestartChildAsync", () => supervisor.RestartChildAsync("a"));
        caller.Call("ISupervisor.DeleteChildAsync", () => supervisor.DeleteChildAsync("a"));
        caller.Call("SupervisionExtensions.StartChildAsync", () =>
            processes.StartChildAsync(
                root,
                ChildSpec.Of("b", static (_, _) => Task.CompletedTask) with
                {
                    Restart = Restart.Temporary,
                },
                Patient
            )
        );
        caller.Call("SupervisionExtensions.StartChildOnNodesAsync", () =>
            processes.StartChildOnNodesAsync("supervisor", ChildSpec.Of("c", Spec), options: Patient)
        );
        caller.Call("SupervisionExtensions.RunInSupervisorAsync", () =>
            processes.RunInSupervisorAsync(root, static _ => Later(1), Patient)
        );
        caller.Call("ISupervisor.StopAsync", supervisor.StopAsync);
    }

    private static ValueTask<T> Later<T>(T result) => new(Task.Run(() => result));

    private sealed class SlowRegistry(Pid pid) : IProcessRegistry
    {
        public ValueTask<Pid?> WhereIsAsync(object key, CancellationToken cancellationToken) => Later<Pid?>(pid);
    }
}

[ProcessContract("contexts.counter")]
public interface ICounter
{
    ValueTask<int> AddAsync();

    Task ResetAsync();

    [OneWay]
    ValueTask PokeAsync();

    IAsyncEnumerable<int> CountAsync();
}

[Process("contexts.counter")]
public sealed class Counter : ICounter
{
    public ValueTask<int> AddAsync() => new(1);

    public Task ResetAsync() => Task.CompletedTask;

    public ValueTask PokeAsync() => ValueTask.CompletedTask;

    public IAsyncEnumerable<int> CountAsync() => AsyncEnumerable.Range(0, 200);
}

[ProcessContract("contexts.account")]
public interface IAccount
{
    Task SaveAsync();
}

/// <summary>Makes the calls that only a named process can make.</summary>
[Process("contexts.account")]
public sealed class Account(DurableState<int> state, ProcessContext context)
    : IAccount,
        IReminderHandler,
        IPaxtorTopicHandler<int>
{
    internal static BlockedCaller Caller { get; set; } = null!;

    public ValueTask OnTopicMessageAsync(PaxtorTopicMessage<int> message, CancellationToken cancellationToken) =>
        default;

    public Task SaveAsync()
    {
        Caller.Call("DurableState.SaveAsync", () => state.SaveAsync(1));
        Caller.Call("DurableState.UpdateAsync", () =>
            Task.WhenAll(state.UpdateAsync(static n => n + 1).AsTask(), state.UpdateAsync(static n => n + 1).AsTask())
        );
        Caller.Call("ProcessContext.RemindAsync", () => context.RemindAsync("r", Schedule.In(TimeSpan.FromDays(1))));
        Caller.Call("DurableState.SaveWithRemindersAsync", () =>
            state.SaveWithRemindersAsync(2, ReminderChange.Forget("s"))
        );
        Caller.Call("ProcessContext.ForgetAsync", () => context.ForgetAsync("r"));
        Caller.Call("DurableState.DeleteAsync", state.DeleteAsync);
        Caller.Call("ILocks.AcquireAsync", () => context.Locks.AcquireAsync("of a process"));
        return Task.CompletedTask;
    }

    public ValueTask OnReminderAsync(Reminder reminder, CancellationToken cancellationToken) => default;
}

using Paxtor.Tests.Processes;

namespace Paxtor.Tests.Names;

[ProcessContract("drawer")]
public interface IDrawer
{
    /// <summary>Saves one item more, and returns how many there are.</summary>
    ValueTask<int> PutAsync();

    ValueTask<Pid> SelfAsync();

    ValueTask PassAsync(string gate);

    /// <summary>Ties the process to its node, or releases it.</summary>
    ValueTask TieAsync(string how);

    [OneWay]
    ValueTask SendAsync();
}

public sealed record DrawerState(int Items);

/// <summary>A process by key whose items survive it.</summary>
[Process("drawer.v1")]
public class Drawer(DurableState<DrawerState> state, ProcessContext context) : IDrawer, IDownHandler
{
    private IDisposable? timer;
    private LockHandle? handle;
    private MonitorRef monitor;

    public async ValueTask<int> PutAsync()
    {
        int items = (state.Value?.Items ?? 0) + 1;
        await state.SaveAsync(new DrawerState(items));
        return items;
    }

    public async ValueTask SendAsync() => await PutAsync();

    public ValueTask<Pid> SelfAsync() => new(context.Self);

    public ValueTask PassAsync(string gate) => new(Board.Of(gate).Pass("gate"));

    public async ValueTask TieAsync(string how)
    {
        switch (how)
        {
            case "lock":
                handle = await context.Locks.AcquireAsync(context.Self.ToString());
                break;
            case "timer":
                timer = context.StartTimer(static () => ValueTask.CompletedTask, TimeSpan.FromHours(9));
                break;
            case "monitor":
                monitor = context.Monitor(await context.Processes.StartAsync(ProcessSpec.For<Other>()));
                break;
            case "link":
                context.Link(await context.Processes.StartAsync(ProcessSpec.For<Other>()));
                break;
            default:
                timer?.Dispose();
                context.Demonitor(monitor);
                if (handle is not null)
                    await handle.DisposeAsync();
                break;
        }
    }

    public ValueTask OnDownAsync(
        MonitorRef monitor,
        ProcessRef process,
        ExitReason reason,
        CancellationToken cancellationToken
    ) => ValueTask.CompletedTask;
}

/// <summary>A process that cannot start on one of the nodes.</summary>
[Process("fussy.v1")]
public sealed class Fussy(
    [StartArgument] string board,
    [StartArgument] int number,
    DurableState<DrawerState> state,
    ProcessContext context
) : IFussy, IProcessStart
{
    public ValueTask OnStartAsync(CancellationToken cancellationToken)
    {
        if (context.Self.Node != "c2@sim")
            return ValueTask.CompletedTask;
        Board.Of(board).Write($"{number} failed");
        throw new InvalidOperationException("not here");
    }

    public ValueTask<int> CountAsync() => new(state.Value?.Items ?? 0);
}

[ProcessContract("fussy")]
public interface IFussy
{
    ValueTask<int> CountAsync();
}

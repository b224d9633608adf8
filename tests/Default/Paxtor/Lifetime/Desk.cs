using System.Collections.Concurrent;
using Microsoft.Extensions.Hosting;

namespace Paxtor.Tests.Lifetime;

/// <summary>The work of all handlers and jobs in a test, and a record of where it has begun.</summary>
internal sealed class Desk
{
    private readonly ConcurrentQueue<Turn> turns = new();
    private readonly TaskCompletionSource done = new(TaskCreationOptions.RunContinuationsAsynchronously);

    /// <summary>By default, the work ignores its token and lasts until <see cref="Finish"/>.</summary>
    public Func<CancellationToken, Task>? Work { get; set; }

    public Turn[] Turns => [.. turns];

    /// <summary>Work that returns, without an exception, when its token is cancelled.</summary>
    public static Task UntilCancelledAsync(CancellationToken token)
    {
        TaskCompletionSource cancelled = new(TaskCreationOptions.RunContinuationsAsynchronously);
        token.Register(cancelled.SetResult);
        return cancelled.Task;
    }

    public void Finish() => done.TrySetResult();

    public Task RunAsync(PaxtorNode node, CancellationToken token)
    {
        Func<CancellationToken, Task>? work = Work;
        turns.Enqueue(new Turn(node.Name, token));
        return work is null ? done.Task : work(token);
    }

    public async Task<Turn> TurnAsync(int number)
    {
        await Wait.UntilAsync(() => turns.Count >= number);
        return Turns[number - 1];
    }

    internal sealed record Turn(string Node, CancellationToken Token);
}

/// <summary>The ways in which Paxtor calls an actor.</summary>
public enum Handler
{
    Call,
    OneWay,
    Reminder,
    Timer,
    Down,
    Exit,
}

[ProcessContract("clerk")]
internal interface IClerk
{
    ValueTask<string> WhereAsync();

    ValueTask WorkAsync(CancellationToken cancellationToken = default);

    [OneWay]
    ValueTask PostAsync(CancellationToken cancellationToken = default);

    /// <summary>Makes Paxtor call a handler that has no caller.</summary>
    ValueTask ArrangeAsync(Handler handler);

    ValueTask<int> CountRemindersAsync();
}

internal abstract class ClerkBase(Desk desk, PaxtorNode node, ProcessContext context) : IClerk
{
    public ValueTask<string> WhereAsync() => new(node.Name);

    public ValueTask WorkAsync(CancellationToken cancellationToken) => new(desk.RunAsync(node, cancellationToken));

    public ValueTask PostAsync(CancellationToken cancellationToken) => WorkAsync(cancellationToken);

    public ValueTask<int> CountRemindersAsync() => new(context.GetReminders().Count);

    public async ValueTask ArrangeAsync(Handler handler)
    {
        switch (handler)
        {
            case Handler.Reminder:
                await context.RemindAsync("due", Schedule.In(TimeSpan.FromMilliseconds(1)));
                break;
            case Handler.Timer:
                context.StartTimer(WorkAsync, TimeSpan.Zero);
                break;
            case Handler.Down:
                context.Monitor(ProcessRef.Named("nobody"));
                break;
            case Handler.Exit:
                context.TrapExits = true;
                context.Processes.Exit(context.Self, ExitReason.Custom("a signal"));
                break;
            default:
                throw new ArgumentOutOfRangeException(nameof(handler));
        }
    }

    protected ValueTask HandleSignalAsync(CancellationToken cancellationToken)
    {
        context.TrapExits = false;
        return WorkAsync(cancellationToken);
    }
}

[Process("clerk")]
internal class Clerk(Desk desk, PaxtorNode node, ProcessContext context)
    : ClerkBase(desk, node, context),
        IReminderHandler,
        IDownHandler,
        IExitHandler
{
    public ValueTask OnReminderAsync(Reminder reminder, CancellationToken cancellationToken) =>
        WorkAsync(cancellationToken);

    public ValueTask OnDownAsync(
        MonitorRef monitor,
        ProcessRef process,
        ExitReason reason,
        CancellationToken cancellationToken
    ) => WorkAsync(cancellationToken);

    public ValueTask OnExitAsync(Pid from, ExitReason reason, CancellationToken cancellationToken) =>
        HandleSignalAsync(cancellationToken);
}

[Process("clerk", FullyInterleaved = true)]
internal sealed class InterleavedClerk(Desk desk, PaxtorNode node, ProcessContext context) : Clerk(desk, node, context);

[Process("clerk")]
internal sealed class TidyClerk(Desk desk, PaxtorNode node, ProcessContext context)
    : ClerkBase(desk, node, context),
        IProcessStop
{
    public ValueTask OnStopAsync(ExitReason reason, CancellationToken cancellationToken) =>
        WorkAsync(cancellationToken);
}

internal class Chore(Desk desk, PaxtorNode node) : BackgroundService
{
    /// <summary>A schedule with one run, which is due at once.</summary>
    public static Schedule Once { get; } = Schedule.At(DateTimeOffset.UnixEpoch.AddYears(50));

    protected override Task ExecuteAsync(CancellationToken stoppingToken) => desk.RunAsync(node, stoppingToken);
}

internal static class Clerks
{
    /// <summary>Makes a handler begin. Only for <see cref="Handler.Call"/> does the task wait for it.</summary>
    public static Task BeginAsync(this IClerk clerk, Handler handler) =>
        handler switch
        {
            Handler.Call => clerk.WorkAsync().AsTask(),
            Handler.OneWay => clerk.PostAsync().AsTask(),
            _ => clerk.ArrangeAsync(handler).AsTask(),
        };
}

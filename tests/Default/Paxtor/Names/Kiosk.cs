using System.Collections.Immutable;
using Paxtor.Tests.Processes;

namespace Paxtor.Tests.Names;

/// <summary>The methods that all versions of the contract have.</summary>
public interface IKioskBase
{
    ValueTask<Pid> SelfAsync();

    ValueTask AddAsync(int item);

    ValueTask<ImmutableArray<int>> ReadAsync();

    ValueTask PassAsync(string gate);

    ValueTask ExitAsync();

    [OneWay]
    ValueTask NoteAsync(int item);
}

/// <summary>The methods that the second version adds.</summary>
public interface IKioskAdded
{
    ValueTask<Pid> AddedAsync();

    ValueTask RemindAsync(int seconds);

    IAsyncEnumerable<Pid> WatchAsync();

    void Quit();

    [OneWay]
    ValueTask PostAsync(int item);
}

#pragma warning disable PAX011 // They are versions of one contract, each for other nodes.
[ProcessContract("kiosk")]
public interface IKiosk1 : IKioskBase
{
    ValueTask<Pid> RemovedAsync();
}

[ProcessContract("kiosk")]
public interface IKiosk2 : IKioskBase, IKioskAdded
{
    ValueTask<Pid> RemovedAsync();
}

[ProcessContract("kiosk")]
public interface IKiosk3 : IKioskBase, IKioskAdded;
#pragma warning restore PAX011

/// <summary>A contract that the first version lacks altogether.</summary>
[ProcessContract("kiosk-audit")]
public interface IKioskAudit
{
    ValueTask<Pid> AuditAsync();
}

public sealed record KioskState(ImmutableArray<int> Items);

/// <summary>The code of all versions. Their contracts decide what can be called.</summary>
public abstract class KioskCode(DurableState<KioskState> state, ProcessContext context)
{
    /// <summary>The item that a reminder adds.</summary>
    public const int Reminded = -1;

    public ValueTask<Pid> SelfAsync() => new(context.Self);

    public ValueTask<Pid> AddedAsync() => SelfAsync();

    public ValueTask<Pid> RemovedAsync() => SelfAsync();

    public ValueTask<Pid> AuditAsync() => SelfAsync();

    public ValueTask AddAsync(int item) => state.SaveAsync(new KioskState([.. state.Value?.Items ?? [], item]));

    public ValueTask NoteAsync(int item) => AddAsync(item);

    public ValueTask PostAsync(int item) => AddAsync(item);

    public void Quit() => context.Exit();

    public ValueTask<ImmutableArray<int>> ReadAsync() => new(state.Value?.Items ?? []);

    public ValueTask PassAsync(string gate) => new(Board.Of(gate).Pass("gate"));

    public ValueTask RemindAsync(int seconds) => context.RemindAsync("r", Schedule.In(TimeSpan.FromSeconds(seconds)));

    public ValueTask OnReminderAsync(Reminder reminder, CancellationToken cancellationToken) =>
        state.SaveAsync(new KioskState([.. state.Value?.Items ?? [], Reminded]), reminder);

    public async IAsyncEnumerable<Pid> WatchAsync()
    {
        yield return await SelfAsync();
    }

    public ValueTask ExitAsync()
    {
        context.Exit();
        return ValueTask.CompletedTask;
    }
}

[Process("kiosk")]
public sealed class Kiosk1(DurableState<KioskState> state, ProcessContext context) : KioskCode(state, context), IKiosk1;

[Process("kiosk")]
public sealed class Kiosk2(DurableState<KioskState> state, ProcessContext context)
    : KioskCode(state, context),
        IKiosk2,
        IKioskAudit,
        IReminderHandler;

[Process("kiosk")]
public sealed class Kiosk3(DurableState<KioskState> state, ProcessContext context) : KioskCode(state, context), IKiosk3;

/// <summary>The methods of <see cref="Kiosk2"/>, with states that it cannot read.</summary>
[Process("kiosk", StateVersion = 1)]
public sealed class NewStateKiosk(DurableState<KioskState> state, ProcessContext context)
    : KioskCode(state, context),
        IKiosk2,
        IKioskAudit,
        IReminderHandler;

[Process("kiosk")]
public sealed class BrokenKiosk2(DurableState<KioskState> state, ProcessContext context)
    : KioskCode(state, context),
        IKiosk2,
        IProcessStart
{
    public ValueTask OnStartAsync(CancellationToken cancellationToken) => throw new InvalidOperationException("broken");
}

/// <summary>The first version of a class whose data is lost with its activation.</summary>
[Process("kiosk")]
public sealed class MemoryKiosk1(ProcessContext context) : KioskCode(new(), context), IKiosk1;

[Process("kiosk")]
public sealed class MemoryKiosk2(ProcessContext context) : KioskCode(new(), context), IKiosk2;

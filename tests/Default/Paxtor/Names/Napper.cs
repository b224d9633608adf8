using System.Runtime.CompilerServices;
using Paxtor.Tests.Processes;

namespace Paxtor.Tests.Names;

[ProcessContract("napper")]
public interface INapper
{
    ValueTask<Pid> SelfAsync();

    void Note(string line);

    ValueTask RemindAsync(TimeSpan span);

    ValueTask ExitAsync();

    /// <summary>Yields one item, and ends when the gate opens.</summary>
    IAsyncEnumerable<int> ReadAsync(CancellationToken cancellationToken = default);
}

/// <summary>A process that writes to a board what happens to it.</summary>
[Process("napper.v1")]
public sealed class Napper([StartArgument] string board, ProcessContext context)
    : INapper,
        IReminderHandler,
        IProcessStop,
        IDisposable
{
    private readonly Board board = Board.Of(board);

    public ValueTask<Pid> SelfAsync() => new(context.Self);

    public void Note(string line) => board.Write(line);

    public ValueTask RemindAsync(TimeSpan span) => context.RemindAsync("alarm", Schedule.In(span));

    public ValueTask ExitAsync()
    {
        context.Exit();
        return default;
    }

    public async IAsyncEnumerable<int> ReadAsync([EnumeratorCancellation] CancellationToken cancellationToken = default)
    {
        yield return 1;
        await board.Pass("gate");
    }

    public ValueTask OnReminderAsync(Reminder reminder, CancellationToken cancellationToken)
    {
        board.Write(reminder.Name);
        return default;
    }

    public ValueTask OnStopAsync(ExitReason reason, CancellationToken cancellationToken)
    {
        board.Write(reason.ToString().Contains("idle", StringComparison.Ordinal) ? "idle" : "stop");
        return default;
    }

    public void Dispose() => board.Write("disposed");
}

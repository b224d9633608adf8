namespace Paxtor.Bench.State;

/// <summary>A process that saves its state at each change.</summary>
[Process("bench.saved")]
internal sealed class Saved(DurableState<SavedCount> state, ProcessContext context) : ISaved, IReminderHandler
{
    public async ValueTask<int> SaveAsync()
    {
        SavedCount next = Next;
        await state.SaveAsync(next);
        return next.Count;
    }

    public ValueTask<int> ReadAsync() => new(state.Value?.Count ?? 0);

    public ValueTask<int> HostAsync() => new(Environment.ProcessId);

    public async ValueTask RemindAsync(DateTimeOffset due)
    {
        await context.RemindAsync("once", Schedule.At(due));
        context.Exit();
    }

    public async ValueTask OnReminderAsync(Reminder reminder, CancellationToken cancellationToken)
    {
        await state.SaveAsync(Next, reminder);
        Handled.Add();
    }

    private SavedCount Next => new((state.Value?.Count ?? 0) + 1, SavedCount.Usual);
}

/// <summary>The state: a count, and a text so that it has a usual size.</summary>
internal sealed record SavedCount(int Count, string Text)
{
    public static readonly string Usual = new('x', 100);
}

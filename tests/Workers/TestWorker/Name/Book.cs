using System.Collections.Immutable;

namespace Paxtor.Workers;

[ProcessContract("book")]
public interface IBook
{
    /// <summary>Saves one more entry.</summary>
    ValueTask AddAsync(int entry);

    ValueTask<ImmutableArray<int>> ReadAsync();

    /// <summary>Sets a reminder that adds an entry, and ends the process.</summary>
    ValueTask RemindAsync(TimeSpan after, int entry);
}

public sealed record BookState(ImmutableArray<int> Entries);

/// <summary>A named process whose entries survive it.</summary>
[Process("book")]
public sealed class Book(DurableState<BookState> state, ProcessContext context) : IBook, IReminderHandler
{
    private ImmutableArray<int> Entries => state.Value?.Entries ?? [];

    public ValueTask AddAsync(int entry) => state.SaveAsync(new BookState(Entries.Add(entry)));

    public ValueTask<ImmutableArray<int>> ReadAsync() => new(Entries);

    public async ValueTask RemindAsync(TimeSpan after, int entry)
    {
        await context.RemindAsync($"{entry}", Schedule.In(after));
        context.Exit();
    }

    public ValueTask OnReminderAsync(Reminder reminder, CancellationToken cancellationToken) =>
        state.SaveAsync(
            new BookState(Entries.Add(int.Parse(reminder.Name, System.Globalization.CultureInfo.InvariantCulture))),
            reminder
        );
}

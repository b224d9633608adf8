using System.Text;
using System.Text.Json;
using System.Text.Unicode;
using Paxtor.Foundation.Text;
using Paxtor.Node;
using Paxtor.State;

namespace Paxtor.AspNetCore.Dashboard;

/// <summary>The stored state and reminders of an actor, as far as the page shows them.</summary>
/// <param name="Value">The state in the cluster. Null when there is none.</param>
/// <param name="Store">The id of the <see cref="IStateStore"/> that has the states of its class, if one does.</param>
/// <param name="Reminders">The reminders that are due first, at most <see cref="MaxReminders"/>.</param>
/// <param name="ReminderCount">The number of all reminders.</param>
internal sealed record ActorState(StateText? Value, string? Store, ReminderRow[] Reminders, int ReminderCount)
{
    public const int MaxReminders = 100;

    /// <summary>Reads the last save of an actor, without activating it.</summary>
    /// <exception cref="FormatException">The text is not that of a key.</exception>
    /// <exception cref="ForeignValueException">Paxtor did not write the record.</exception>
    /// <exception cref="QuorumUnavailableException">There is no quorum.</exception>
    public static async Task<ActorState> ReadAsync(PaxtorNode node, string key, CancellationToken cancellationToken)
    {
        StateAddress address = new(LockKey.Parse(key), IsSingleton: false);
        StateRecord record = new();
        if (await node.Admin.Keys.ExistsAsync(KeyScope.States, address.Key).ConfigureAwait(false))
            record = await node.Admin.States.FindAsync(address).WaitAsync(cancellationToken).ConfigureAwait(false)
                ?? record;
        string? store = null;
        if (record.Value is null)
        {
            // Such a store is not read: opening a state there would fence off the actor that has it.
            Dictionary<string, string> stores = await node
                .Admin.States.GetStoresAsync()
                .WaitAsync(cancellationToken)
                .ConfigureAwait(false);
            store = stores.GetValueOrDefault(
                record.Class.Length > 0 ? record.Class : KeyText.LeadingText(address.Key.Encoded) ?? ""
            );
        }

        return Of(record, store);
    }

    public static ActorState Of(StateRecord record, string? store) =>
        new(
            record.Value is { } value ? StateText.Of(value.Span, record.Version) : null,
            store is null ? null : VisibleText.Line(store),
            [
                .. record
                    .Reminders.OrderBy(static r => Math.Max(r.DueMs, r.RetryMs))
                    .Take(MaxReminders)
                    .Select(static r => new ReminderRow(
                        VisibleText.Line(r.Name),
                        r.Schedule.ToString(),
                        DateTimeOffset.FromUnixTimeMilliseconds(Math.Max(r.DueMs, r.RetryMs)),
                        r.Failures
                    )),
            ],
            record.Reminders.Length
        );
}

/// <summary>A reminder of an actor.</summary>
/// <param name="Name">Its name.</param>
/// <param name="Schedule">Its schedule.</param>
/// <param name="Due">When it is handled next. After a failure, that is the time of the retry.</param>
/// <param name="Failures">See <see cref="ReminderRecord.Failures"/>.</param>
internal sealed record ReminderRow(string Name, string Schedule, DateTimeOffset Due, int Failures);

/// <summary>The beginning of a state.</summary>
/// <param name="Format">"json", "text", or "binary", whose text is hexadecimal.</param>
/// <param name="Text">The text, with invisible characters escaped.</param>
/// <param name="Bytes">The size of the whole state.</param>
/// <param name="ShownBytes">How much of it the text has.</param>
/// <param name="Version">See <see cref="ProcessAttribute.StateVersion"/>.</param>
internal sealed record StateText(string Format, string Text, int Bytes, int ShownBytes, int Version)
{
    /// <summary>The default limit of a state, so that most are shown whole.</summary>
    public const int MaxTextBytes = 64 * 1024;

    public const int MaxBinaryBytes = 1024;

    public static StateText Of(ReadOnlySpan<byte> value, int version)
    {
        // Binary formats are often valid UTF-8, but have control characters.
        if (
            !Utf8.IsValid(value)
            || value.ContainsAnyInRange((byte)0, (byte)8)
            || value.ContainsAnyInRange((byte)14, (byte)31)
        )
        {
            ReadOnlySpan<byte> first = value[..Math.Min(value.Length, MaxBinaryBytes)];
            return new StateText("binary", Convert.ToHexStringLower(first), value.Length, first.Length, version);
        }

        int shown = Math.Min(value.Length, MaxTextBytes);
        // Not within a character.
        while (shown < value.Length && (value[shown] & 0xC0) == 0x80)
            shown--;
        string text = VisibleText.Lines(Encoding.UTF8.GetString(value[..shown]));
        return new StateText(IsJson(value) ? "json" : "text", text, value.Length, shown, version);
    }

    private static bool IsJson(ReadOnlySpan<byte> value)
    {
        Utf8JsonReader reader = new(value, new JsonReaderOptions { MaxDepth = int.MaxValue });
        try
        {
            return reader.Read() && reader.TrySkip() && !reader.Read();
        }
        catch (JsonException)
        {
            return false;
        }
    }
}

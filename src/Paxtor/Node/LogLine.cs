using System.Collections.ObjectModel;
using System.Globalization;
using Paxtor.Foundation.Text;

namespace Paxtor.Node;

/// <summary>
/// A copy of a log message and its structured values, on one line and without credentials. Keys, names and exit reasons
/// may come from the users of an application, and sinks such as Serilog render the values themselves.
/// </summary>
internal sealed class LogLine(string message, IList<KeyValuePair<string, object?>> values)
    : ReadOnlyCollection<KeyValuePair<string, object?>>(values)
{
    public static LogLine Of(string message, object? state)
    {
        string shown = Show(message);
        var values = state as IEnumerable<KeyValuePair<string, object?>> ?? [];
        if (shown == message)
            return new LogLine(message, [.. values]);
        // A password ends with its value: a key such as "reset-password=42" must not hide the rest of the line.
        string each = message;
        foreach (string text in values.Select(TextOf).Except([""]).OrderByDescending(static t => t.Length))
            each = each.Replace(text, Secrets.Redact(text), StringComparison.Ordinal);
        return new LogLine(each == message ? shown : VisibleText.Line(each), [.. values.Select(Escape)]);
    }

    public static string Show(string text) => VisibleText.Line(Secrets.Redact(text));

    public override string ToString() => message;

    private static KeyValuePair<string, object?> Escape(KeyValuePair<string, object?> value) =>
        Show(TextOf(value)) is var shown && shown == TextOf(value) ? value : new(value.Key, shown);

    private static string TextOf(KeyValuePair<string, object?> value) =>
        Convert.ToString(value.Value, CultureInfo.InvariantCulture) ?? "";
}

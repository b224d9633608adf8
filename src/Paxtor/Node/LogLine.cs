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
        return new LogLine(shown, [.. shown == message ? values : values.Select(Escape)]);
    }

    public static string Show(string text) => VisibleText.Line(Secrets.Redact(text));

    public override string ToString() => message;

    private static KeyValuePair<string, object?> Escape(KeyValuePair<string, object?> value)
    {
        string text = Convert.ToString(value.Value, CultureInfo.InvariantCulture) ?? "";
        string shown = Show(text);
        return shown == text ? value : new(value.Key, shown);
    }
}

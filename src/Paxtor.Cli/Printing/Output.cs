using System.CommandLine;
using System.Text;
using System.Text.Json;
using System.Text.Json.Serialization;
using Paxtor.Foundation.Text;

namespace Paxtor.Cli.Printing;

/// <summary>
/// Prints the results of commands: tables for people, JSON for programs. Invisible characters are escaped.
/// </summary>
internal static class Output
{
    /// <summary>
    /// The widest cell that a column is padded for. A longer one is printed whole, and shifts only its own row.
    /// </summary>
    public const int MaxColumnWidth = 64;

    public static readonly JsonSerializerOptions Format = new(JsonSerializerDefaults.Web)
    {
        WriteIndented = true,
        DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull,
        Encoder = System.Text.Encodings.Web.JavaScriptEncoder.UnsafeRelaxedJsonEscaping,
    };

    /// <summary>Creates the option for output as JSON.</summary>
    public static Option<bool> JsonOption() => new("--json") { Description = "Print the output as JSON." };

    public static void Json(object value) => Line(JsonSerializer.Serialize(value, Format));

    /// <summary>Prints a text and a line break to the standard output.</summary>
    public static void Line(string text) => Console.Out.WriteLine(VisibleText.Lines(text));

    /// <summary>Prints a message to standard error.</summary>
    public static void Warn(string message) => Console.Error.WriteLine($"paxtor: {Diagnostic(message)}");

    /// <summary>Prepares a text for standard error. Further lines are indented, so none passes for a message.</summary>
    public static string Diagnostic(string text) => VisibleText.Lines(Secrets.Redact(text)).ReplaceLineEndings("\n  ");

    /// <summary>Prints an error, and returns the exit code.</summary>
    public static int Fail(int exitCode, string message)
    {
        Warn(message);
        return exitCode;
    }

    /// <summary>Cuts a part of the input that a message repeats.</summary>
    public static string Shorten(string text) => text.Length > 500 ? $"{text[..500]}…" : text;

    /// <summary>Lists the first items, and counts the others: <c>a, b and 3 more</c>.</summary>
    public static string Some(IReadOnlyCollection<string> items, int most = 5) =>
        string.Join(", ", items.Take(most)) + (items.Count > most ? $" and {items.Count - most} more" : "");

    /// <summary>Prints rows in aligned columns. The first row is the heading.</summary>
    public static void Table(IReadOnlyList<string[]> rows) => Console.Out.Write(Aligned(rows));

    /// <summary>Returns rows in aligned columns. The first row is the heading.</summary>
    public static string Aligned(IReadOnlyList<string[]> rows)
    {
        rows = [.. rows.Select(static row => Array.ConvertAll(row, VisibleText.Line))];
        int[] widths = new int[rows.Max(static r => r.Length)];
        foreach (string[] row in rows)
        {
            for (int i = 0; i < row.Length; i++)
                widths[i] = Math.Max(widths[i], row[i].Length > MaxColumnWidth ? 0 : row[i].Length);
        }

        StringBuilder text = new();
        foreach (string[] row in rows)
        {
            StringBuilder line = new();
            for (int i = 0; i < row.Length; i++)
                line.Append(row[i].PadRight(widths[i])).Append("  ");
            text.AppendLine(line.ToString().TrimEnd());
        }

        return text.ToString();
    }

    /// <summary>Formats a time that has passed, in at most two units: 3m12s.</summary>
    public static string Ago(TimeSpan time)
    {
        if (time < TimeSpan.Zero)
            time = TimeSpan.Zero;
        return time switch
        {
            { TotalSeconds: < 60 } => $"{time.TotalSeconds:0.0}s",
            { TotalMinutes: < 60 } => $"{time.Minutes}m{time.Seconds:00}s",
            { TotalHours: < 24 } => $"{time.Hours}h{time.Minutes:00}m",
            _ => $"{time.Days}d{time.Hours:00}h",
        };
    }
}

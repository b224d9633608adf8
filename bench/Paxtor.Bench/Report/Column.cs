using System.Globalization;

namespace Paxtor.Bench.Reporting;

/// <summary>A column of a table.</summary>
/// <param name="Heading">The heading.</param>
/// <param name="Text">Returns the text of a row.</param>
internal sealed record Column<T>(string Heading, Func<T, string> Text)
{
    /// <summary>A column of numbers. A value that was not measured, null or NaN, leaves its cell empty.</summary>
    public Column(string heading, Func<T, double?> value, string format = "N0")
        : this(heading, row =>
            value(row) is { } v and not double.NaN ? v.ToString(format, CultureInfo.InvariantCulture) : ""
        ) { }
}

using System.Globalization;
using System.Text;

namespace Paxtor.Cli.Metrics;

/// <summary>
/// Writes Prometheus' text format, with the names and labels that OpenTelemetry's exporter gives the same instruments.
/// </summary>
internal static class PrometheusText
{
    public const string ContentType = "text/plain; version=0.0.4; charset=utf-8";

    public static string Write(IEnumerable<MetricFamily> families)
    {
        StringBuilder text = new();
        foreach (MetricFamily family in families.OrderBy(static f => f.Instrument.Name, StringComparer.Ordinal))
        {
            Series[] all = family.Series;
            if (all.Length == 0)
                continue;
            string name = NameOf(family);
            string type =
                family.Bounds is not null ? "histogram"
                : family.IsCounter ? "counter"
                : "gauge";
            text.Append(CultureInfo.InvariantCulture, $"# TYPE {name} {type}\n");
            text.Append(CultureInfo.InvariantCulture, $"# HELP {name} {Escape(family.Instrument.Description)}\n");
            foreach (Series series in all)
            {
                string labels = LabelsOf(family, series);
                if (family.Bounds is { } bounds)
                    WriteHistogram(text, name, labels, series, bounds);
                else
                    WriteSample(text, name, labels, series.Sum);
            }
        }

        return text.ToString();
    }

    private static void WriteHistogram(StringBuilder text, string name, string labels, Series series, double[] bounds)
    {
        long count = 0;
        for (int i = 0; i <= bounds.Length; i++)
        {
            count += series.CountIn(i);
            string bound = Number(i < bounds.Length ? bounds[i] : double.PositiveInfinity);
            WriteSample(text, name + "_bucket", $"{labels},le=\"{bound}\"", count);
        }

        WriteSample(text, name + "_sum", labels, series.Sum);
        WriteSample(text, name + "_count", labels, count);
    }

    private static void WriteSample(StringBuilder text, string name, string labels, double value) =>
        text.Append(CultureInfo.InvariantCulture, $"{name}{{{labels}}} {Number(value)}\n");

    private static string NameOf(MetricFamily family)
    {
        string name = family.Instrument.Name.Replace('.', '_');
        // The other units are annotations in braces, which are not part of a name.
        string unit = family.Instrument.Unit switch
        {
            "s" => "_seconds",
            "By" => "_bytes",
            "d" => "_days",
            _ => "",
        };
        if (!name.EndsWith(unit, StringComparison.Ordinal))
            name += unit;
        return family.IsCounter ? name + "_total" : name;
    }

    private static string LabelsOf(MetricFamily family, Series series)
    {
        List<string> labels = [$"otel_scope_name=\"{family.Instrument.Meter.Name}\""];
        foreach ((string key, object? value) in series.Tags)
        {
            string escaped = Escape(Convert.ToString(value, CultureInfo.InvariantCulture));
            labels.Add($"{key.Replace('.', '_')}=\"{escaped.Replace("\"", "\\\"", StringComparison.Ordinal)}\"");
        }

        return string.Join(',', labels);
    }

    private static string Escape(string? text) =>
        (text ?? "").Replace(@"\", @"\\", StringComparison.Ordinal).Replace("\n", @"\n", StringComparison.Ordinal);

    private static string Number(double value) =>
        value switch
        {
            double.PositiveInfinity => "+Inf",
            double.NegativeInfinity => "-Inf",
            _ => value.ToString(CultureInfo.InvariantCulture),
        };
}

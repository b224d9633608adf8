using System.Globalization;
using System.Text.RegularExpressions;

namespace Paxtor.Cli.Tests.Metrics;

/// <summary>A line of Prometheus' text format. The values of its labels are still escaped.</summary>
internal sealed partial record MetricSample(string Name, Dictionary<string, string> Labels, double Value)
{
    public static MetricSample[] Parse(string text) =>
        [
            .. Line()
                .Matches(text)
                .Select(static line => new MetricSample(
                    line.Groups["name"].Value,
                    Label()
                        .Matches(line.Groups["labels"].Value)
                        .ToDictionary(static l => l.Groups["key"].Value, static l => l.Groups["value"].Value),
                    double.Parse(line.Groups["value"].Value, CultureInfo.InvariantCulture)
                )),
        ];

    [GeneratedRegex(@"^(?<name>paxtor_\w+)\{(?<labels>.*)\} (?<value>\S+)$", RegexOptions.Multiline)]
    private static partial Regex Line();

    [GeneratedRegex(
        """
            (?<key>\w+)="(?<value>(?:[^"\\]|\\.)*)"
            """
    )]
    private static partial Regex Label();
}

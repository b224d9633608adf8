using System.Collections.Concurrent;
using System.Diagnostics;
using System.Diagnostics.Metrics;
using System.Runtime.CompilerServices;

namespace Paxtor.Surface.Tests.Discovery;

/// <summary>Metrics with their kinds and units, activity sources, and the names of spans and tags.</summary>
internal static class TelemetrySurface
{
    public static IEnumerable<string> Read()
    {
        // Instruments are created by the static constructors of the types that have a meter.
        Type[] measuring = [.. Code.Types.Where(t => Uses(t, typeof(Meter)))];
        foreach (Type type in measuring)
            RuntimeHelpers.RunClassConstructor(type.TypeHandle);
        ConcurrentBag<Instrument> published = [];
        using MeterListener meters = new() { InstrumentPublished = (instrument, _) => published.Add(instrument) };
        meters.Start();
        Instrument[] instruments = [.. published.Where(i => IsOurs(i.Meter.Name))];

        ConcurrentBag<string> sources = [];
        using ActivityListener activities = new()
        {
            ShouldListenTo = source =>
            {
                sources.Add(source.Name);
                return false;
            },
        };
        ActivitySource.AddActivityListener(activities);

        // Many tags are only set after a fault, so they are taken from the code.
        Type[] tracing = [.. Code.Types.Where(t => Uses(t, typeof(Activity)))];
        return
        [
            .. instruments.Select(i => $"metric {i.Meter.Name} {i.Name} {i.GetType().Name.Split('`')[0]} {i.Unit}"),
            .. Code.Literals(measuring, @"[a-z_]+(\.[a-z_]+)+")
                .Except(instruments.Select(i => i.Name))
                .Select(name => $"metric-tag {name}"),
            .. Code.Literals(measuring, "[a-z_]{3,}").Select(value => $"metric-tag-value {value}"),
            .. sources.Where(IsOurs).Select(name => $"trace-source {name}"),
            .. Code.Literals(tracing, @"[a-z_]+(\.[a-z_]+)+").Select(name => $"trace-name {name}"),
        ];
    }

    private static bool IsOurs(string name) => name.StartsWith("Paxtor", StringComparison.Ordinal);

    private static bool Uses(Type type, Type used) =>
        Code.WithNested(type)
            .Any(t =>
                t.GetFields(Code.Declared).Any(f => f.FieldType == used)
                || Code.MethodsOf(t).Any(m => m.GetParameters().Any(p => p.ParameterType == used))
            );
}

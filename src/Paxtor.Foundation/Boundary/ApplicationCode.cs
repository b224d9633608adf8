using System.Collections.Concurrent;
using Paxtor.Foundation.Time;

namespace Paxtor.Foundation.Boundary;

/// <summary>Calls code of the application whose failure has no caller to go to, and counts the losses.</summary>
internal static class ApplicationCode
{
    public const string Log = "log";
    public const string Measurement = "measurement";
    public const string Span = "span";
    public const string Continuation = "continuation";

    public static readonly TimeSpan ReportInterval = TimeSpan.FromMinutes(1);

    private static readonly ConcurrentDictionary<string, long> QuietUntil = new(StringComparer.Ordinal);

    /// <summary>Reports a kind and its exception, at most once a minute for each kind. Running nodes log it.</summary>
#pragma warning disable MA0046 // There is no sender.
    public static event Action<string, Exception>? Failed;
#pragma warning restore MA0046

    /// <summary>The number of items of each kind that met a full queue or an exception.</summary>
    public static ConcurrentDictionary<string, long> Dropped { get; } =
        new([new(Log, 0), new(Measurement, 0), new(Span, 0), new(Continuation, 0)], StringComparer.Ordinal);

    public static void Drop(string kind) => Dropped.AddOrUpdate(kind, 1, static (_, count) => count + 1);

    /// <summary>Runs the code on this thread. Never throws.</summary>
    public static void Run<TState>(string kind, Action<TState> code, TState state) =>
        Get(
            kind,
            static s =>
            {
                s.code(s.state);
                return true;
            },
            (code, state)
        );

    /// <summary>Runs the code on this thread, and returns the default if it throws.</summary>
    public static T? Get<TState, T>(string kind, Func<TState, T> code, TState state)
    {
        try
        {
            return code(state);
        }
#pragma warning disable CA1031 // It is counted and logged.
        catch (Exception e)
#pragma warning restore CA1031
        {
            Drop(kind);
            long now = TimeProvider.System.GetTimestamp();
            if (Failed is not { } report || now < QuietUntil.GetValueOrDefault(kind))
                return default;
            QuietUntil[kind] = now + TimeProvider.System.ToTimestamp(ReportInterval);
            report(kind, e);
            return default;
        }
    }
}

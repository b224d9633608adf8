using System.Diagnostics.Metrics;
using System.Runtime.CompilerServices;
using Paxtor.Foundation;
using Paxtor.Foundation.Boundary;
using Paxtor.Foundation.Text;

namespace Paxtor.JobQueues;

/// <summary>The numbers of an application's outbox databases.</summary>
/// <param name="Relayed">Those that are relayed without an error.</param>
/// <param name="Failing">Those with an error, and the errors that may hide one from the list.</param>
/// <param name="Unlisted">Those in which this node has saved a job, and which it does not relay.</param>
internal readonly record struct OutboxCounts(int Relayed, int Failing, int Unlisted);

/// <summary>The metric of job outboxes.</summary>
internal static class OutboxTelemetry
{
    private static readonly Meter Meter = PaxtorTelemetry.Meter;

    /// <summary>Weak, so that it keeps no host alive.</summary>
    private static readonly ConditionalWeakTable<object, Func<OutboxCounts>> Outboxes = [];

    static OutboxTelemetry() =>
        Meter.Gauge("paxtor.outbox.databases", Read, "{database}", "Databases with a job outbox, on this node.");

    public static void Publish(object owner, Func<OutboxCounts> count) => Outboxes.AddOrUpdate(owner, count);

    public static void Withdraw(object owner) => Outboxes.Remove(owner);

    /// <summary>After a wrong separator in a connection string, a database's name includes the password.</summary>
    public static string Redact(string database) => Secrets.Redact(database);

    private static IEnumerable<Measurement<long>> Read()
    {
        OutboxCounts[] all = [.. Outboxes.Select(static pair => pair.Value())];
        if (all.Length == 0)
            yield break;
        yield return Of("relayed", all.Sum(static counts => counts.Relayed));
        yield return Of("failing", all.Sum(static counts => counts.Failing));
        yield return Of("unlisted", all.Sum(static counts => counts.Unlisted));

        static Measurement<long> Of(string state, long databases) =>
            new(databases, new KeyValuePair<string, object?>("paxtor.outbox.state", state));
    }
}

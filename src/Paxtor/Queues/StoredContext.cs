using System.Globalization;
using Paxtor.Foundation.Wire;

namespace Paxtor.JobQueues;

/// <summary>How a queued job keeps the request context of its enqueue.</summary>
/// <remarks>
/// <para>Nodes of 8f85121c drop new fields whenever they change a job or relay it from an outbox, so the context is
/// appended to a field that they keep: <c>trace_parent</c> is <c>TRACE HASH BASE64</c>.</para>
/// <para>When such a node replaces the arguments of a recurring job, it keeps that field too. The hash is that of the
/// arguments, so that the new ones never run under the context of the old.</para>
/// </remarks>
internal static class StoredContext
{
    /// <summary>Returns the value of a job's field <c>trace_parent</c>.</summary>
    public static string Encode(StoredJob job) =>
        job.Context is null or []
            ? job.TraceParent
            : $"{job.TraceParent} {HashOf(job.Arguments)} {Convert.ToBase64String(job.Context)}";

    /// <exception cref="WireFormatException">The context is malformed.</exception>
    public static (string TraceParent, byte[]? Context) Decode(StoredJobProto job)
    {
        string field = job.TraceParent;
        string[] parts = field.Contains(' ', StringComparison.Ordinal) ? field.Split(' ') : [];
        if (parts is not [string traceParent, string hash, string context])
            return (field, job.IsContextCertain ? [] : null);
        try
        {
            return (traceParent, hash == HashOf(job.Arguments) ? Convert.FromBase64String(context) : null);
        }
        catch (FormatException e)
        {
            throw new WireFormatException("its request context is malformed", e);
        }
    }

    private static string HashOf(ReadOnlySpan<byte> arguments) =>
        Fnv1a.Hash(arguments, "").ToString("x16", CultureInfo.InvariantCulture);
}

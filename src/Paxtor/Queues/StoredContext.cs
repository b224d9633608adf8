using System.Globalization;
using Paxtor.Foundation.Wire;

namespace Paxtor.JobQueues;

/// <summary>How a queued job keeps the request context of its enqueue.</summary>
/// <remarks>
/// The field <c>trace_parent</c> is <c>TRACE HASH BASE64</c>. The hash is that of the arguments for which the context
/// was stored. A recurring job whose arguments 8f85121c has replaced still has the field, and must not run with it.
/// </remarks>
internal static class StoredContext
{
    /// <summary>Returns the value of a job's field <c>trace_parent</c>.</summary>
    public static string Encode(StoredJob job) =>
        job.Context is []
            ? job.TraceParent
            : $"{job.TraceParent} {HashOf(job.Arguments)} {Convert.ToBase64String(job.Context)}";

    /// <exception cref="WireFormatException">The context is malformed.</exception>
    public static (string TraceParent, byte[] Context) Decode(StoredJobProto job)
    {
        string field = job.TraceParent;
        string[] parts = field.Contains(' ', StringComparison.Ordinal) ? field.Split(' ') : [];
        if (parts is not [string traceParent, string hash, string context])
            return (field, []);
        try
        {
            return (traceParent, hash == HashOf(job.Arguments) ? Convert.FromBase64String(context) : []);
        }
        catch (FormatException e)
        {
            throw new WireFormatException("its request context is malformed", e);
        }
    }

    private static string HashOf(ReadOnlySpan<byte> arguments) =>
        Fnv1a.Hash(arguments, "").ToString("x16", CultureInfo.InvariantCulture);
}

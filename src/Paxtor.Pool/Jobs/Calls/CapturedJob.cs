using Paxtor.Pool.Globalization;
using Paxtor.Pool.Values;

namespace Paxtor.Pool.Jobs;

/// <summary>A captured method call.</summary>
/// <param name="Method">The method.</param>
/// <param name="Receiver">The object on which it is called, if that is sent. Otherwise null.</param>
/// <param name="Arguments">One value for each parameter. Null where the worker provides the value.</param>
/// <param name="Services">The positions of the arguments that are services of the worker. Null for none.</param>
/// <param name="Token">The caller's token. The job gets its own token in its place.</param>
internal sealed record CapturedJob(
    JobMethod Method,
    object? Receiver,
    object?[] Arguments,
    int[]? Services,
    CancellationToken Token
)
{
    /// <summary>Stands for an argument that another part of the call contains.</summary>
    public static readonly object Elsewhere = new();

    /// <summary>The cultures of the code that starts the job.</summary>
    public JobCulture Culture { get; init; } = JobCulture.Current;

    /// <summary>The part of the call that it has in common with other jobs. Null for none.</summary>
    public EncodedCall? Shared { get; init; }

    /// <summary>The length of the other parts, once they are written.</summary>
    public long SentBytes { get; set; }
}

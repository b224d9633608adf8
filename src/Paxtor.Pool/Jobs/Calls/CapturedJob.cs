using Paxtor.Pool.Globalization;
using Paxtor.Pool.Values;

namespace Paxtor.Pool.Jobs;

/// <summary>A captured method call. Each attempt of the job sends the same bytes.</summary>
/// <param name="Method">The method.</param>
/// <param name="Call">The method and its values, as they are sent.</param>
/// <param name="Token">The caller's token. The job gets its own token in its place.</param>
internal sealed record CapturedJob(JobMethod Method, EncodedCall Call, CancellationToken Token)
{
    /// <summary>The cultures of the code that starts the job.</summary>
    public JobCulture Culture { get; init; } = JobCulture.Current;

    /// <summary>Converts the method's result as the lambda does, such as to a double. Null if it does not.</summary>
    public Func<object?, object?>? Conversion { get; init; }

    /// <summary>Why the values for one input of a map could not be written. It fails this job alone.</summary>
    public Exception? Failure { get; init; }
}

using System.Runtime.ExceptionServices;

namespace Paxtor;

/// <summary>The outcome of the job for one input of <c>MapAsync</c>.</summary>
/// <typeparam name="TIn">The type of the inputs.</typeparam>
/// <typeparam name="TOut">The type of the results.</typeparam>
public sealed class JobResult<TIn, TOut>
{
    private readonly TOut result;

    internal JobResult(int index, TIn input, string? node, int attempts, TOut result, Exception? error)
    {
        this.result = result;
        Index = index;
        Input = input;
        Node = node;
        Attempts = attempts;
        Error = error;
    }

    /// <summary>The zero-based index of the input.</summary>
    public int Index { get; }

    /// <summary>The input.</summary>
    public TIn Input { get; }

    /// <summary>The member that ran the last attempt, or null if no member received the job.</summary>
    public string? Node { get; }

    /// <summary>
    /// The number of times the job was started. Waiting behind other jobs of the map on a worker that is lost does not
    /// count.
    /// </summary>
    public int Attempts { get; }

    /// <summary>The exception with which the job failed, or null if it succeeded.</summary>
    public Exception? Error { get; }

    /// <summary>The job's return value.</summary>
    /// <exception cref="Exception">The job failed; <see cref="Error"/> is rethrown.</exception>
    public TOut Result
    {
        get
        {
            if (Error is not null)
                ExceptionDispatchInfo.Throw(Error);
            return result;
        }
    }
}

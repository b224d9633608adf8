using Microsoft.Extensions.Logging;
using Paxtor.Foundation.Wire;
using Paxtor.Pool.Values;

namespace Paxtor.Pool.Jobs;

/// <summary>
/// Warns, once for each parameter, if many jobs get the same large value of a mutable type. Each of them then decodes
/// its own copy. The caller warns, because the log of a worker is rarely read. Thread-safe.
/// </summary>
internal sealed partial class CopiedArguments(ILogger log)
{
    /// <summary>A dictionary of this size takes about 10 ms to decode.</summary>
    public const int LargeBytes = 1_000_000;

    /// <summary>The number of consecutive jobs with one value that leads to the warning.</summary>
    public const int ManyJobs = 10;

    /// <summary>The last value of each parameter. Position 0 is the object on which the method is called.</summary>
    private readonly Dictionary<(JobMethod Method, int Position), (Guid Hash, int Jobs)> last = [];

    /// <summary>Counts the large arguments of a job that is sent.</summary>
    public void Count(JobMethod method, LargeValue[]? values)
    {
        foreach (LargeValue value in values ?? [])
        {
            if (value.Bytes.Length < LargeBytes)
                continue;
            int position = 0;
            if (!value.Reference.IsReceiver)
                new ProtoReader(value.Bytes.Span).Next(out position);
            if (!BecomesMany((method, position), value.Reference.Hash))
                continue;
            double megabytes = value.Bytes.Length / 1e6;
            if (position == 0 && !ReadOnlyTypes.Contains(method.ReceiverType!))
                LogReceiver(log, method.Name, megabytes, method.ReceiverType!.Name);
            else if (position > 0 && !ReadOnlyTypes.Contains(method.Parameters[position - 1]))
                LogArgument(log, method.Name, method.Parameters[position - 1].Name, megabytes);
        }
    }

    private bool BecomesMany((JobMethod, int) parameter, Guid hash)
    {
        lock (last)
        {
            (Guid before, int jobs) = last.GetValueOrDefault(parameter);
            if (jobs == ManyJobs)
                return false;
            jobs = before == hash ? jobs + 1 : 1;
            last[parameter] = (hash, jobs);
            return jobs == ManyJobs;
        }
    }

    [LoggerMessage(
        EventId = 556,
        Level = LogLevel.Warning,
        Message = "Each job of {Method} decodes its own copy of the argument '{Parameter}' ({Megabytes:0.0} MB), "
            + "because its type is mutable. If the jobs only read it, declare the parameter as IReadOnlyDictionary, "
            + "IReadOnlyList or ReadOnlyMemory of immutable items, or mark it [ImmutableObject(true)], and start them "
            + "with MapAsync. The jobs of a worker then share one copy."
    )]
    private static partial void LogArgument(ILogger log, string method, string? parameter, double megabytes);

    [LoggerMessage(
        EventId = 557,
        Level = LogLevel.Warning,
        Message = "Each job of {Method} decodes its own copy of the object that it is called on ({Megabytes:0.0} MB), "
            + "because its type is mutable. If the jobs only read it, mark {Type} [ImmutableObject(true)], and start "
            + "them with MapAsync. The jobs of a worker then share one copy."
    )]
    private static partial void LogReceiver(ILogger log, string method, double megabytes, string type);
}

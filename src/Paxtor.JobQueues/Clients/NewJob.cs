using System.Diagnostics;
using System.Text;
using Paxtor.Foundation.Text;
using Paxtor.Processes;
using Paxtor.Store;

namespace Paxtor.JobQueues;

/// <summary>A job to enqueue, whose options have been checked.</summary>
/// <param name="Record">Its record. An empty id is yet to be generated.</param>
/// <param name="Replaces">See <see cref="EnqueueOptions.Replace"/>.</param>
internal sealed record NewJob(StoredJob Record, bool Replaces)
{
    public const int MaxTextChars = 200;

    /// <exception cref="ArgumentException">An option is invalid.</exception>
    public static NewJob Create(byte[] arguments, EnqueueOptions options, DateTimeOffset now)
    {
        if (options.Id is not null)
            CheckText(options.Id, "id", nameof(options));
        if (options.Key is not null)
            CheckText(options.Key, "key", nameof(options));
        Schedule schedule = options.Schedule?.From(now) ?? Schedule.At(now);
        bool recurs = schedule.Once is null;
        if (options.Id is null && (recurs || options.Replace))
            throw new ArgumentException(
                "A job that recurs or replaces another needs an id, by which it is found. Set EnqueueOptions.Id.",
                nameof(options)
            );
        DateTimeOffset due = schedule.Once
            ?? schedule.Next(now)
            ?? throw new ArgumentException(
                schedule.Problem ?? $"The schedule {schedule} is never due.",
                nameof(options)
            );

        StoredJob record = new()
        {
            Id = options.Id ?? "",
            HasOwnId = options.Id is not null,
            Stage = JobStage.Scheduled,
            Arguments = arguments,
            Key = options.Key ?? "",
            Recurrence = recurs ? schedule : null,
            TraceParent = Activity.Current?.IdFormat == ActivityIdFormat.W3C ? Activity.Current.Id ?? "" : "",
            Context = CaptureContext(),
            Enqueued = StoredTime.Write(now),
            Due = StoredTime.Write(due),
        };
        return new NewJob(record, options.Replace);
    }

    /// <summary>Checks an id or a key.</summary>
    public static void CheckText(string text, string kind, string parameter)
    {
        ArgumentNullException.ThrowIfNull(text, parameter);
        if (text.Length is 0 or > MaxTextChars)
            throw new ArgumentException(
                $"A job's {kind} must have 1 to {MaxTextChars} characters, but this one has {text.Length:N0}.",
                parameter
            );
        // Two such texts could become the same in UTF-8, and a command line cannot pass a null character.
        if (
            text.Contains('\0', StringComparison.Ordinal)
            || Encoding.UTF8.GetString(Encoding.UTF8.GetBytes(text)) != text
        )
            throw new ArgumentException(
                $"The job's {kind} '{VisibleText.Line(text)}' contains a null character or half of a surrogate pair. "
                    + "Encode binary data, for example as hexadecimal digits.",
                parameter
            );
    }

    private static byte[] CaptureContext() =>
        CallContext.Current is { Values.IsEmpty: false } current ? current.WithoutChains().Write().ToArray() : [];
}

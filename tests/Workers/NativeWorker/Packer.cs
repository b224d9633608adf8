using Paxtor.JobQueues;

namespace NativeWorker;

internal sealed class Packer : IJobHandler<Line>
{
    public static TaskCompletionSource<Line> Packed { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

    public Task RunAsync(Line job, JobAttempt attempt, CancellationToken cancellationToken)
    {
        Packed.TrySetResult(job);
        return Task.CompletedTask;
    }
}

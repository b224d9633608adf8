using System.Collections.Concurrent;

namespace Paxtor.Cli.Tests.JobQueues;

/// <summary>An attempt at a job, as the instance of that name has reported it.</summary>
internal sealed record QueueAttempt(string Instance, string Id, long Token, bool Succeeded);

/// <summary>A process of the worker <c>busy-queue</c>, which enqueues jobs on request, and runs them.</summary>
internal sealed class QueueInstance : IAsyncDisposable
{
    private readonly Lock gate = new();
    private readonly ConcurrentDictionary<string, TaskCompletionSource<bool>> unanswered = [];
    private readonly ChildProcess process;
    private readonly Task reading;
    private bool isClosed;
    private int acknowledged;
    private int attempts;

    public QueueInstance(string program, string name, string engine, Action<QueueAttempt> onAttempt)
    {
        process = ChildProcess.Start(program, "busy-queue", $"{name}@127.0.0.1", engine);
        reading = Task.Run(() => ReadAsync(name, onAttempt));
    }

    /// <summary>The number of jobs that it has enqueued, or that of its attempts if that is less.</summary>
    public int Progress => Math.Min(Volatile.Read(ref acknowledged), Volatile.Read(ref attempts));

    /// <summary>Returns whether the job is acknowledged. If not, it may be enqueued or not.</summary>
    public Task<bool> EnqueueAsync(string id, string? key, int delay, int failures)
    {
        lock (gate)
        {
            if (isClosed)
                return Task.FromResult(false);
            TaskCompletionSource<bool> answer = new(TaskCreationOptions.RunContinuationsAsynchronously);
            unanswered[id] = answer;
            process.Input.WriteLine($"{id} {key ?? "-"} {delay} {failures}");
            return answer.Task;
        }
    }

    /// <summary>Returns the warnings and errors that it has logged, once it has exited.</summary>
    public Task<string> LogAsync() => process.ErrorsAsync();

    public async Task StopAsync()
    {
        Close();
        process.Input.Close();
        Assert.True(await process.ExitAsync() == 0, await process.ErrorsAsync());
        await reading;
    }

    public async Task KillAsync()
    {
        Close();
        await process.KillAsync();
        await reading;
    }

    public async ValueTask DisposeAsync()
    {
        await KillAsync();
        await process.DisposeAsync();
    }

    private void Close()
    {
        lock (gate)
            isClosed = true;
    }

    private async Task ReadAsync(string name, Action<QueueAttempt> onAttempt)
    {
        while ((await process.Output.ReadLineAsync())?.Split(' ') is [string what, string id, .. string[] rest])
        {
            if (what is "RAN" or "THREW")
            {
                onAttempt(new QueueAttempt(name, id, long.Parse(rest[0], null), Succeeded: what == "RAN"));
                Interlocked.Increment(ref attempts);
                continue;
            }

            Assert.True(unanswered.TryRemove(id, out TaskCompletionSource<bool>? answer));
            answer.SetResult(what == "ACK");
            if (what == "ACK")
                Interlocked.Increment(ref acknowledged);
        }

        Close();
        foreach (TaskCompletionSource<bool> answer in unanswered.Values)
            answer.SetResult(false);
    }
}

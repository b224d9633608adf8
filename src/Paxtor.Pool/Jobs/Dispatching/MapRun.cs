using System.Runtime.ExceptionServices;
using Microsoft.Extensions.Logging;
using Paxtor.Pool.Output;

namespace Paxtor.Pool.Jobs;

/// <summary>
/// Runs one map. Starts a job for an input whenever a slot is free, and keeps the results until the caller reads them.
/// An input is read only when a slot is free, but does not hold that slot while the source waits.
/// </summary>
/// <typeparam name="TIn">The type of the inputs.</typeparam>
/// <typeparam name="TOut">The type of the results.</typeparam>
internal sealed class MapRun<TIn, TOut> : IAsyncDisposable
{
    /// <summary>The memory of a job that waits to run again, without its input and its error.</summary>
    private const int RepeatBytes = 1024;

    // How often the map looks whether a lost worker is still expected to come back.
    private static readonly TimeSpan LookEvery = TimeSpan.FromSeconds(1);
    private readonly Lock gate = new();
    private readonly MapResults<TIn, TOut> results = new();
    private readonly Queue<Item> again = new();

    /// <summary>Progress that is reported outside of the lock.</summary>
    private readonly Queue<MapProgress> news = new();
    private readonly CancellationTokenSource ending = new();
    private readonly JobDispatcher jobs;
    private readonly JobTemplate<TIn> template;
    private readonly MapInputs<TIn> inputs;
    private readonly MapOptions options;
    private readonly MapSlots slots;
    private readonly OutputTarget output;
    private readonly int? total;
    private TaskCompletionSource wake = New();

    /// <summary>The input that was read and has no slot yet.</summary>
    private Item? unplaced;
    private Exception? failure;

    /// <summary>The last reason why a member does not run these jobs.</summary>
    private JobCodeException? refusal;
    private int next;
    private int ended;
    private int failed;
    private int waitingToRepeat;
    private long repeatBytes;

    /// <summary>The memory of the inputs of running jobs. Changed outside of the lock.</summary>
    private long runningBytes;
    private bool pumping;
    private bool reading;
    private bool exhausted;

    /// <summary>
    /// Whether a job has freed its slots, as for nested jobs. Jobs that are sent ahead would then begin out of their
    /// <see cref="MapLine"/>, and one that kills its worker would not be blamed.
    /// </summary>
    private volatile bool freesSlots;

    /// <summary>Whether no job begins until the reader asks for a result.</summary>
    private bool waitsForReader = true;

    public MapRun(
        JobDispatcher jobs,
        JobTemplate<TIn> template,
        IEnumerable<TIn> inputs,
        MapOptions options,
        MapSlots slots,
        OutputTarget output,
        ILogger log
    )
    {
        this.jobs = jobs;
        this.template = template;
        this.options = options;
        this.slots = slots;
        this.output = output;
        total = inputs.TryGetNonEnumeratedCount(out int count) ? count : null;
        this.inputs = new MapInputs<TIn>(inputs, Accept, EndInputs, Pump, log);
        _ = FollowMembersAsync();
    }

    private sealed record Item(int Index, TIn Input, CapturedJob Job, JobTries Tries, long ReadBytes)
    {
        /// <summary>The memory of the input. The job may get only a part of it.</summary>
        public long InputBytes => Math.Max(ReadBytes, Job.Call.OwnBytes);

        /// <summary>The error of the last start.</summary>
        public Exception? Error { get; set; }

        /// <summary>The last start.</summary>
        public JobPlacement? Last { get; set; }

        /// <summary>How long the job ran then. Null if that is unknown.</summary>
        public TimeSpan? Ran { get; set; }

        /// <summary>The memory of the result or the error.</summary>
        public long ResultBytes { get; set; }
    }

    /// <summary>Returns the next result. Null after the last one.</summary>
    public async ValueTask<JobResult<TIn, TOut>?> NextAsync(CancellationToken cancellationToken)
    {
        while (true)
        {
            cancellationToken.ThrowIfCancellationRequested();
            Task woken;
            lock (gate)
            {
                results.TryTake(out JobResult<TIn, TOut>? result);
                if (waitsForReader && results.HasRoom(slots.Running))
                {
                    // Not on the reader's thread, which would get no results while inputs keep coming.
                    waitsForReader = false;
                    ThreadPool.QueueUserWorkItem(static run => run.Pump(), this, preferLocal: false);
                }

                if (result is not null)
                    return result;
                if (failure is not null)
                    ExceptionDispatchInfo.Throw(failure);
                if (exhausted && again.Count == 0 && slots.Running == 0 && waitingToRepeat == 0)
                    return null;
                woken = wake.Task;
            }

            using (JobContext.Current?.FreeSlots())
                await woken.WaitAsync(cancellationToken).ConfigureAwait(false);
            lock (gate)
            {
                if (wake.Task.IsCompleted)
                    wake = New();
            }
        }
    }

    /// <summary>Ends the map.</summary>
    public ValueTask DisposeAsync()
    {
        // The exit of running jobs is requested, and not awaited.
#pragma warning disable VSTHRD103, CA1849, MA0042 // The asynchronous one is banned here.
        ending.Cancel();
#pragma warning restore VSTHRD103, CA1849, MA0042
        return inputs.DisposeAsync();
    }

    private static TaskCompletionSource New() => new(TaskCreationOptions.RunContinuationsAsynchronously);

    /// <summary>
    /// Begins jobs and requests inputs while there are free slots. Only one thread at a time.
    /// </summary>
    private void Pump()
    {
        lock (gate)
        {
            if (pumping)
                return;
            pumping = true;
        }

        try
        {
            while (Step())
            {
                // Until nothing can begin.
            }
        }
#pragma warning disable CA1031 // It is thrown to the reader of the results.
        catch (Exception e)
#pragma warning restore CA1031
        {
            lock (gate)
                Fail(e);
        }
    }

    /// <summary>Begins a job, or requests an input.</summary>
    /// <returns>False if neither is possible now. Then this thread no longer pumps.</returns>
    private bool Step()
    {
        JobPlacement? placement;
        Item? item;
        lock (gate)
        {
            waitsForReader = !results.HasRoom(slots.Running);
            if (waitsForReader || ending.IsCancellationRequested || failure is not null)
                return pumping = false;
            // A job that runs again gets a free slot. If it has killed its worker unblamed, it cannot do so twice.
            slots.SendsAhead =
                !freesSlots && again.Count == 0 && results.HasRoomAhead(slots.Running, Volatile.Read(ref runningBytes));
            slots.Unfinished = total - ended ?? 0;
            placement = Take(out item);
            if (placement is null && !BeginReading())
                return pumping = false;
        }

        if (placement is null)
        {
            inputs.Request();
            return true;
        }

        item!.Tries.Begin();
        (item.Last, item.Ran) = (placement, null);
        _ = RunAsync(item, placement);
        return true;
    }

    /// <summary>Takes a free slot for a job that waits for one. Null if no job can begin now.</summary>
    private JobPlacement? Take(out Item? item)
    {
        // Another job does not wait for the worker that this one needs.
        if (again.TryPeek(out item) && slots.Take(item.Tries.WasLost ? jobs.Placer.IsWorker : null) is { } placement)
        {
            again.Dequeue();
            return placement;
        }

        item = unplaced;
        placement = item is null ? null : slots.Take();
        if (placement is not null)
            unplaced = null;
        return placement;
    }

    /// <summary>Decides whether to read the next input, when no job can begin.</summary>
    private bool BeginReading()
    {
        bool isDue = unplaced is null && !reading && !exhausted;
        // Jobs that wait to run again have no slots, so the slots alone would not limit them.
        if (isDue && repeatBytes < MapResults<TIn, TOut>.BytesMax && slots.HasFree())
            return reading = true;
        if ((isDue || unplaced is not null || again.Count > 0) && slots.Running == 0 && !jobs.Placer.ExpectsWorkers)
            GiveUp();
        return false;
    }

    /// <summary>Ends what no member will run.</summary>
    private void GiveUp()
    {
        if (!slots.HasMembers())
            Fail(refusal is null ? jobs.Placer.NoMember(template.Method) : jobs.Placer.Refused(refusal));
        else if (!slots.HasMembers(jobs.Placer.IsWorker))
        {
            while (again.TryPeek(out Item? item) && item.Tries.WasLost)
                Finish(again.Dequeue(), default!, item.Error);
        }
    }

    /// <summary>
    /// Uses new members as soon as they have joined. Also ends the map if a worker does not come back.
    /// </summary>
    private async Task FollowMembersAsync()
    {
        while (!ending.IsCancellationRequested)
        {
            Task changed = jobs.Placer.MembersChange;
            await changed
                .WaitAsync(LookEvery, TimeProvider.System, ending.Token)
                .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            if (changed.IsCompleted)
            {
                lock (gate)
                    slots.ReadAgain();
            }

            Pump();
        }
    }

    /// <summary>Serializes an input before the next one is read, so a source may reuse its buffer.</summary>
    private void Accept(TIn input, long bytes)
    {
        Item item = new(next++, input, template.With(input), new JobTries(jobs, options), bytes);
        lock (gate)
            (unplaced, reading) = (item, false);
    }

    /// <summary>If this throws, it is called again with that error.</summary>
    private void EndInputs(Exception? error)
    {
        if (error is null)
            template.End();
        lock (gate)
        {
            (exhausted, reading) = (true, false);
            failure ??= error;
            wake.TrySetResult();
        }
    }

    private async Task RunAsync(Item item, JobPlacement placement)
    {
        Exception? error = null;
        TOut result = default!;
        long bytes = 0;
        try
        {
            ending.Token.ThrowIfCancellationRequested();
            ValueTask<JobOutcome> running = jobs.RunOnAsync(placement, item.Job, item.Tries, output, ending.Token);
            Interlocked.Add(ref runningBytes, bytes = item.InputBytes);
            JobOutcome outcome = await running.ConfigureAwait(false);
            item.Ran = outcome.Ran;
            if (outcome.FreedSlots)
                freesSlots = true;
            long before = GC.GetAllocatedBytesForCurrentThread();
            try
            {
                result = (TOut)jobs.ResultOf(item.Job, outcome)!;
            }
            finally
            {
                item.ResultBytes = GC.GetAllocatedBytesForCurrentThread() - before;
            }
        }
#pragma warning disable CA1031 // It is the job's result.
        catch (Exception e)
#pragma warning restore CA1031
        {
            error = e;
        }

        Interlocked.Add(ref runningBytes, -bytes);
        placement.Failed();
        End(item, placement.Node, result, error);
        Pump();
    }

    private void End(Item item, string node, TOut result, Exception? error)
    {
        lock (gate)
        {
            slots.Return(node, item.Ran);
            if (
                error
                is NodeUnreachableException
                    or ProcessNotFoundException
                    or JobCodeException
                    or JobGivenBackException
            )
            {
                // The job certainly did not run.
                item.Tries.TakeBack(error, item.Last!.IsBatched);
                if (error is JobCodeException why)
                {
                    refusal = why;
                    slots.Refuse(node);
                }
                else if (error is JobGivenBackException)
                    slots.GaveBack(node);
                else if (slots.Pause(node, jobs.Placer.ExpectsWorkers) is { } pause)
                    _ = ResumeAsync(node, pause);
                if (slots.HasMembers() || jobs.Placer.ExpectsWorkers)
                {
                    again.Enqueue(item);
                    wake.TrySetResult();
                    return;
                }

                if (error is JobCodeException refused)
                    error = jobs.Placer.Refused(refused);
            }

            if (error is not null && item.Tries.ShallRepeat(node, error))
            {
                waitingToRepeat++;
                repeatBytes += item.InputBytes + item.ResultBytes + RepeatBytes;
                _ = RepeatAsync(item, node, error);
                return;
            }

            Finish(item, result, error);
        }
    }

    /// <summary>Gives the result of a job to the reader. The caller holds the lock.</summary>
    private void Finish(Item item, TOut result, Exception? error)
    {
        ended++;
        if (error is null)
        {
            jobs.Results.Succeed();
        }
        else
        {
            failed++;
            jobs.Results.Fail(item.Job.Method, item.Last, item.Ran, error);
        }

        results.Add(
            new JobResult<TIn, TOut>(item.Index, item.Input, item.Last?.Node, item.Tries.Count, result, error),
            item.InputBytes + item.ResultBytes
        );
        wake.TrySetResult();
        if (options.Progress is not null)
            news.Enqueue(new MapProgress(ended, failed, slots.Running, total));
    }

    /// <summary>Reports the jobs that have ended. Called by the reader, so that the reports stay in order.</summary>
    public void ReportProgress()
    {
        while (true)
        {
            MapProgress first;
            lock (gate)
            {
                if (!news.TryDequeue(out first))
                    return;
            }

            options.Progress!.Report(first);
        }
    }

    /// <summary>
    /// Uses a member again after a pause. It may be that no other job runs whose end would begin the next one.
    /// </summary>
    private async Task ResumeAsync(string node, TimeSpan pause)
    {
        await Task.Delay(pause, TimeProvider.System, ending.Token)
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        lock (gate)
            slots.Resume(node);
        Pump();
    }

    private async Task RepeatAsync(Item item, string node, Exception error)
    {
        Exception? last = null;
        try
        {
            await item.Tries.WaitAsync(node, error, ending.Token).ConfigureAwait(false);
        }
#pragma warning disable CA1031 // It is the job's result.
        catch (Exception e)
#pragma warning restore CA1031
        {
            last = e;
        }

        lock (gate)
        {
            waitingToRepeat--;
            repeatBytes -= item.InputBytes + item.ResultBytes + RepeatBytes;
            item.Error = error;
            if (last is null)
                again.Enqueue(item);
            else
                Finish(item, default!, last);
            wake.TrySetResult();
        }

        Pump();
    }

    private void Fail(Exception error)
    {
        failure ??= error;
        wake.TrySetResult();
    }
}

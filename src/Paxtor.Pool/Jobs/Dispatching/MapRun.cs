namespace Paxtor.Pool.Jobs;

/// <summary>
/// Runs one map. Starts a job for an input whenever a slot is free, and keeps the results until the caller reads them.
/// </summary>
/// <typeparam name="TIn">The type of the inputs.</typeparam>
/// <typeparam name="TOut">The type of the results.</typeparam>
internal sealed class MapRun<TIn, TOut> : IAsyncDisposable
{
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
    private readonly IEnumerator<TIn> inputs;
    private readonly MapOptions options;
    private readonly MapSlots slots;
    private readonly (string Node, long Number, bool IsOwn) output;
    private readonly int? total;
    private TaskCompletionSource wake = New();
    private TaskCompletionSource? idle;
    private Exception? failure;

    /// <summary>The last reason why a member does not run these jobs.</summary>
    private JobCodeException? refusal;
    private int next;
    private int ended;
    private int failed;
    private int waitingToRepeat;
    private bool pumping;
    private bool asked;
    private bool exhausted;

    public MapRun(
        JobDispatcher jobs,
        JobTemplate<TIn> template,
        IEnumerable<TIn> inputs,
        MapOptions options,
        MapSlots slots,
        (string Node, long Number, bool IsOwn) output
    )
    {
        this.jobs = jobs;
        this.template = template;
        this.options = options;
        this.slots = slots;
        this.output = output;
        total = inputs.TryGetNonEnumeratedCount(out int count) ? count : null;
        this.inputs = inputs.GetEnumerator();
        _ = FollowMembersAsync();
    }

    private sealed record Item(int Index, TIn Input, CapturedJob Job, JobTries Tries)
    {
        /// <summary>The error of the last start.</summary>
        public Exception? Error { get; set; }

        /// <summary>The last start.</summary>
        public JobPlacement? Last { get; set; }

        /// <summary>How long the job ran then. Null if that is unknown.</summary>
        public TimeSpan? Ran { get; set; }

        /// <summary>The memory of the result.</summary>
        public long ResultBytes { get; set; }
    }

    /// <summary>Returns the next result. Null after the last one.</summary>
    public async ValueTask<JobResult<TIn, TOut>?> NextAsync(CancellationToken cancellationToken)
    {
        while (true)
        {
            cancellationToken.ThrowIfCancellationRequested();
            Pump();
            Task woken;
            lock (gate)
            {
                if (results.TryTake(out JobResult<TIn, TOut>? result))
                    return result;
                if (failure is not null)
                    throw failure;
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

    /// <summary>
    /// Ends the map. Waits until the current input is read, because an enumerator is not thread-safe.
    /// </summary>
    public async ValueTask DisposeAsync()
    {
        // The exit of running jobs is requested, and not awaited.
#pragma warning disable VSTHRD103, CA1849, MA0042 // The asynchronous one is banned here.
        ending.Cancel();
#pragma warning restore VSTHRD103, CA1849, MA0042
        Task pumped;
        lock (gate)
        {
            // A thread that pumps from now on sees that the map is ending, and reads no input.
            idle ??= New();
            if (!pumping)
                idle.TrySetResult();
            pumped = idle.Task;
        }

        await pumped.ConfigureAwait(false);
        inputs.Dispose();
    }

    private static TaskCompletionSource New() => new(TaskCreationOptions.RunContinuationsAsynchronously);

    /// <summary>
    /// Begins jobs while there are free slots and inputs. Only one thread at a time, because the inputs are the
    /// application's code.
    /// </summary>
    private void Pump()
    {
        lock (gate)
        {
            asked = true;
            if (pumping)
                return;
            pumping = true;
        }

        while (true)
        {
            JobPlacement? placement = null;
            Item? item = null;
            lock (gate)
            {
                if (!ending.IsCancellationRequested && failure is null && results.HasRoom(slots.Running))
                    placement = Take(out item);
                if (placement is null)
                {
                    if (!asked)
                    {
                        pumping = false;
                        idle?.TrySetResult();
                        return;
                    }

                    asked = false;
                    continue;
                }
            }

            Begin(item, placement);
        }
    }

    /// <summary>Takes a free slot. Null if no job can begin now.</summary>
    /// <param name="item">The job that runs again. Null for the next input.</param>
    private JobPlacement? Take(out Item? item)
    {
        // Another job does not wait for the worker that this one needs.
        if (again.TryPeek(out item) && slots.Take(item.Tries.WasLost ? jobs.Placer.IsWorker : null) is { } placement)
        {
            again.Dequeue();
            return placement;
        }

        item = null;
        if (exhausted && again.Count == 0)
            return null;
        placement = exhausted ? null : slots.Take();
        if (placement is null && slots.Running == 0 && !jobs.Placer.ExpectsWorkers)
            GiveUp();
        return placement;
    }

    /// <summary>Ends what no member will run.</summary>
    private void GiveUp()
    {
        if (!slots.HasMembers())
            Fail(
                refusal is null ? jobs.Placer.NoMember(template.Method) : new JobCodeException(refusal.Message, refusal)
            );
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

    private void Begin(Item? item, JobPlacement placement)
    {
        try
        {
            item ??= Read();
        }
#pragma warning disable CA1031 // It is thrown to the reader of the results.
        catch (Exception e)
#pragma warning restore CA1031
        {
            lock (gate)
                Fail(e);
        }

        if (item is null)
        {
            placement.Failed();
            lock (gate)
            {
                exhausted = true;
                slots.Return(placement.Node, null);
                wake.TrySetResult();
            }

            return;
        }

        item.Tries.Begin();
        (item.Last, item.Ran) = (placement, null);
        _ = RunAsync(item, placement);
    }

    private Item? Read()
    {
        if (exhausted || !inputs.MoveNext())
            return null;
        TIn input = inputs.Current;
        return new Item(next++, input, template.With(input), new JobTries(jobs, options));
    }

    private async Task RunAsync(Item item, JobPlacement placement)
    {
        Exception? error = null;
        TOut result = default!;
        try
        {
            // The input may have been read while the map was ending.
            ending.Token.ThrowIfCancellationRequested();
            JobOutcome outcome = await jobs.RunOnAsync(placement, item.Job, item.Tries, output, ending.Token)
                .ConfigureAwait(false);
            item.Ran = outcome.Ran;
            long before = GC.GetAllocatedBytesForCurrentThread();
            result = (TOut)jobs.ResultOf(item.Job, outcome)!;
            item.ResultBytes = GC.GetAllocatedBytesForCurrentThread() - before;
        }
#pragma warning disable CA1031 // It is the job's result.
        catch (Exception e)
#pragma warning restore CA1031
        {
            error = e;
        }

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
                item.Tries.TakeBack(error);
                if (error is JobCodeException why)
                {
                    refusal = why;
                    slots.Refuse(node);
                }
                else if (
                    error is not JobGivenBackException
                    && slots.Pause(node, jobs.Placer.ExpectsWorkers) is { } pause
                )
                    _ = ResumeAsync(node, pause);
                if (slots.HasMembers() || jobs.Placer.ExpectsWorkers)
                {
                    again.Enqueue(item);
                    wake.TrySetResult();
                    return;
                }
            }

            if (error is not null && item.Tries.ShallRepeat(node, error))
            {
                waitingToRepeat++;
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
            item.Job.SentBytes + item.ResultBytes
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
        try
        {
            await Task.Delay(pause, TimeProvider.System, ending.Token).ConfigureAwait(false);
        }
        catch (OperationCanceledException)
        {
            return;
        }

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

namespace Paxtor.Processes;

/// <summary>
/// The logic of a supervisor, which runs in its process. It behaves as OTP's module <c>supervisor</c> does.
/// </summary>
internal sealed partial class SupervisorLogic
{
    private readonly SupervisorSpec spec;
    private readonly ProcessContext context;
    private readonly ChildTable children = new();
    private readonly RestartIntensity intensity;

    public SupervisorLogic(SupervisorSpec spec, ProcessContext context)
    {
        this.spec = spec;
        this.context = context;
        intensity = new RestartIntensity(spec.MaxRestarts, spec.Within, context.Time);
        foreach (ChildSpec child in spec.Children)
            children.Add(child);
    }

    // Awaits continue on the caller's context, if there is one. In the simulator that keeps the code on the loop.

    /// <summary>
    /// Starts all children. If one fails, those before it are terminated and the supervisor does not start.
    /// </summary>
    public async ValueTask BeginAsync()
    {
        if (await StartAllAsync(children.From()).ConfigureAwait(true) is not { } failed)
            return;
        await EndAsync(kill: false).ConfigureAwait(true);
        context.Exit(
            ExitReason.ShutdownWith(
                $"the child '{failed.Child.Key}' did not start: {failed.Answer.Info ?? failed.Answer.Reason?.ToString()}"
            )
        );
    }

    /// <summary>Stops all children in reverse order. Afterwards no child is started.</summary>
    public ValueTask EndAsync(bool kill) => TerminateAsync(children.From(), kill);

    public async ValueTask<StartAnswer> AddAsync(ChildSpec child)
    {
        child.Validate();
        if (children.Find(child.Key) is { } had)
            return had.Pid is { } pid
                ? StartAnswer.AlreadyStarted(pid)
                : Refuse(
                    child.Key,
                    had.IsRestarting ? "is being restarted" : "exists but is not running: restart or delete it"
                );
        Child added = children.Add(child);
        StartAnswer answer = await StartAsync(added).ConfigureAwait(true);
        // The supervisor does not keep a child that failed to start, nor a temporary one that had nothing to do.
        if (
            answer.Kind != StartAnswerKind.Started
            && !(answer.Kind == StartAnswerKind.Ignored && child.Restart != Restart.Temporary)
        )
            children.Remove(added);
        return answer;
    }

    public async ValueTask<StartAnswer> RestartAsync(string key)
    {
        if (children.Find(key) is not { } child)
            return Refuse(key, "does not exist");
        if (child.Pid is { } pid)
            return StartAnswer.AlreadyStarted(pid);
        return child.IsRestarting ? Refuse(key, "is being restarted") : await StartAsync(child).ConfigureAwait(true);
    }

    public async ValueTask<bool> TerminateAsync(string key)
    {
        if (children.Find(key) is not { } child)
            return false;
        await TerminateAsync([child], kill: false).ConfigureAwait(true);
        return true;
    }

    public bool Delete(string key)
    {
        if (children.Find(key) is not { Pid: null, IsRestarting: false } child)
            return false;
        children.Remove(child);
        return true;
    }

    public SupervisedChildren Describe() => new(children.From().ConvertAll(static c => c.Describe()));

    private static StartAnswer Refuse(string key, string why) =>
        StartAnswer.Failed(ExitReason.Custom("refused"), $"The child '{key}' {why}.");

    // Starts and stops of children.

    /// <summary>Starts children in order, until one fails.</summary>
    /// <returns>The child that failed, with its answer. Null when all have started.</returns>
    private async ValueTask<(Child Child, StartAnswer Answer)?> StartAllAsync(List<Child> some)
    {
        foreach (Child child in some)
        {
            StartAnswer answer = await StartAsync(child).ConfigureAwait(true);
            if (answer.Kind == StartAnswerKind.Ignored && child.Spec.Restart == Restart.Temporary)
                children.Remove(child);
            else if (answer.Kind is not (StartAnswerKind.Started or StartAnswerKind.Ignored))
                return (child, answer);
        }

        return null;
    }

    private async ValueTask<StartAnswer> StartAsync(Child child)
    {
        child.IsRestarting = false;
        StartAnswer answer;
        try
        {
            answer = await StartAsync(child.Spec).ConfigureAwait(true)
                ?? throw new InvalidOperationException($"The code that starts the child '{child.Key}' returned null.");
        }
#pragma warning disable CA1031 // Any exception of a start is its answer.
        catch (Exception e)
#pragma warning restore CA1031
        {
            answer = await RefineAsync(child.Spec, e).ConfigureAwait(true);
        }

        if (answer.Kind == StartAnswerKind.Started)
            children.SetPid(child, answer.Pid);
        return answer;
    }

    private async ValueTask<StartAnswer> StartAsync(ChildSpec child)
    {
        // Without a time-out. A start that was abandoned could still succeed, and then the child would have two
        // processes.
        StartOptions options = new()
        {
            Link = true,
            Name = child.Name,
            Timeout = Timeout.InfiniteTimeSpan,
        };
        if (child.Starter is { } starter)
            return await starter(context, context.Stopping).ConfigureAwait(true);
        return StartAnswer.Started(
            child.Body is { } body
                ? context.Processes.Start(body, options)
                : await context.Processes.StartAsync(child.Process!, options, context.Stopping).ConfigureAwait(true)
        );
    }

    /// <summary>
    /// Makes the answer of a failed start. If another process has the name, the answer contains that process.
    /// </summary>
    private async ValueTask<StartAnswer> RefineAsync(ChildSpec child, Exception error)
    {
        if (
            child.Name is { } name
            && error is ProcessStartException { Reason: { Kind: ExitKind.Custom, Info: ProcessRuntime.NameTaken } }
            && await context.Processes.WhereIsAsync(ProcessRef.Named(name)).ConfigureAwait(true) is { } holder
        )
            return StartAnswer.AlreadyStarted(holder);
        return StartAnswer.Of(error);
    }

    /// <summary>Stops children in reverse order. Temporary ones are removed.</summary>
    private async ValueTask TerminateAsync(List<Child> some, bool kill)
    {
        for (int i = some.Count - 1; i >= 0; i--)
        {
            Child child = some[i];
            child.IsRestarting = false;
            if (child.Pid is { } pid)
            {
                await EndAsync(pid, kill ? TimeSpan.Zero : child.Spec.StopTimeout).ConfigureAwait(true);
                children.SetPid(child, null);
            }

            if (child.Spec.Restart == Restart.Temporary)
                children.Remove(child);
        }
    }

    /// <summary>Asks a process to exit, and kills it when it takes too long. Returns when it has ended.</summary>
    private async ValueTask EndAsync(Pid pid, TimeSpan timeout)
    {
        Task<ExitReason> ended = context.Processes.WaitForExitAsync(pid);
        // This exit is expected. Without the link, its message is dropped even if it is already in the mailbox.
        context.Unlink(pid);
        if (timeout != TimeSpan.Zero)
        {
            context.Processes.Exit(pid, ExitReason.Shutdown);
            if (timeout == Timeout.InfiniteTimeSpan || await EndsWithinAsync(ended, timeout).ConfigureAwait(true))
            {
                await ended.ConfigureAwait(true);
                return;
            }
        }

        context.Processes.Exit(pid, ExitReason.Killed);
        await ended.ConfigureAwait(true);
    }

    private async ValueTask<bool> EndsWithinAsync(Task ended, TimeSpan timeout)
    {
        try
        {
            await ended.WaitAsync(timeout, context.Time).ConfigureAwait(true);
            return true;
        }
        catch (TimeoutException)
        {
            return false;
        }
    }

    // Exits of children.

    /// <summary>Handles the exit of a linked process, or a request to exit.</summary>
    public ValueTask OnExitAsync(Pid from, ExitReason reason)
    {
        if (children.Find(from) is { } child)
            return OnChildExitAsync(child, reason);
        // An exit without a process number comes from the node itself: from code that is not a process, or because the
        // node stops.
        if (from == context.Parent || (from.Number == 0 && reason.Kind != ExitKind.Normal))
            context.Exit(reason);
        return ValueTask.CompletedTask;
    }

    /// <summary>Handles the message that a failed restart has sent.</summary>
    public ValueTask TryAgainAsync(string key) =>
        // The child may have been stopped or deleted in between, and another child may have its key.
        children.Find(key)
            is { IsRestarting: true } child
            ? RestartAsync(child)
            : ValueTask.CompletedTask;

    private ValueTask OnChildExitAsync(Child child, ExitReason reason)
    {
        children.SetPid(child, null);
        Restart restart = child.Spec.Restart;
        if (restart == Restart.Temporary)
        {
            children.Remove(child);
            return ValueTask.CompletedTask;
        }

        return restart == Restart.Permanent || !reason.IsOrderly ? RestartAsync(child) : ValueTask.CompletedTask;
    }

    private async ValueTask RestartAsync(Child child)
    {
        if (!intensity.TryAdd())
        {
            child.IsRestarting = false;
            context.Exit(ExitReason.Shutdown);
            return;
        }

        List<Child> together = spec.Strategy switch
        {
            SupervisionStrategy.OneForOne => [child],
            SupervisionStrategy.RestForOne => children.From(child),
            _ => children.From(),
        };
        await TerminateAsync(together, kill: false).ConfigureAwait(true);
        // Temporary children are not restarted.
        together.RemoveAll(static c => c.Spec.Restart == Restart.Temporary);
        if (await StartAllAsync(together).ConfigureAwait(true) is not { } failed)
            return;
        failed.Child.IsRestarting = true;
        // Sent as a message, so that requests to stop this child or the supervisor are handled before it.
        await context
            .Processes.Get<ISupervisorControl>(context.Self)
            .TryAgainAsync(failed.Child.Key)
            .ConfigureAwait(true);
    }
}

/// <summary>A child of a supervisor.</summary>
/// <param name="spec">How the child starts and stops.</param>
internal sealed class Child(ChildSpec spec)
{
    public ChildSpec Spec => spec;

    public string Key => spec.Key;

    /// <summary>The child's process. Null when it has none. Set by <see cref="ChildTable.SetPid"/>.</summary>
    public Pid? Pid { get; set; }

    /// <summary>Whether the last restart failed and will be tried again.</summary>
    public bool IsRestarting { get; set; }

    /// <summary>The position among the children.</summary>
    public LinkedListNode<Child>? Place { get; set; }

    public ChildInfo Describe() => new(spec.Key, Pid, IsRestarting, spec.Restart, spec.IsSupervisor);
}

/// <summary>
/// Counts the restarts within a span of time. A child that fails each time at once must not be restarted for ever.
/// </summary>
/// <param name="most">The most restarts that are allowed.</param>
/// <param name="within">The span of time.</param>
/// <param name="time">The clock.</param>
internal sealed class RestartIntensity(int most, TimeSpan within, TimeProvider time)
{
    /// <summary>The times of the last restarts, the oldest first. At most as many as are allowed.</summary>
    private readonly Queue<long> restarts = new();

    /// <summary>Counts a restart.</summary>
    /// <returns>False when there were too many.</returns>
    public bool TryAdd()
    {
        long now = time.GetTimestamp();
        while (restarts.TryPeek(out long oldest) && time.GetElapsedTime(oldest, now) > within)
            restarts.Dequeue();
        if (restarts.Count >= most)
            return false;
        restarts.Enqueue(now);
        return true;
    }
}

/// <summary>
/// The children of a supervisor in the order in which they are started. Finds them by key and by process.
/// </summary>
internal sealed class ChildTable
{
    private readonly LinkedList<Child> order = new();
    private readonly Dictionary<string, Child> byKey = new(StringComparer.Ordinal);
    private readonly Dictionary<Pid, Child> byPid = [];

    public Child Add(ChildSpec spec)
    {
        Child child = new(spec);
        byKey.Add(spec.Key, child);
        child.Place = order.AddLast(child);
        return child;
    }

    public void Remove(Child child)
    {
        SetPid(child, null);
        byKey.Remove(child.Key);
        order.Remove(child.Place!);
    }

    public void SetPid(Child child, Pid? pid)
    {
        if (child.Pid is { } had)
            byPid.Remove(had);
        child.Pid = pid;
        if (pid is { } now)
            byPid[now] = child;
    }

    public Child? Find(string key) => byKey.GetValueOrDefault(key);

    public Child? Find(Pid pid) => byPid.GetValueOrDefault(pid);

    /// <summary>Returns all children, or those from a given one on.</summary>
    public List<Child> From(Child? first = null)
    {
        List<Child> list = [];
        for (
            LinkedListNode<Child>? place = first is null ? order.First : first.Place;
            place is not null;
            place = place.Next
        )
            list.Add(place.Value);
        return list;
    }
}

using System.Text.Json;
using Microsoft.AspNetCore.Http;
using Paxtor.Coordination;
using Paxtor.JobQueues;
using Paxtor.Pools;
using Paxtor.Transport;

namespace Paxtor.AspNetCore.Dashboard;

/// <summary>
/// Does what a user of the page asks for. The voters first record who does what, in the audit log and in the events. If
/// they cannot, nothing is done.
/// </summary>
internal sealed class DashboardActions(PaxtorNode node)
{
    private const int MaxBodyBytes = 1 << 20;

    /// <summary>
    /// How long the page waits for an action. Some go on after that, such as the replacement of a voter.
    /// </summary>
    private static readonly TimeSpan Timeout = TimeSpan.FromMinutes(1);

    private static readonly string[] QueueActions =
    [
        "pause-queue",
        "resume-queue",
        "retry-failed-jobs",
        "delete-failed-jobs",
        "retry-queued-job",
        "cancel-queued-job",
        "delete-queued-job",
    ];

    /// <summary>All actions, by the role that they need.</summary>
    public static readonly (DashboardRole? Role, string[] Names)[] All =
    [
        (
            DashboardRole.Member,
            ["end-process", "remove-name", "drain-worker", "run-job", "cancel-job", "pause-job", "resume-job"]
        ),
        (DashboardRole.Member, QueueActions),
        (DashboardRole.Operator, ["release-lock", "move-names", "take-names", "replace-voter"]),
    ];

    public Task RunAsync(HttpContext context, DashboardRole role)
    {
        if (!DashboardAccess.IsFromPage(context.Request))
            return DenyAsync(context, "Only the dashboard page can send actions.");
        string action = context.Request.RouteValues["action"] as string ?? "";
        if (RoleFor(action) is not { } needed)
            return RefuseAsync(context, StatusCodes.Status404NotFound, "Unknown dashboard action.");
        return role < needed
            ? DenyAsync(context, $"This action requires the role {needed}, but your role is {role}.")
            : RunAllowedAsync(context, action);
    }

    /// <summary>Logs a denied request, if it is for an action. Its body stays unread.</summary>
    public void AuditDenial(HttpContext context, string reason)
    {
        if (context.Request.RouteValues["action"] is string action && RoleFor(action) is not null)
            node.Admin.Audit(UserOf(context)).Denied($"use the dashboard action {action}", reason);
    }

    private Task DenyAsync(HttpContext context, string reason)
    {
        AuditDenial(context, reason);
        return RefuseAsync(context, StatusCodes.Status403Forbidden, reason);
    }

    private static string UserOf(HttpContext context) => context.User.Identity?.Name ?? "A dashboard user";

    /// <summary>Counts the bytes itself: a body may be chunked or compressed, and not every server limits it.</summary>
    private static async Task<Stream> ReadBodyAsync(Stream body, CancellationToken stop)
    {
        byte[] bytes = new byte[MaxBodyBytes + 1];
        int length = await body.ReadAtLeastAsync(bytes, bytes.Length, false, stop).ConfigureAwait(false);
        return length <= MaxBodyBytes
            ? new MemoryStream(bytes, 0, length)
            : throw new BadHttpRequestException("The request is larger than 1 MiB. Send only the action's fields.");
    }

    private async Task RunAllowedAsync(HttpContext context, string action)
    {
        using CancellationTokenSource end = new(Timeout);
        try
        {
            if (context.Request.HasJsonContentType())
                context.Request.Body = await ReadBodyAsync(context.Request.Body, context.RequestAborted)
                    .ConfigureAwait(false);
            ActionRequest request = await context
                .Request.ReadFromJsonAsync(DashboardFeed.FormatOf<ActionRequest>(), context.RequestAborted)
                .ConfigureAwait(false)
                ?? throw new JsonException("The request body is empty.");
            // From here on, it does not matter whether the user closes the page. What is recorded is also done.
            await PerformAsync(action, request, UserOf(context), end.Token).ConfigureAwait(false);
            context.Response.StatusCode = StatusCodes.Status204NoContent;
        }
        catch (Exception e) when (StatusOf(e) is { } status)
        {
            await RefuseAsync(context, status, e.Message).ConfigureAwait(false);
        }
        catch (OperationCanceledException) when (!context.RequestAborted.IsCancellationRequested)
        {
            await RefuseAsync(
                    context,
                    StatusCodes.Status504GatewayTimeout,
                    "The action did not complete within a minute and may still be running. Check the Events tab."
                )
                .ConfigureAwait(false);
        }
    }

    /// <summary>Answers with an error that the page shows.</summary>
    public static Task RefuseAsync(HttpContext context, int status, string message)
    {
        context.Response.StatusCode = status;
        return WriteAsync(context, new ErrorBody(message));
    }

    public static Task WriteAsync<T>(HttpContext context, T answer) =>
        context.Response.WriteAsJsonAsync(answer, DashboardFeed.FormatOf<T>(), null, context.RequestAborted);

    /// <summary>The HTTP status for an error that the page can show, or null for any other.</summary>
    public static int? StatusOf(Exception error) =>
        error switch
        {
            JsonException or FormatException or ArgumentException or BadHttpRequestException =>
                StatusCodes.Status400BadRequest,
            InvalidStoreRequestException => StatusCodes.Status400BadRequest,
            QuorumUnavailableException => StatusCodes.Status503ServiceUnavailable,
            AccessDeniedException => StatusCodes.Status403Forbidden,
            PaxtorException or TimeoutException or InvalidOperationException => StatusCodes.Status409Conflict,
            _ => null,
        };

    /// <summary>Returns the role that an action needs. Null if there is no such action.</summary>
    private static DashboardRole? RoleFor(string action) => Array.Find(All, a => a.Names.Contains(action)).Role;

    /// <summary>Records an action and does it.</summary>
    private async Task PerformAsync(string action, ActionRequest request, string user, CancellationToken cancellation)
    {
        Step step = await PrepareAsync(action, request, user, cancellation).ConfigureAwait(false);
        Task done = step.Change is null
            ? MakeAsync()
            : node.Admin.Audit(user).RunAsync(step.Change, (AccessRole)RoleFor(action)!, MakeAsync, cancellation);
        await done.ConfigureAwait(false);

        async Task<bool> MakeAsync()
        {
            await step.RunAsync(cancellation).ConfigureAwait(false);
            return true;
        }
    }

    /// <summary>Checks a request, and returns what it does.</summary>
    /// <exception cref="ArgumentException">Something is missing in the request.</exception>
    /// <exception cref="FormatException">The key is no key.</exception>
    /// <exception cref="InvalidOperationException">What the user saw has changed meanwhile.</exception>
    private async Task<Step> PrepareAsync(string action, ActionRequest request, string user, CancellationToken stop)
    {
        if (QueueActions.Contains(action))
            return new(null, c => ChangeQueueAsync(action, request, user, c));
        LockKey Key() => LockKey.Parse(Given(request.Key, "key"));
        switch (action)
        {
            case "run-job":
                return new(null, c => node.Admin.Jobs.As(user).RunNowAsync(Key(), c));
            case "cancel-job":
                DateTimeOffset due = request.Due ?? throw new ArgumentException("'due' is missing from the request.");
                return new(null, async c =>
                {
                    if (!await node.Admin.Jobs.As(user).CancelAsync(Key(), due, c).ConfigureAwait(false))
                        throw new InvalidOperationException("That run is no longer in progress.");
                });
            case "pause-job":
                return new(null, c => node.Admin.Jobs.As(user).PauseAsync(Key(), c));
            case "resume-job":
                return new(null, c => node.Admin.Jobs.As(user).ResumeAsync(Key(), c));
            case "release-lock":
                LockKey released = Key();
                IReadOnlyList<LockQueueEntry> queue = await node
                    .Locks.GetQueueAsync(released, stop)
                    .ConfigureAwait(false);
                LockQueueEntry owner = queue.FirstOrDefault(e => e.IsHolder && e.Token == request.Token)
                    ?? throw new InvalidOperationException("That owner no longer holds the lock.");
                return new($"release the lock {released} held by {owner.Pid}", async c =>
                {
                    if (!await node.Admin.ReleaseLockAsync(released, owner.Token, c).ConfigureAwait(false))
                        throw new InvalidOperationException("That owner no longer holds the lock.");
                });
            case "end-process":
                LockKey name = Key();
                Pid? pid = await node.NameService.Public.HolderAsync(name, null, stop).ConfigureAwait(false);
                if (pid is not { } running || running.ToString() != request.Pid)
                    throw new InvalidOperationException("That activation of the actor is no longer current.");
                // The request to exit has no reply. Without a connection to the node of the process, it would be lost.
                if (!await node.Processes.IsAliveAsync(running, stop).ConfigureAwait(false))
                    throw new InvalidOperationException("That actor has already exited.");
                return new($"ask the actor {name} ({running}) to exit", _ =>
                {
                    node.Processes.Exit(running, ExitReason.Shutdown);
                    return Task.CompletedTask;
                });
            case "remove-name":
                LockKey removed = Key();
                return new($"remove the permanent actor {removed}", async c =>
                {
                    if (!await node.Names.RemoveAsync(removed, c).ConfigureAwait(false))
                        throw new InvalidOperationException($"There is no permanent actor {removed}.");
                });
            case "move-names":
                string left = Given(request.Node, "node");
                return new($"move all actors off {left}", c => node.Admin.MoveNamesAsync(left, c));
            case "take-names":
                string back = Given(request.Node, "node");
                return new($"let {back} accept actors again", c => node.Admin.TakeNamesAsync(back, c));
            case "drain-worker":
                string worker = Given(request.Node, "node");
                IPoolView pool = RunningPools.All.FirstOrDefault(p => p.Read().Name == request.Pool)
                    ?? throw new InvalidOperationException($"The pool {request.Pool} is no longer running.");
                return new($"drain the worker {worker} of the pool {request.Pool}", c => pool.DrainAsync(worker, c));
            case "replace-voter":
                string voter = Given(request.Voter, "voter");
                string by = Given(request.By, "by");
                return new($"replace the voter {voter} with {by}", c => node.Quorum.ReplaceAsync(voter, by, c));
            default:
                throw new ArgumentException($"Unknown action '{action}'.");
        }
    }

    private async Task ChangeQueueAsync(string action, ActionRequest request, string user, CancellationToken stop)
    {
        string name = Given(request.Queue, "queue");
        JobQueueInfo info = await node.GetJobQueues().GetAsync(name, stop).ConfigureAwait(false)
            ?? throw new InvalidOperationException($"There is no queue {name}.");
        QueueOperator queue = new(node, info, user);
        Task change = action switch
        {
            "pause-queue" => queue.SetPausedAsync(isPaused: true, stop),
            "resume-queue" => queue.SetPausedAsync(isPaused: false, stop),
            "retry-failed-jobs" => queue.RetryFailedAsync(stop),
            "delete-failed-jobs" => queue.DeleteFailedAsync(stop),
            "retry-queued-job" => ChangeJobAsync(queue.RetryAsync, "That job is no longer failed or scheduled."),
            "cancel-queued-job" => ChangeJobAsync(queue.CancelAsync, "That job is no longer waiting or running."),
            "delete-queued-job" => ChangeJobAsync(queue.DeleteAsync, "That job no longer exists."),
            _ => throw new ArgumentException($"Unknown action '{action}'."),
        };
        await change.ConfigureAwait(false);

        async Task ChangeJobAsync(Func<string, CancellationToken, Task<bool>> make, string refusal)
        {
            bool isDone = await make(Given(request.Id, "id"), stop).ConfigureAwait(false);
            if (!isDone)
                throw new InvalidOperationException(refusal);
        }
    }

    private static string Given(string? value, string name) =>
        string.IsNullOrEmpty(value) ? throw new ArgumentException($"'{name}' is missing from the request.") : value;

    /// <summary>What an action does.</summary>
    /// <param name="Change">See <see cref="Node.OperatorAudit"/>. Null for jobs, which record it themselves.</param>
    /// <param name="RunAsync">Does it.</param>
    private sealed record Step(string? Change, Func<CancellationToken, Task> RunAsync);

    /// <summary>What the page sends with an action.</summary>
    internal sealed record ActionRequest(
        string? Key = null,
        long Token = 0,
        string? Pid = null,
        string? Node = null,
        string? Pool = null,
        string? Voter = null,
        string? By = null,
        DateTimeOffset? Due = null,
        string? Queue = null,
        string? Id = null
    );
}

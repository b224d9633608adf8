using Microsoft.Extensions.Logging;
using Paxtor.Pool.Output;
using Paxtor.Processes;

namespace Paxtor.Pool.Jobs;

// Jobs as processes, whose results are not awaited.
internal sealed partial class JobDispatcher
{
    /// <summary>Starts a job on the member with the least expected load.</summary>
    /// <returns>Its pid.</returns>
    /// <exception cref="JobCaptureException">The job cannot be sent.</exception>
    /// <exception cref="JobCodeException">No member has its code.</exception>
    /// <exception cref="JobLostException">The member was lost before it answered.</exception>
    public ValueTask<Pid> SpawnAsync(CapturedJob job, JobOptions? options, CancellationToken cancellationToken) =>
        StartAsync(starter: null, job, options, cancellationToken);

    /// <summary>
    /// Starts a job, linked to its starter if there is one. An output that was opened for this job is closed when the
    /// job ends, or if it does not start.
    /// </summary>
    private async ValueTask<Pid> StartAsync(
        ProcessContext? starter,
        CapturedJob job,
        JobOptions? options,
        CancellationToken cancellationToken
    )
    {
        JobOptions asked = options ?? Defaults;
        asked.Check();
        cancellationToken.ThrowIfCancellationRequested();
        OutputTarget output = OutputFor(asked);
        JobRequest? request = null;
        try
        {
            request = RequestOf(job, asked, 0, output);
            Func<JobPlacement, ValueTask<Pid>> give = starter is null
                ? placement => StartOnAsync(placement, request, job)
                : placement => placement.StartLinkedAsync(starter, request, job, cancellationToken);
            ValueTask<Pid> started = Placer.PlaceAsync(
                job.Method,
                asked.Node,
                onWorkers: false,
                give,
                cancellationToken
            );
            // A linked start heeds the token by itself.
            Pid pid =
                starter is null && cancellationToken.CanBeCanceled
                    ? await WaitOrEndAsync(started.AsTask(), cancellationToken).ConfigureAwait(false)
                    : await started.ConfigureAwait(false);
            if (output.Owner is not null || job.Token.CanBeCanceled || request.Values is not null)
                _ = FollowAsync(pid, job.Token, output, request.Values);
            return pid;
        }
        catch
        {
            request?.Values?.Dispose();
            output.Dispose();
            throw;
        }
    }

    private async ValueTask<Pid> WaitOrEndAsync(Task<Pid> starting, CancellationToken cancellationToken)
    {
        try
        {
            return await starting.WaitAsync(cancellationToken).ConfigureAwait(false);
        }
        catch (OperationCanceledException)
        {
            _ = EndWhenStartedAsync(starting);
            throw;
        }
    }

    private async ValueTask<Pid> StartOnAsync(JobPlacement placement, JobRequest request, CapturedJob job)
    {
        JobStartReply started;
        try
        {
            started = await GiveAsync(placement.Node, request).ConfigureAwait(false);
        }
        catch (CallInterruptedException e)
        {
            throw new JobLostException(placement.Node, null, job.Method.Name, e.Reason.ToString());
        }

        placement.Started(started.Load);
        return started.Refusal is null ? started.Pid : throw Refused(placement.Node, started);
    }

    /// <summary>Returns the error for a job that a member has refused. Another member gets the job.</summary>
    private Exception Refused(string node, JobStartReply reply)
    {
        if (!reply.IsClosed)
            return new JobCodeException(reply.Refusal!);
        if (reply.IsReplaced)
            localMember.ExpectAnother(node);
        return new ProcessNotFoundException(reply.Refusal!);
    }

    private async Task EndWhenStartedAsync(Task<Pid> starting)
    {
        try
        {
            Processes.Exit(await starting.ConfigureAwait(false), ExitReason.ShutdownWith("its start was cancelled"));
        }
        catch (Exception e) when (e is PoolException or ProcessException or ObjectDisposedException)
        {
            // It did not start.
        }
    }

    // Cancels the job with the token. Closes the job's output, and drops its values, when the job has ended.
    private async Task FollowAsync(Pid pid, CancellationToken token, OutputTarget output, IDisposable? values)
    {
        CancellationTokenRegistration passing = token.Register(() =>
            Processes.Exit(pid, ExitReason.ShutdownWith("cancelled"))
        );
        await using (passing.ConfigureAwait(false))
            await Processes.WaitForExitAsync(pid).ConfigureAwait(false);
        values?.Dispose();
        output.Dispose();
    }

    // Jobs that are linked with the process that starts them.

    /// <summary>Starts a job that is linked from its first moment to a process of this program.</summary>
    /// <param name="caller">The process. Its node runs in this program.</param>
    /// <param name="job">The method call.</param>
    /// <param name="options">The options. Null for the defaults.</param>
    /// <param name="cancellationToken">
    /// Ends the wait for the start. If the job has started, or still starts, its exit is requested.
    /// </param>
    public async ValueTask<Pid> SpawnLinkAsync(
        ProcessContext caller,
        CapturedJob job,
        JobOptions? options,
        CancellationToken cancellationToken
    )
    {
        ArgumentNullException.ThrowIfNull(caller);
        cancellationToken.ThrowIfCancellationRequested();
        if (caller is not ProcessCell cell || ReferenceEquals(cell.Runtime, localMember.Node.ProcessRuntime))
            return await StartAsync(caller, job, options, cancellationToken).ConfigureAwait(false);
        CrossClusterLink link = await CrossClusterLink
            .BeginAsync(cell, localMember.Node.ProcessRuntime)
            .ConfigureAwait(false);
        Pid pid;
        try
        {
            pid = await StartAsync(link.LinkProcess, job, options, cancellationToken).ConfigureAwait(false);
        }
        catch
        {
            link.Fail();
            throw;
        }

        link.Started(pid);
        return pid;
    }
}

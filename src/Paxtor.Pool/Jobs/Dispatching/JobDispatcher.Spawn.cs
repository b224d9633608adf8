using Microsoft.Extensions.Logging;
using Paxtor.Pool.Code;
using Paxtor.Pool.Members;
using Paxtor.Pool.Output;
using Paxtor.Pool.Values;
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
    public async ValueTask<Pid> SpawnAsync(CapturedJob job, JobOptions? options, CancellationToken cancellationToken)
    {
        JobOptions asked = options ?? Defaults;
        asked.Check();
        cancellationToken.ThrowIfCancellationRequested();
        return await WithOutputAsync(job, asked, request => StartForPidAsync(asked, request, job, cancellationToken))
            .ConfigureAwait(false);
    }

    /// <summary>
    /// Starts a job with the output that was requested. An output that was opened for this job is closed when the job
    /// ends, or if it does not start.
    /// </summary>
    private async ValueTask<Pid> WithOutputAsync(
        CapturedJob job,
        JobOptions asked,
        Func<JobRequest, ValueTask<Pid>> start
    )
    {
        (string, long Number, bool IsOwn) output = OutputFor(asked);
        JobRequest? request = null;
        Pid pid = default;
        try
        {
            request = RequestOf(job, asked, 0, output);
            pid = await start(request).ConfigureAwait(false);
        }
        finally
        {
            if (pid == default)
            {
                request?.Values?.Dispose();
                if (output.IsOwn)
                    outputs.Close(output.Number);
            }
        }

        if (output.IsOwn || job.Token.CanBeCanceled || request.Values is not null)
            _ = FollowAsync(pid, job.Token, output.IsOwn ? output.Number : 0, request.Values);
        return pid;
    }

    private async ValueTask<Pid> StartForPidAsync(
        JobOptions asked,
        JobRequest request,
        CapturedJob job,
        CancellationToken cancellationToken
    )
    {
        ValueTask<Pid> started = Placer.PlaceAsync(
            job.Method,
            asked.Node,
            onWorkers: false,
            placement => StartOnAsync(placement, request, job),
            cancellationToken
        );
        if (!cancellationToken.CanBeCanceled)
            return await started.ConfigureAwait(false);
        Task<Pid> starting = started.AsTask();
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
    private async Task FollowAsync(Pid pid, CancellationToken token, long output, IDisposable? values)
    {
        CancellationTokenRegistration passing = token.Register(() =>
            Processes.Exit(pid, ExitReason.ShutdownWith("cancelled"))
        );
        await using (passing.ConfigureAwait(false))
            await Processes.WaitForExitAsync(pid).ConfigureAwait(false);
        values?.Dispose();
        if (output != 0)
            outputs.Close(output);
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
            return await StartLinkedAsync(caller, job, options, cancellationToken).ConfigureAwait(false);
        CrossClusterLink link = await CrossClusterLink
            .BeginAsync(cell, localMember.Node.ProcessRuntime)
            .ConfigureAwait(false);
        Pid pid;
        try
        {
            pid = await StartLinkedAsync(link.LinkProcess, job, options, cancellationToken).ConfigureAwait(false);
        }
        catch
        {
            link.Fail();
            throw;
        }

        link.Started(pid);
        return pid;
    }

    private async ValueTask<Pid> StartLinkedAsync(
        ProcessContext starter,
        CapturedJob job,
        JobOptions? options,
        CancellationToken cancellationToken
    )
    {
        JobOptions asked = options ?? Defaults;
        asked.Check();
        return await WithOutputAsync(job, asked, request =>
            {
                ProcessSpec spec = ProcessSpec.For<LinkedJobProcess>(request);
                return Placer.PlaceAsync(
                    job.Method,
                    asked.Node,
                    onWorkers: false,
                    placement => placement.StartLinkedAsync(starter, spec, job, cancellationToken),
                    cancellationToken
                );
            })
            .ConfigureAwait(false);
    }
}

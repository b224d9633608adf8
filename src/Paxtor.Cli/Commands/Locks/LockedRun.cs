using System.Globalization;
using Microsoft.Extensions.Logging;
using Paxtor.Cli.Connecting;
using Paxtor.Cli.Printing;
using Paxtor.Cli.Running;
using Paxtor.Foundation.Text;
using Paxtor.Locks;
using Paxtor.Node;
using Paxtor.Store;

namespace Paxtor.Cli.Commands;

/// <summary>Acquires the lock of <c>paxtor lock</c>, and runs a command under it.</summary>
internal sealed class LockedRun(string key, LockOptions options, CancellationToken stop)
{
    /// <summary>
    /// How long the command waits for <see cref="WarnOfTwinAsync"/>, which reads while the lock is requested.
    /// </summary>
    private static readonly TimeSpan MaxWarningDelay = TimeSpan.FromMilliseconds(200);

    public async Task<int> RunAsync(PaxtorOptions node, string[] command, int conflictCode, ILoggerFactory logging)
    {
        TaskCompletionSource<Exception> fatal = new(TaskCreationOptions.RunContinuationsAsynchronously);
        // By default, this process would end, and the command would go on. Instead the lock is lost, and the command is
        // ended.
        node.OnFatal = e => fatal.TrySetResult(e);
        // The guard boots while the node connects.
        using CommandGuard? guard = OperatingSystem.IsLinux() ? new CommandGuard() : null;
        PaxtorNode started = await PaxtorNode.StartAsync(node, logging, stop).ConfigureAwait(false);
        await using (started.ConfigureAwait(false))
        {
            LockResult answer;
            Task warned;
            try
            {
                Task<LockResult> asked = node.Engine is PostgresEngine postgres
                    ? AskPastCrashesAsync(started, postgres)
                    : AskAsync(started, options);
                warned = WarnOfTwinAsync(started);
                // A node that cannot go on may never reply.
                if (await Task.WhenAny(asked, fatal.Task).ConfigureAwait(false) == fatal.Task)
                    return Output.Fail(
                        ExitCodes.Fatal,
                        $"fatal node error: {(await fatal.Task.ConfigureAwait(false)).Message}"
                    );
                answer = await asked.ConfigureAwait(false);
            }
            catch (TimeoutException e)
            {
                string message =
                    $"'{VisibleText.Line(key)}' could not be locked within "
                    + $"{options.Timeout!.Value.TotalSeconds.ToString(CultureInfo.InvariantCulture)} s";
                return e.InnerException is not QuorumUnavailableException
                        ? Conflict($"{message}. {e.Data[LockRivals.DataKey]}")
                    : options.NoQuorum == NoQuorum.Return ? ExitCodes.NoQuorum
                    : Output.Fail(
                        ExitCodes.NoQuorum,
                        $"{message}: {e.Data[StoreObstacle.DataKey] ?? "there is no quorum"}"
                    );
            }
            catch (QuorumUnavailableException e)
            {
                return Output.Fail(ExitCodes.NoQuorum, $"{e.Message} To wait for a quorum, use --no-quorum retry.");
            }
            catch (ArgumentException e)
            {
                return Output.Fail(ExitCodes.Usage, e.Message);
            }

            if (answer.Status == LockStatus.NoQuorum)
                return ExitCodes.NoQuorum;
            await warned
                .WaitAsync(MaxWarningDelay, TimeProvider.System, stop)
                .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            if (!answer.IsAcquired)
                return Conflict($"'{VisibleText.Line(key)}' is held by {answer.Holder}");
            LockHandle held = answer.Handle;
            await using (held.ConfigureAwait(false))
            {
                Dictionary<string, string> environment = new(StringComparer.Ordinal)
                {
                    [LockCommand.TokenVariable] = held.Token.ToString(CultureInfo.InvariantCulture),
                    [LockCommand.KeyVariable] = key,
                };
                // The command has up to half of the margin to end by itself. It must be killed before another process
                // can own the lock.
                TimeSpan grace = node.SessionMargin / 2;
                Task<int> run = guard is null
                    ? new ChildCommand(command, environment).RunAsync(held.Lost, grace, TimeProvider.System, stop)
                    : guard.RunAsync(command, environment, (LockHold)held, grace, fatal.Task, stop);
                int code = await run.ConfigureAwait(false);
                return code == ChildCommand.Lost
                    ? Output.Fail(ExitCodes.LockLost, $"'{VisibleText.Line(key)}' was lost; the command was terminated")
                    : code;
            }
        }

        int Conflict(string message) =>
            conflictCode == ExitCodes.Ok ? conflictCode : Output.Fail(conflictCode, message);
    }

    /// <summary>
    /// Asks again after the sessions of crashed nodes have ended. If only short commands use the cluster, nothing else
    /// ends them, and one crash would leave the lock held for ever.
    /// </summary>
    private async Task<LockResult> AskPastCrashesAsync(PaxtorNode node, PostgresEngine engine)
    {
        try
        {
            LockResult first = await AskAsync(node, options).ConfigureAwait(false);
            if (first.IsAcquired || !await engine.ExpireOverdueAsync(node, stop).ConfigureAwait(false))
                return first;
        }
        catch (Exception e) when (e is TimeoutException or QuorumUnavailableException)
        {
            if (!await engine.ExpireOverdueAsync(node, stop).ConfigureAwait(false))
                throw;
        }

        LockOptions again = options.Timeout is null ? options : options with { Timeout = TimeSpan.Zero };
        return await AskAsync(node, again).ConfigureAwait(false);
    }

    /// <summary>
    /// Requests the lock. A short timeout can pass before the new node has connected, which would look like a missing
    /// quorum. So a first try waits for a quorum's answer, but not for other owners.
    /// </summary>
    private async Task<LockResult> AskAsync(PaxtorNode node, LockOptions wanted)
    {
        if (!(wanted.Timeout > TimeSpan.Zero && wanted.Timeout < node.LockService!.QuorumTimeout))
            return await LockAsync(wanted).ConfigureAwait(false);
        try
        {
            return await LockAsync(wanted with { Timeout = TimeSpan.Zero }).ConfigureAwait(false);
        }
        catch (TimeoutException held) when (held.InnerException is not QuorumUnavailableException)
        {
            try
            {
                return await LockAsync(wanted).ConfigureAwait(false);
            }
            catch (TimeoutException e) when (e.InnerException is QuorumUnavailableException)
            {
                // The quorum has just answered that the lock is held.
                throw new TimeoutException(held.Message, e)
                {
                    Data = { [LockRivals.DataKey] = held.Data[LockRivals.DataKey] },
                };
            }
        }

        Task<LockResult> LockAsync(LockOptions how) => node.Locks.LockAsync(key, how, stop);
    }

    /// <summary>
    /// Warns if an application holds the lock of a value that looks like the text, such as 42 for "42".
    /// </summary>
    private async Task WarnOfTwinAsync(PaxtorNode node)
    {
        try
        {
            if (await KeySearch.TwinAsync(node.Admin.Keys, KeyScope.Locks, key).ConfigureAwait(false) is { } twin)
                Output.Warn(
                    $"locking the string {LockKey.From(key)}. "
                        + $"This does not exclude the owner of {twin}, which is a different lock."
                );
        }
        catch (PaxtorException)
        {
            // The request for the lock has the same problem, and reports it as --no-quorum says.
        }
    }
}

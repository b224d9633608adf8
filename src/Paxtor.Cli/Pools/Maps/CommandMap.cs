using System.Runtime.ExceptionServices;
using System.Runtime.Versioning;
using System.Text;
using Paxtor.Cli.Files;
using Paxtor.Cli.Printing;
using Paxtor.Foundation.Unix;

namespace Paxtor.Cli.Pools;

/// <summary>Runs a command for each input, on this machine or by a pool, and decides when that ends.</summary>
[UnsupportedOSPlatform("windows")]
internal sealed class CommandMap : IDisposable
{
    private readonly MapPlan options;
    private readonly CommandSource source;
    private readonly long created = TimeProvider.System.GetTimestamp();

    /// <summary>Terminates the commands that run.</summary>
    private readonly CancellationTokenSource ending;

    /// <summary>Starts no more commands.</summary>
    private readonly CancellationTokenSource enough;

    /// <summary>Describes the load of each host. Null while the workers start.</summary>
    private Func<string>? nodes;
    private long began;
    private volatile bool isHalted;
    private Exception? failure;
    private PaxtorConfigurationException? unreadable;

    /// <param name="options">The options.</param>
    /// <param name="cancellationToken">Ends all commands at once.</param>
    public CommandMap(MapPlan options, CancellationToken cancellationToken)
    {
        this.options = options;
        source = new CommandSource(options);
        Results = new ResultPrinter(options.Log, options.IsOrdered, options.Grouping);
        ending = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        enough = CancellationTokenSource.CreateLinkedTokenSource(ending.Token);
    }

    public ResultPrinter Results { get; }

    /// <summary>Whether an exception is one for <see cref="Stop"/>.</summary>
    public static bool Stops(Exception e) =>
        e
            is IOException
                or UnauthorizedAccessException
                or PoolException
                or PaxtorConfigurationException
                or OperationCanceledException;

    /// <summary>Runs all commands.</summary>
    /// <returns>The exit code.</returns>
    /// <exception cref="OperationCanceledException">It was cancelled. How far it came was printed.</exception>
    public async Task<int> RunAsync(CancellationToken cancellationToken)
    {
        using (
            ProgressLine? progress =
                options.Grouping == Grouping.None ? null : ProgressLine.TryStart(Results.Gate, Describe)
        )
        {
            Results.Printing = progress is null ? null : progress.Clear;
            try
            {
                if (options.Pool is { } pool)
                    await new RemoteMap(this, options, pool).RunAsync(ending.Token).ConfigureAwait(false);
                else
                    // On a thread of its own, since the handlers of signals are installed when this call has returned.
                    await Task
                        .Factory.StartNew(
                            () => new LocalMap(this, options).Run(ending.Token),
                            CancellationToken.None,
                            TaskCreationOptions.LongRunning,
                            TaskScheduler.Default
                        )
                        .ConfigureAwait(false);
            }
            catch (Exception e) when (Stops(e))
            {
                Stop(e);
            }
        }

        return Finish(cancellationToken);
    }

    /// <summary>Prints the commands that would run.</summary>
    /// <returns>The exit code.</returns>
    public int PrintCommands(CancellationToken cancellationToken)
    {
        int code = ExitCodes.Ok;
        try
        {
            foreach ((ShellCommand command, string? refusal) in source.Take(cancellationToken))
            {
                using CommandOutput line = new(command);
                int slot = (command.Place % options.Jobs) + 1;
                line.Begin(slot);
                line.Write(isError: false, ByteText.ToBytes(ShellCommand.InSlot(command.Text, slot) + "\n"));
                if (refusal is null)
                    line.Flush(isError: false, Descriptor.Output.Write);
                else
                    code = Output.Fail(ExitCodes.Failed, refusal);
            }
        }
        catch (IOException e)
        {
            return e.HResult == Descriptor.BrokenPipe
                ? ExitCodes.SignalBase + Libc.SIGPIPE
                : Output.Fail(ExitCodes.Fatal, e.Message);
        }

        cancellationToken.ThrowIfCancellationRequested();
        if (source.Count > 0)
            WarnOfUnmatched();
        return code;
    }

    /// <summary>Returns the commands to run, each when it may start. Those that are refused fail here.</summary>
    public IEnumerable<ShellCommand> Commands()
    {
        TimeProvider time = TimeProvider.System;
        long? last = null;
        using IEnumerator<(ShellCommand Command, string? Refusal)> commands = source.Take(enough.Token).GetEnumerator();
        while (HasNext(commands))
        {
            (ShellCommand command, string? refusal) = commands.Current;
            if (refusal is not null)
            {
                Refuse(command, refusal);
                continue;
            }

            if (last is { } start && options.Delay - time.GetElapsedTime(start) is { Ticks: > 0 } pause)
                enough.Token.WaitHandle.WaitOne(pause);
            if (enough.IsCancellationRequested)
                yield break;
            last = time.GetTimestamp();
            if (options.Traces)
                Descriptor.Errors.Write(
                    ByteText.ToBytes(command.Text.Replace($"{ShellWords.Slot}", "{%}", StringComparison.Ordinal) + "\n")
                );
            yield return command;
        }
    }

    /// <summary>Counts a command that has ended, and ends the map if that is enough.</summary>
    /// <exception cref="IOException">Its output cannot be written.</exception>
    public void Take(CommandOutput output, CommandEnd end)
    {
        (int ended, int failed) = Results.Take(output, end);
        if (options.Halt?.IsMet(ended, failed, source.Count) != true)
            return;
        isHalted = true;
        (options.Halt.Now ? ending : enough).Cancel();
    }

    /// <summary>Terminates all commands, because no host is left, a disk is full, or the output was closed.</summary>
    public void Stop(Exception reason)
    {
        if (reason is not OperationCanceledException)
            Interlocked.CompareExchange(ref failure, reason, null);
        ending.Cancel();
    }

    /// <exception cref="OperationCanceledException">It was stopped by an error.</exception>
    public void ThrowIfStopped()
    {
        if (Volatile.Read(ref failure) is not null)
            throw new OperationCanceledException();
    }

    /// <summary>Notes that commands can run.</summary>
    /// <param name="describeNodes">Describes the load of each host.</param>
    public void Begin(Func<string> describeNodes)
    {
        began = TimeProvider.System.GetTimestamp();
        nodes = describeNodes;
    }

    public void Dispose()
    {
        Results.Dispose();
        enough.Dispose();
        ending.Dispose();
    }

    /// <summary>If the rest of the inputs cannot be read, the commands that run may still complete.</summary>
    private bool HasNext(IEnumerator<(ShellCommand, string?)> commands)
    {
        try
        {
            return commands.MoveNext();
        }
        catch (PaxtorConfigurationException e)
        {
            unreadable = e;
            return false;
        }
    }

    private void Refuse(ShellCommand command, string reason)
    {
        using CommandOutput output = new(command);
        output.Begin(1);
        output.Write(isError: true, Encoding.UTF8.GetBytes($"paxtor: {Node.LogLine.Show(reason)}\n"));
        Take(output, new CommandEnd(ExitCodes.Refused, false, TimeProvider.System.GetUtcNow(), TimeSpan.Zero, 1));
    }

    private int Finish(CancellationToken cancellationToken)
    {
        bool hasReachedGoal = isHalted && options.Halt!.IsGoal;
        try
        {
            if (failure is not IOException { HResult: Descriptor.BrokenPipe })
                Results.End();
            if (!hasReachedGoal)
                Results.PrintFailures();
        }
        catch (IOException e)
        {
            failure ??= e;
        }

        (int ended, int failed) = Results.Counts;
        if (failure is IOException { HResult: Descriptor.BrokenPipe })
            return ExitCodes.SignalBase + Libc.SIGPIPE;
        if ((failure as PaxtorConfigurationException ?? unreadable) is { } wrong)
            ExceptionDispatchInfo.Throw(wrong);
        if (failure is not null || cancellationToken.IsCancellationRequested)
        {
            string total = source.Count is { } count ? $" of {count}" : "";
            string again = options.Log is { } log
                ? $"To continue, run the same command with --resume. Completed commands are recorded in {log.Path}."
                : "Use --joblog FILE to make a run resumable.";
            string why = cancellationToken.IsCancellationRequested ? "interrupted" : failure!.Message.TrimEnd('.');
            Output.Warn($"{why}: {ended}{total} commands completed. {again}");
            cancellationToken.ThrowIfCancellationRequested();
            return ExitCodes.Fatal;
        }

        if (ended > 0 && !isHalted)
            WarnOfUnmatched();
        int skipped = options.Completed?.TakenFailures ?? 0;
        // The earlier run may have reached the goal.
        if (
            hasReachedGoal
            || options.Halt is { IsGoal: true } goal
                && goal.IsMet(ended + source.Skipped, failed + skipped, source.Count + source.Skipped)
        )
            return ExitCodes.Ok;
        if (skipped > 0)
            Output.Warn(
                $"{skipped} of the skipped commands failed in an earlier run. Use --resume-failed to run them again."
            );
        return failed + skipped == 0 ? ExitCodes.Ok : ExitCodes.Failed;
    }

    private void WarnOfUnmatched()
    {
        if (options.Completed is { Unmatched: > 0 and var unmatched })
            Output.Warn(
                $"{unmatched} commands in the job log match none of this run. Commands are compared by their text, so "
                    + "changed ones count as new."
            );
    }

    private string Describe()
    {
        if (nodes is not { } describeNodes)
            return $"starting the workers · {Output.Ago(TimeProvider.System.GetElapsedTime(created))}";
        (int ended, int failed) = Results.Counts;
        int? total = source.Count;
        double rate = ended / Math.Max(TimeProvider.System.GetElapsedTime(began).TotalSeconds, 0.001);
        string left =
            total is { } all && ended > 0 ? $" · {Output.Ago(TimeSpan.FromSeconds((all - ended) / rate))} left" : "";
        return ended == total
            ? $"{ended} of {total} · {failed} failed"
            : $"{ended}{(total is { } n ? $" of {n}" : "")} · {failed} failed · {rate:0.#}/s{left} · {describeNodes()}";
    }
}

using System.Runtime.Versioning;
using Paxtor.Cli.Running;
using Paxtor.Foundation.Unix;

namespace Paxtor.Cli.Pools;

/// <summary>What <c>paxtor pool map</c> runs, and how.</summary>
internal sealed record CommandMapOptions
{
    public required CommandTemplate Command { get; init; }

    public required CommandInputs Inputs { get; init; }

    public required ShellSettings Settings { get; init; }

    /// <summary>The pool. Null for this machine, without one.</summary>
    public PoolOptions? Pool { get; init; }

    /// <summary>How many commands run at the same time on this machine.</summary>
    public int Jobs { get; init; }

    public JobLog? Log { get; init; }

    public HaltRule? Halt { get; init; }

    public bool IsOrdered { get; init; } = true;

    public bool IsTagged { get; init; }

    public IReadOnlyList<string> Send { get; init; } = [];

    public IReadOnlyList<string> Fetch { get; init; } = [];
}

/// <summary>Runs a command for each input, on this machine or by a pool.</summary>
[UnsupportedOSPlatform("windows")]
internal sealed class CommandMap : IDisposable
{
    /// <summary>The host in the job log if it is this machine, as with GNU parallel.</summary>
    private const string Here = ":";

    private readonly CommandMapOptions options;
    private readonly MapResults results;
    private readonly CancellationTokenSource ending;
    private readonly List<(CommandTemplate Path, bool IsShared)> send;
    private readonly List<CommandTemplate> fetch;
    private readonly long created = TimeProvider.System.GetTimestamp();

    /// <summary>Describes the load of each host. Null while the workers start.</summary>
    private Func<string>? nodes;
    private long began;
    private volatile bool isEnough;
    private volatile bool isUnread;
    private int running;
    private int skipped;

    /// <param name="options">The options.</param>
    /// <param name="cancellationToken">Ends all commands at once.</param>
    public CommandMap(CommandMapOptions options, CancellationToken cancellationToken)
    {
        this.options = options;
        results = new MapResults(options.Log, options.IsOrdered);
        ending = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        send =
        [
            .. options.Send.Select(static s => CommandTemplate.File(s)).Select(static t => (t, !t.HasReplacements)),
        ];
        fetch = [.. options.Fetch.Select(CommandTemplate.File)];
    }

    /// <summary>Runs all commands.</summary>
    /// <returns>The exit code.</returns>
    /// <exception cref="OperationCanceledException">It was cancelled. How far it came was printed.</exception>
    public async Task<int> RunAsync(CancellationToken cancellationToken)
    {
        string? stopped = null;
        using (ProgressLine? progress = ProgressLine.TryStart(results.Gate, Describe))
        {
            results.Printing = progress is null ? null : progress.Clear;
            try
            {
                await (options.Pool is null ? RunHereAsync() : RunByPoolAsync(options.Pool)).ConfigureAwait(false);
            }
            catch (OperationCanceledException)
            {
                // The rule of --halt, or a closed output, is no error. So nothing is printed.
                stopped = cancellationToken.IsCancellationRequested ? "interrupted" : null;
            }
            catch (Exception e) when (e is PoolException or IOException)
            {
                // No host is left, or a disk is full.
                stopped = e.Message.TrimEnd('.');
            }
        }

        try
        {
            results.End();
        }
        catch (IOException e)
        {
            stopped = e.Message.TrimEnd('.');
        }

        (int ended, int failed) = results.Counts;
        if (isUnread)
            return ExitCodes.SignalBase + Libc.SIGPIPE;
        if (stopped is not null)
        {
            string total = options.Inputs.Count is { } count ? $" of {count - skipped}" : "";
            string again = options.Log is { } log
                ? $"To continue, run the same command with --resume. Completed commands are recorded in {log.Path}."
                : "Use --joblog FILE to make a run resumable.";
            await Console
                .Error.WriteLineAsync($"paxtor: {stopped}: {ended}{total} commands completed. {again}")
                .ConfigureAwait(false);
            cancellationToken.ThrowIfCancellationRequested();
            return ExitCodes.Fatal;
        }

        return failed == 0 ? ExitCodes.Ok : ExitCodes.Failed;
    }

    /// <summary>Prints the commands that would run.</summary>
    public void PrintCommands()
    {
        using Stream output = Console.OpenStandardOutput();
        foreach (ShellCommand command in Commands())
            output.Write(System.Text.Encoding.Latin1.GetBytes(command.Command + "\n"));
    }

    public void Dispose()
    {
        results.Dispose();
        ending.Dispose();
    }

    /// <summary>Returns the commands, one for each input that is not done yet.</summary>
    private IEnumerable<ShellCommand> Commands()
    {
        int number = 0;
        int place = 0;
        foreach (string[] values in options.Inputs.Take(ending.Token))
        {
            number++;
            string command = options.Command.Fill(values, number);
            if (options.Log?.Skips(command) == true)
            {
                skipped++;
                continue;
            }

            if (isEnough)
                yield break;
            yield return new ShellCommand(
                place++,
                number,
                command,
                options.Command.IsSimple && options.Settings.Shell == "sh",
                options.IsTagged ? string.Join('\t', values) : null,
                options.Pool is null ? [] : [.. send.Select(s => FileOf(s.Path, s.IsShared, values, number))],
                options.Pool is null ? [] : [.. fetch.Select(f => ByteText.ToText(f.FillFile(values, number)))]
            );
        }
    }

    private SentFile FileOf(CommandTemplate template, bool isShared, string[] values, int number)
    {
        string path = ByteText.ToText(template.FillFile(values, number));
        string full = Path.GetFullPath(path, options.Settings.Directory);
        string relative = Path.GetRelativePath(options.Settings.Directory, full);
        if (Path.IsPathRooted(path) || relative.StartsWith("..", StringComparison.Ordinal))
            throw new PaxtorConfigurationException(
                $"--send {path}: the path must be relative and inside the working directory. "
                    + "Change to a parent directory of the file."
            );
        if (!File.Exists(full))
            throw new PaxtorConfigurationException($"--send {path}: there is no such file.");
        return new SentFile(relative, File.GetUnixFileMode(full), isShared);
    }

    /// <summary>Counts a command that has ended, and ends the map if that is enough.</summary>
    private void Take(
        ShellCommand command,
        string host,
        CommandEnd end,
        Stream printed,
        Stream complaints,
        long sent = 0,
        long received = 0
    )
    {
        bool isRead = results.Take(command, host, end, printed, complaints, sent, received);
        (int ended, int failed) = results.Counts;
        isUnread |= !isRead;
        isEnough |= !isRead || options.Halt?.IsMet(ended, failed, options.Inputs.Count) == true;
        if (isEnough && (!isRead || options.Halt!.Now))
            ending.Cancel();
    }

    private async Task RunHereAsync()
    {
        using ProcessGroupGuard guard = new();
        using IEnumerator<ShellCommand> commands = Commands().GetEnumerator();
        Begin(() => $"{Volatile.Read(ref running)} running");
        Task[] slots =
        [
            .. Enumerable
                .Range(1, options.Jobs)
                .Select(n =>
                    Task.Factory.StartNew(
                        () => Work(commands, n, guard),
                        CancellationToken.None,
                        TaskCreationOptions.LongRunning,
                        TaskScheduler.Default
                    )
                ),
        ];
        await Task.WhenAll(slots).ConfigureAwait(false);
        ending.Token.ThrowIfCancellationRequested();
    }

    /// <summary>Runs one command after the other.</summary>
    private void Work(IEnumerator<ShellCommand> commands, int number, ProcessGroupGuard guard)
    {
        using ShellSlot slot = new(options.Settings.Shell, number, options.Settings.Directory, guard.Change);
        try
        {
            while (true)
            {
                ShellCommand command;
                lock (commands)
                {
                    if (!commands.MoveNext())
                        return;
                    command = commands.Current;
                }

                Interlocked.Increment(ref running);
                CommandEnd end = options.Settings.Run(slot, command, null, ending.Token);
                Interlocked.Decrement(ref running);
                Take(command, Here, end, slot.Output, slot.Errors);
            }
        }
        catch (OperationCanceledException)
        {
            // The caller sees it by the token, so that it hides no error of another slot.
        }
        catch
        {
            // The others would go on until the inputs end.
            ending.Cancel();
            throw;
        }
    }

    private async Task RunByPoolAsync(PoolOptions settings)
    {
        settings.FilesDirectory = send.Count + fetch.Count > 0 ? options.Settings.Directory : null;
        WorkerPool pool = await CommandPool.StartAsync(settings, ending.Token).ConfigureAwait(false);
        await using (pool.ConfigureAwait(false))
        {
            // The jobs and the slots of each worker.
            Begin(() =>
                string.Join(
                    ", ",
                    pool.Loads.Balancer.Read()
                        .Where(m => m.Node != pool.Master)
                        .Select(static m => $"{HostOf(m.Node)} {m.Backlog ?? 0:0}/{m.Report?.Cores}")
                )
            );
            ShellSettings how = options.Settings;
            await foreach (
                JobResult<ShellCommand, ShellAnswer> one in pool.MapAsync(
                        Commands(),
                        c => ShellJobs.RunAsync(c, how, CancellationToken.None),
                        cancellationToken: ending.Token
                    )
                    .ConfigureAwait(false)
            )
                Take(one);
            if (settings.FilesDirectory is null)
                return;
            foreach (PoolMember worker in pool.Members.Where(static m => m.Kind == PoolMemberKind.Worker))
                await pool.RunAsync(() => ShellJobs.DeleteFiles(), new JobOptions { Node = worker.Node }, ending.Token)
                    .ConfigureAwait(false);
        }
    }

    private void Take(JobResult<ShellCommand, ShellAnswer> one)
    {
        string host = one.Node is { } node ? HostOf(node) : Here;
        if (one.Error is { } error)
        {
            byte[] why = System.Text.Encoding.UTF8.GetBytes(
                $"paxtor: {ByteText.ToText(one.Input.Command)}: {error.Message}\n"
            );
            CommandEnd lost = new(ExitCodes.Fatal, false, TimeProvider.System.GetUtcNow(), TimeSpan.Zero);
            Take(one.Input, host, lost, Stream.Null, new MemoryStream(why));
            return;
        }

        ShellAnswer answer = one.Result;
        foreach (SentFile file in answer.Files)
            File.SetUnixFileMode(Path.Combine(options.Settings.Directory, file.Path), file.Mode);
        Take(
            one.Input,
            host,
            answer.End,
            new MemoryStream(answer.Output),
            new MemoryStream(answer.Errors),
            answer.Sent,
            answer.Received
        );
    }

    private static string HostOf(string node) => node[(node.IndexOf('@', StringComparison.Ordinal) + 1)..];

    private void Begin(Func<string> describeNodes)
    {
        began = TimeProvider.System.GetTimestamp();
        nodes = describeNodes;
    }

    private string Describe()
    {
        if (nodes is not { } describeNodes)
            return $"starting the workers · {Cli.Commands.Output.Ago(TimeProvider.System.GetElapsedTime(created))}";
        (int ended, int failed) = results.Counts;
        int? total = options.Inputs.Count - skipped;
        double rate = ended / Math.Max(TimeProvider.System.GetElapsedTime(began).TotalSeconds, 0.001);
        string left = total is { } all && ended > 0 ? $" · {TimeFor(all - ended, rate)} left" : "";
        return ended == total
            ? $"{ended} of {total} · {failed} failed"
            : $"{ended}{(total is { } n ? $" of {n}" : "")} · {failed} failed · {rate:0.#}/s{left} · {describeNodes()}";
    }

    private static string TimeFor(int count, double rate) =>
        Cli.Commands.Output.Ago(TimeSpan.FromSeconds(count / rate));
}

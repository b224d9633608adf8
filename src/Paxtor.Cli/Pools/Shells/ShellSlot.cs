using System.ComponentModel;
using System.Globalization;
using System.Runtime.Versioning;
using Paxtor.Cli.Files;
using Paxtor.Cli.Running;
using Paxtor.Foundation.Unix;

namespace Paxtor.Cli.Pools;

/// <summary>
/// Runs one command at a time, each in a session of its own, which the terminal's signals do not reach. A command that
/// is only a program with its arguments needs no shell. Not thread-safe.
/// </summary>
[UnsupportedOSPlatform("windows")]
internal sealed class ShellSlot
{
    /// <summary>Linux limits each argument of a program, so a longer command reaches the shell as a file.</summary>
    private const int MaxArgumentBytes = (128 << 10) - 1;

    private readonly byte[] buffer = new byte[1 << 16];
    private readonly Dictionary<string, string> variables = new(StringComparer.Ordinal);
    private readonly ShellSettings settings;
    private readonly ProcessGroupGuard? guard;
    private readonly bool readsWords;
    private readonly bool lacksShell;
    private ShellStart? own;

    /// <param name="settings">How commands run.</param>
    /// <param name="number">The number of the slot.</param>
    /// <param name="guard">Is told the process group of each command.</param>
    public ShellSlot(ShellSettings settings, int number, ProcessGroupGuard? guard = null)
    {
        (this.settings, Number, this.guard) = (settings, number, guard);
        foreach ((string name, string value) in settings.Variables)
            variables[ByteText.ToOs(name)] = ByteText.ToOs(value);
        variables[ShellWords.SlotVariable] = variables["PARALLEL_JOBSLOT"] = number.ToString(
            CultureInfo.InvariantCulture
        );
        lacksShell = guard is null && CallerShell.IsMissing(settings.Shell);
        // A start-up file may define any word as a function.
        readsWords =
            ShellWords.DialectOf(settings.Shell) is Dialect.Posix or Dialect.Bash
            && !(
                Placeholder.NameOf(settings.Shell) == "bash"
                && Environment.GetEnvironmentVariable("BASH_ENV") is { Length: > 0 }
            );
    }

    /// <summary>The most slots that the limit of open files allows.</summary>
    public static int MaxCount
    {
        get
        {
            const int PerSlot = 12;
            const int Reserve = 32;
            long limit = Libc.MaxOpenFiles();
            int open =
                limit < 1 << 16 && Directory.Exists("/proc/self/fd")
                    ? Directory.GetFileSystemEntries("/proc/self/fd").Length
                    : 0;
            return (int)Math.Max(1, (limit - open - Reserve) / PerSlot);
        }
    }

    public int Number { get; }

    /// <summary>Runs a command until it succeeds, or has failed often enough. Blocks.</summary>
    /// <param name="command">The command.</param>
    /// <param name="directory">Its working directory. Null for that of this process.</param>
    /// <param name="output">Takes its output.</param>
    /// <param name="cancellationToken">Terminates the command with its children.</param>
    /// <exception cref="OperationCanceledException">It was cancelled.</exception>
    /// <exception cref="IOException">Its output cannot be kept, or the machine can start no more processes.</exception>
    /// <exception cref="PaxtorConfigurationException">The shell cannot be started.</exception>
    public CommandEnd Run(
        ShellCommand command,
        string? directory,
        ICommandOutput output,
        CancellationToken cancellationToken
    )
    {
        string text = ShellCommand.InSlot(UsesSh(command) ? command.TextForSh! : command.Text, Number);
        variables["PARALLEL_SEQ"] = command.Number.ToString(CultureInfo.InvariantCulture);
        TimeProvider time = TimeProvider.System;
        for (int tries = 1; ; tries++)
        {
            cancellationToken.ThrowIfCancellationRequested();
            output.Begin(Number);
            if (settings.IsVerbose)
                output.Write(isError: false, ByteText.ToBytes(text + "\n"));
            DateTimeOffset started = time.GetUtcNow();
            long began = time.GetTimestamp();
            (int code, bool timedOut) = RunOnce(command, text, directory, output, cancellationToken);
            CommandEnd end = new(code, timedOut, started, time.GetElapsedTime(began), Number)
            {
                Sent = (command.Data?.Length ?? 0) + (command.Part?.Length ?? 0),
                // A program with its arguments is the same in every shell.
                LackedShell =
                    UsesSh(command)
                    && (ShellWords.Split(text) is not [var name, ..] || ShellWords.IsBuiltIn(name) || IsFunction(name)),
            };
            if (end.IsGood || tries >= settings.Tries)
                return end;
        }
    }

    private static IEnumerable<ReadOnlyMemory<byte>> InputOf(ShellCommand command)
    {
        yield return command.Data;
        if (command.Part is not { } part)
            yield break;
        using FileStream file = Descriptor.OpenRead(part.Path);
        file.Position = part.Start;
        byte[] piece = new byte[1 << 16];
        for (long left = part.Length; left > 0; left -= piece.Length)
        {
            int count = (int)Math.Min(left, piece.Length);
            if (file.ReadAtLeast(piece.AsSpan(0, count), count, throwOnEndOfStream: false) < count)
                throw new IOException($"{part.Path} became shorter while it was read");
            yield return piece.AsMemory(0, count);
        }
    }

    private (int Code, bool TimedOut) RunOnce(
        ShellCommand command,
        string text,
        string? directory,
        ICommandOutput output,
        CancellationToken cancellationToken
    )
    {
        List<string>? words = readsWords ? ShellWords.Split(text) : null;
        if (words is not [var program, ..] || IsFunction(program))
            words = null;
        int id = 0;
        try
        {
            using CommandPipes pipes = new();
            id = Start(text, words, Shell, directory, pipes.Open(command.Data is not null, !settings.SharesTerminal));
            guard?.Note(Number, id);
            GroupStopper stopper = new(id, settings.Timeout, cancellationToken);
            int code;
            using (stopper)
                code = pipes.Serve(id, InputOf(command), output, buffer);
            if (stopper.WasStopped && !stopper.TimedOut)
                cancellationToken.ThrowIfCancellationRequested();
            return (code, stopper.TimedOut);
        }
        catch (Win32Exception e)
        {
            throw new IOException(
                $"a command cannot be run: {e.Message.TrimEnd('.')}. If a limit is reached, lower --jobs",
                e
            );
        }
        finally
        {
            if (id != 0)
                guard?.Note(Number, 0);
        }

        // Another host may have it in another directory.
        ShellStart Shell() =>
            UsesSh(command)
                ? new ShellStart([CommandPlatform.Shell])
                : own ??= ShellStart.Find(
                    guard is not null || File.Exists(settings.Shell)
                        ? settings.Shell
                        : Placeholder.NameOf(settings.Shell),
                    new ShellProbe(variables, directory, settings.Timeout),
                    cancellationToken
                );
    }

    private bool UsesSh(ShellCommand command) => lacksShell && command.TextForSh is not null;

    private bool IsFunction(string name) =>
        CallerShell.VariableOf(name) is var variable
        && (variables.ContainsKey(variable) || Environment.GetEnvironmentVariable(variable) is not null);

    private int Start(
        string text,
        List<string>? words,
        Func<ShellStart> findShell,
        string? directory,
        (int From, int To)[] descriptors
    )
    {
        if (words is not null && !ShellWords.IsBuiltIn(words[0]))
        {
            try
            {
                return Run(words.ConvertAll(ByteText.ToOs), descriptors);
            }
            catch (Win32Exception)
            {
                // The shell knows the word, or says what is wrong with it.
            }
        }

        ShellStart shell = findShell();
        text = shell.ScriptOf(text);
        try
        {
            if (text.Length <= MaxArgumentBytes)
                return Run(
                    [.. shell.Words, "-c", ByteText.ToOs(text is ['-' or '+', ..] ? " " + text : text)],
                    descriptors
                );
            using Descriptor script = Descriptor.InMemory("a long command");
            script.Write(ByteText.ToBytes(text + "\n"));
            return Run([.. shell.Words, "/dev/fd/9"], [.. descriptors, (script.Number, 9)]);
        }
        catch (Win32Exception e) when (e.NativeErrorCode is UserProgram.NoSuchFile or UserProgram.Denied)
        {
            throw new PaxtorConfigurationException(
                $"The shell '{settings.Shell}' cannot be started: {e.Message}. "
                    + "Choose another with --shell, such as sh.",
                e
            );
        }

        int Run(List<string> arguments, (int, int)[] streams) =>
            new UserProgram(arguments)
            {
                Variables = variables,
                Descriptors = streams,
                Directory = directory,
                LeadsSession = true,
                RunsScripts = false,
            }.Start();
    }
}

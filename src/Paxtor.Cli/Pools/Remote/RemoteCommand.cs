using System.ComponentModel;
using System.IO.Pipes;
using System.Text;
using Paxtor.Cli.Printing;
using Paxtor.Cli.Running;
using Paxtor.Foundation.Unix;

namespace Paxtor.Cli.Pools;

/// <summary>Whether paxtor has put <c>SHELL -c</c> before the words of a command.</summary>
internal enum ShellUse
{
    None,

    /// <summary>On a host without that shell, sh runs the command.</summary>
    Preferred,
    Required,
}

/// <summary>Runs one command on the least loaded host, and shows at once what it prints.</summary>
internal static class RemoteCommand
{
    /// <summary>Starts a pool, runs the command, and stops the pool.</summary>
    /// <param name="options">The pool.</param>
    /// <param name="program">The program and its arguments.</param>
    /// <param name="shell">Whether the program is a shell for the user's line.</param>
    /// <param name="variables">More variables for it.</param>
    /// <param name="input">The standard input of the command. Null for none.</param>
    /// <param name="cancellationToken">Ends the command.</param>
    /// <returns>The exit code of the command.</returns>
    /// <exception cref="PaxtorConfigurationException">No host can be used.</exception>
    public static async Task<int> RunAsync(
        PoolOptions options,
        string[] program,
        ShellUse shell,
        IReadOnlyDictionary<string, string> variables,
        byte[]? input,
        CancellationToken cancellationToken
    )
    {
        WorkerPool pool = await CommandPool.StartAsync(options, cancellationToken).ConfigureAwait(false);
        await using (pool.ConfigureAwait(false))
        {
            using CancellationTokenSource unread = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
            using ByteWriter output = new(StandardOutput.Bytes, unread);
            using ByteWriter errors = new(Console.OpenStandardError(), unread);
            string directory = Environment.CurrentDirectory;
            // As bytes, because a job's strings must be valid Unicode.
            byte[][] words = [.. program.Select(OsText.Encode)];
            byte[][] settings = [.. variables.Select(static v => OsText.Encode($"{v.Key}={v.Value}"))];
            try
            {
                return await pool.RunAsync(
                        () => RunProgramAsync(words, shell, settings, input, directory, CancellationToken.None),
                        new JobOptions { Output = output, Error = errors },
                        unread.Token
                    )
                    .ConfigureAwait(false);
            }
            catch (OperationCanceledException) when (StandardOutput.Bytes.HasFailed)
            {
                // The program reports the lost output as it exits.
                return ExitCodes.Ok;
            }
            catch (JobLostException e)
            {
                Output.Warn(e.Message);
                return ExitCodes.Fatal;
            }
        }
    }

    /// <summary>Runs a program on a worker. This is a job.</summary>
    public static async Task<int> RunProgramAsync(
        byte[][] program,
        ShellUse shell,
        byte[][] variables,
        byte[]? input,
        string directory,
        CancellationToken cancellationToken
    )
    {
        if (!OperatingSystem.IsLinux())
            return ChildCommand.CannotRun(OsText.Decode(program[0]), 0, "commands require a Linux host");
        string[] words = [.. program.Select(static word => OsText.Decode(word))];
        Dictionary<string, string> more = variables
            .Select(static variable => OsText.Decode(variable).Split('=', 2))
            .ToDictionary(static pair => pair[0], static pair => pair[1], StringComparer.Ordinal);
        string? here = DirectoryHere(directory) is { Length: > 0 } found ? found : null;
        if (shell == ShellUse.Preferred && CallerShell.IsMissing(words[0]))
        {
            Output.Warn(CallerShell.Lacking(Environment.MachineName, words[0]));
            words[0] = "sh";
        }

        if (shell != ShellUse.None)
            words = ShellStart.Apply(words, new ShellProbe(more, here), cancellationToken);
        using AnonymousPipeServerStream inputPipe = new(PipeDirection.Out);
        using AnonymousPipeServerStream output = new(PipeDirection.In);
        using AnonymousPipeServerStream errors = new(PipeDirection.In);
        AnonymousPipeServerStream[] pipes = [inputPipe, output, errors];
        int id;
        try
        {
            id = new UserProgram(words)
            {
                Variables = more,
                Descriptors =
                [
                    .. pipes.Select(static (pipe, i) => ((int)pipe.ClientSafePipeHandle.DangerousGetHandle(), i)),
                ],
                Directory = here,
                LeadsSession = true,
            }.Start();
        }
        catch (Win32Exception e)
        {
            byte[] message = OsText.Encode(ChildCommand.CannotRunMessage(words[0], e.Message));
            await Console.Error.WriteLineAsync(Encoding.Latin1.GetString(message)).ConfigureAwait(false);
            return ChildCommand.CannotRunCode(e.NativeErrorCode);
        }
        finally
        {
            foreach (AnonymousPipeServerStream pipe in pipes)
                pipe.DisposeLocalCopyOfClientHandle();
        }

        Task<int> exited = UserProgram.WaitAsync(id);
        using (cancellationToken.UnsafeRegister(_ => PosixSignals.Send(-id, Libc.SIGTERM), null))
        {
            await Task.WhenAll(
                    ShowAsync(output, Console.Out),
                    ShowAsync(errors, Console.Error),
                    WriteAsync(inputPipe, input ?? []),
                    exited
                )
                .ConfigureAwait(false);
        }

        cancellationToken.ThrowIfCancellationRequested();
        return await exited.ConfigureAwait(false);
    }

    /// <summary>
    /// Returns the master's working directory if this machine has it too, as with a shared file system. Otherwise the
    /// user's home directory.
    /// </summary>
    public static string DirectoryHere(string directory) =>
        Directory.Exists(directory) ? directory : Environment.GetFolderPath(Environment.SpecialFolder.UserProfile);

    private static async Task ShowAsync(Stream from, TextWriter to)
    {
        byte[] buffer = new byte[16 * 1024];
        while (await from.ReadAsync(buffer).ConfigureAwait(false) is > 0 and var length)
            await to.WriteAsync(Encoding.Latin1.GetString(buffer, 0, length)).ConfigureAwait(false);
    }

    private static async Task WriteAsync(Stream to, byte[] input)
    {
        try
        {
            await to.WriteAsync(input).ConfigureAwait(false);
            await to.DisposeAsync().ConfigureAwait(false);
        }
        catch (IOException)
        {
            // The command has ended, or has closed its input. It did not want the rest.
        }
    }

    /// <summary>
    /// Writes each character as one byte. So a job can print any bytes to its output, which is made for text.
    /// </summary>
    private sealed class ByteWriter(Stream stream, CancellationTokenSource unread) : TextWriter
    {
        public override Encoding Encoding => Encoding.Latin1;

        public override void Write(char value) => Write([value]);

        public override void Write(ReadOnlySpan<char> buffer)
        {
            byte[] bytes = new byte[buffer.Length];
            Encoding.Latin1.GetBytes(buffer, bytes);
            stream.Write(bytes);
            if (StandardOutput.Bytes.HasFailed)
                unread.Cancel();
        }
    }
}

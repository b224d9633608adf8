using System.Diagnostics;
using System.Text;
using Paxtor.Cli.Running;
using Paxtor.Foundation.Unix;

namespace Paxtor.Cli.Pools;

/// <summary>Runs one command on the least loaded host, and shows at once what it prints.</summary>
internal static class RemoteCommand
{
    /// <summary>Starts a pool, runs the command, and stops the pool.</summary>
    /// <param name="options">The pool.</param>
    /// <param name="program">The program and its arguments.</param>
    /// <param name="input">The standard input of the command. Null for none.</param>
    /// <param name="cancellationToken">Ends the command.</param>
    /// <returns>The exit code of the command.</returns>
    /// <exception cref="PaxtorConfigurationException">No host can be used.</exception>
    public static async Task<int> RunAsync(
        PoolOptions options,
        string[] program,
        byte[]? input,
        CancellationToken cancellationToken
    )
    {
        WorkerPool pool = await CommandPool.StartAsync(options, cancellationToken).ConfigureAwait(false);
        await using (pool.ConfigureAwait(false))
        {
            using ByteWriter output = new(Console.OpenStandardOutput());
            using ByteWriter errors = new(Console.OpenStandardError());
            string directory = Environment.CurrentDirectory;
            try
            {
                return await pool.RunAsync(
                        () => RunProgramAsync(program, input, directory, CancellationToken.None),
                        new JobOptions { Output = output, Error = errors },
                        cancellationToken
                    )
                    .ConfigureAwait(false);
            }
            catch (JobLostException e)
            {
                await Console.Error.WriteLineAsync($"paxtor: {e.Message}").ConfigureAwait(false);
                return ExitCodes.Fatal;
            }
        }
    }

    /// <summary>Runs a program on a worker. This is a job.</summary>
    public static async Task<int> RunProgramAsync(
        string[] program,
        byte[]? input,
        string directory,
        CancellationToken cancellationToken
    )
    {
        ProcessStartInfo info = new("setsid", program)
        {
            UseShellExecute = false,
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
            RedirectStandardError = true,
            WorkingDirectory = DirectoryHere(directory),
        };
        using Process process = Process.Start(info)!;
        using (cancellationToken.UnsafeRegister(_ => PosixSignals.Send(-process.Id, Libc.SIGTERM), null))
        {
            await Task.WhenAll(
                    ShowAsync(process.StandardOutput.BaseStream, Console.Out),
                    ShowAsync(process.StandardError.BaseStream, Console.Error),
                    WriteAsync(process.StandardInput.BaseStream, input ?? [])
                )
                .ConfigureAwait(false);
            await process.WaitForExitAsync(CancellationToken.None).ConfigureAwait(false);
        }

        cancellationToken.ThrowIfCancellationRequested();
        return process.ExitCode;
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
    private sealed class ByteWriter(Stream stream) : TextWriter
    {
        public override Encoding Encoding => Encoding.Latin1;

        public override void Write(char value) => Write([value]);

        public override void Write(ReadOnlySpan<char> buffer)
        {
            byte[] bytes = new byte[buffer.Length];
            Encoding.Latin1.GetBytes(buffer, bytes);
            stream.Write(bytes);
        }
    }
}

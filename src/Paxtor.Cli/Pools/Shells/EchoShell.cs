using Paxtor.Cli.Running;
using Paxtor.Sessions;

namespace Paxtor.Cli.Pools;

/// <summary>
/// A shell that stays, and runs only its built-in <c>echo</c>, whose escapes differ from shell to shell. That cannot
/// block, fail or change the shell, and needs no process of its own. Not thread-safe.
/// </summary>
internal sealed class EchoShell : IDisposable
{
    /// <summary>The maximum length of a command. It and its output fit into a pipe.</summary>
    public const int MaxBytes = 2048;

    private readonly string mark = Path.GetRandomFileName() + "\n";
    private readonly byte[] buffer = new byte[2 * MaxBytes];
    private readonly Descriptor input;
    private readonly Descriptor output;
    private readonly int id;

    /// <exception cref="System.ComponentModel.Win32Exception">The shell cannot be started.</exception>
    public EchoShell(string shell, IReadOnlyDictionary<string, string> variables)
    {
        (Descriptor read, input) = Descriptor.Pipe();
        (output, Descriptor write) = Descriptor.Pipe();
        using (read)
        using (write)
        {
            try
            {
                id = new UserProgram([shell])
                {
                    Variables = variables,
                    Descriptors = [(read.Number, 0), (write.Number, 1), (ProgramStart.Null, 2)],
                    LeadsSession = true,
                }.Start();
            }
            catch
            {
                input.Dispose();
                output.Dispose();
                throw;
            }
        }
    }

    /// <summary>Runs a command, and returns what it printed.</summary>
    /// <exception cref="IOException">The shell was killed.</exception>
    public ReadOnlySpan<byte> Run(string command)
    {
        input.Write(ByteText.ToBytes($"{command};echo {mark}"));
        byte[] end = ByteText.ToBytes(mark);
        int length = 0;
        while (!buffer.AsSpan(0, length).EndsWith(end))
            length += output.Read(buffer.AsSpan(length)) is > 0 and var count
                ? count
                : throw new IOException("a shell was killed");
        return buffer.AsSpan(0, length - end.Length);
    }

    public void Dispose()
    {
        input.Dispose();
        output.Dispose();
        _ = UserProgram.Wait(id);
    }
}

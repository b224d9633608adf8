using System.ComponentModel;
using Microsoft.Win32.SafeHandles;
using Paxtor.Cli.Files;
using Paxtor.Cli.Running;
using Paxtor.Foundation.Unix;

namespace Paxtor.Cli.Pools;

/// <summary>Runs a shell as a command would be run, to learn how it behaves. Linux only.</summary>
/// <param name="Variables">More variables for it.</param>
/// <param name="Directory">Its working directory. Null for that of this process.</param>
/// <param name="Timeout">Its maximum time. Null for no limit.</param>
internal sealed record ShellProbe(
    IReadOnlyDictionary<string, string> Variables,
    string? Directory = null,
    TimeSpan? Timeout = null
)
{
    /// <summary>Prints a line if its input was read, or its directory has changed. Valid in all shells.</summary>
    public const string Check = """/bin/sh -c 'IFS= read -r d && [ . -ef "$d" ] || echo'""";

    /// <summary>Returns a variable as the shell gets it. Empty if it has none.</summary>
    public string this[string name] =>
        Variables.GetValueOrDefault(name) ?? Environment.GetEnvironmentVariable(name) ?? "";

    /// <summary>Returns a program's exit code, and the first MiB of what it printed. Blocks.</summary>
    /// <exception cref="OperationCanceledException">It was cancelled.</exception>
    public (int Code, string Printed) Run(string[] words, CancellationToken cancellationToken)
    {
        using Descriptor printed = Descriptor.InMemory("the output of a shell");
        (Descriptor read, Descriptor write) = Descriptor.Pipe();
        using Descriptor input = read;
        using (write)
            write.Write(OsText.Encode($"{Directory ?? $"/proc/{Environment.ProcessId}/cwd"}\n"));
        int id;
        try
        {
            id = new UserProgram(words)
            {
                Variables = Variables,
                Descriptors = [(input.Number, 0), (printed.Number, 1), (printed.Number, 2)],
                Directory = Directory,
                LeadsSession = true,
            }.Start();
        }
        catch (Win32Exception e)
        {
            // The command itself fails in the same way, and says why.
            return (ChildCommand.CannotRunCode(e.NativeErrorCode), "");
        }

        int code;
        using (new GroupStopper(id, Timeout, cancellationToken))
            code = UserProgram.Wait(id);
        cancellationToken.ThrowIfCancellationRequested();
        byte[] text = new byte[Math.Min(printed.Length, 1 << 20)];
        using SafeFileHandle file = new(printed.Number, ownsHandle: false);
        return (code, ByteText.Of(text.AsSpan(0, RandomAccess.Read(file, text, 0))));
    }
}

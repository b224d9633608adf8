using System.Runtime.Versioning;
using Microsoft.Win32.SafeHandles;
using Paxtor.Cli.Files;
using Paxtor.Cli.Running;
using Paxtor.Foundation.Unix;

namespace Paxtor.Cli.Pools;

/// <summary>
/// Kills all commands if this process is killed. A shell waits until this process has exited, and then reads their
/// process groups from a file in memory, which has a line for each slot. Thread-safe.
/// </summary>
[UnsupportedOSPlatform("windows")]
internal sealed class ProcessGroupGuard : IDisposable
{
    private const int LineBytes = 12;
    private const string Script = """read -r g; while read -r g; do [ -z "$g" ] || kill -s KILL -- "-$g"; done <&3""";

    private readonly SafeFileHandle groups;
    private readonly Descriptor lifeline;
    private readonly int shell;

    public ProcessGroupGuard()
    {
        int file = Descriptor.InMemory("the list of commands").Number;
        groups = new SafeFileHandle(file, ownsHandle: true);
        (Descriptor read, lifeline) = Descriptor.Pipe();
        using (read)
        {
            shell = new UserProgram(["/bin/sh", "-c", Script])
            {
                Descriptors = [(read.Number, 0), (ProgramStart.Null, 1), (ProgramStart.Null, 2), (file, 3)],
                LeadsSession = true,
            }.Start();
        }
    }

    /// <summary>
    /// Notes the group that a slot runs; 0 for none. Slots must be noted first in the order of their numbers.
    /// </summary>
    public void Note(int slot, int group)
    {
        Span<byte> line = stackalloc byte[LineBytes];
        line.Fill((byte)' ');
        line[^1] = (byte)'\n';
        _ = group == 0 || System.Buffers.Text.Utf8Formatter.TryFormat(group, line, out _);
        RandomAccess.Write(groups, line, (slot - 1L) * LineBytes);
    }

    public void Dispose()
    {
        lifeline.Dispose();
        _ = UserProgram.Wait(shell);
        groups.Dispose();
    }
}

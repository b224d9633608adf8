using System.ComponentModel;
using System.Diagnostics;
using System.Globalization;
using System.Runtime.InteropServices;
using System.Security.Cryptography;
using System.Text;
using Paxtor.Foundation.Unix;

namespace Paxtor.Node;

/// <summary>
/// Identifies the OS process of a node. Another process of its machine can tell by it whether the node is paused or has
/// exited. A wrong "exited" would give its locks a second owner.
/// </summary>
/// <param name="Machine">Equal for processes that see the same process ids and start times.</param>
/// <param name="Id">The id of the process.</param>
/// <param name="Started">The time of its start, in a unit of the system. Null if it is unknown.</param>
internal sealed record ProcessMark(string Machine, int Id, long? Started)
{
    private const long Exited = -1;

    private static readonly string OwnMachine = ReadMachine();

    /// <summary>The node's <see cref="PaxtorOptions.SessionCrashDelay"/>.</summary>
    public TimeSpan CrashDelay { get; init; }

    /// <summary>Identifies the data directory that the node keeps locked. 0 if it has none.</summary>
    public ulong Directory { get; init; }

    /// <summary>Returns the mark of a running process of this machine.</summary>
    public static ProcessMark Of(int id) => new(OwnMachine, id, StartOf(id));

    /// <summary>Reads what <see cref="ToString"/> has written, or returns null. Later versions may add words.</summary>
    public static ProcessMark? Parse(string text) =>
        text.Split(' ', 6) is [var machine, var idText, var startText, var delayText, var directoryText, ..]
        && int.TryParse(idText, NumberStyles.None, CultureInfo.InvariantCulture, out int id)
        && int.TryParse(delayText, NumberStyles.None, CultureInfo.InvariantCulture, out int delay)
        && ulong.TryParse(directoryText, NumberStyles.None, CultureInfo.InvariantCulture, out ulong directory)
            ? new ProcessMark(
                machine,
                id,
                long.TryParse(startText, NumberStyles.None, CultureInfo.InvariantCulture, out long at) ? at : null
            )
            {
                CrashDelay = TimeSpan.FromMilliseconds(delay),
                Directory = directory,
            }
            : null;

    /// <summary>Returns whether the process still exists, or null if this one cannot tell.</summary>
    public bool? Exists() =>
        Machine == OwnMachine && Started is { } started && StartOf(Id) is { } present ? present == started : null;

    public override string ToString() =>
        string.Create(
            CultureInfo.InvariantCulture,
            $"{Machine} {Id} {Started} {Math.Ceiling(CrashDelay.TotalMilliseconds)} {Directory}"
        );

    /// <summary>Returns when a process has started, <see cref="Exited"/>, or null if that is unknown.</summary>
    private static long? StartOf(int id)
    {
        if (OperatingSystem.IsLinux())
        {
            // There, .NET computes the start from the date, so two processes would not agree on it.
            return ProcessStat.Read(id) switch
            {
                { HasExited: true } => Exited,
                { } stat => stat.Started,
                // A process that is missing in /proc may only be hidden (hidepid).
                null => Libc.Kill(id, 0) < 0 && Marshal.GetLastPInvokeError() == Libc.NoSuchProcess ? Exited : null,
            };
        }

        try
        {
            using Process process = Process.GetProcessById(id);
            return process.StartTime.ToUniversalTime().Ticks;
        }
        catch (ArgumentException)
        {
            return Exited;
        }
        catch (Exception e) when (e is InvalidOperationException or Win32Exception or NotSupportedException)
        {
            return null; // it is just exiting, or belongs to another user
        }
    }

    private static string ReadMachine()
    {
        string facts = $"{Environment.MachineName} {Environment.UserName}";
        // Without the facts of the kernel, no other process may take this one for its neighbour.
        if (OperatingSystem.IsLinux())
            facts += $" {ReadKernel() ?? RandomNumberGenerator.GetHexString(32)}";
        return Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(facts)), 0, 8);
    }

    /// <summary>
    /// Only the boot id tells machines apart. Clones of a VM, and containers of one Compose file on two hosts, can
    /// agree in host name, <c>/etc/machine-id</c> and the numbers of namespaces. A time namespace shifts start times.
    /// </summary>
    private static string? ReadKernel()
    {
        try
        {
            return
                ProcessStat.IsOfThisNamespace
                && Guid.TryParse(File.ReadAllText("/proc/sys/kernel/random/boot_id"), out Guid boot)
                && new FileInfo("/proc/self/ns/pid").LinkTarget is { } ids
                ? $"{boot} {ids} {new FileInfo("/proc/self/ns/time").LinkTarget}"
                : null;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return null;
        }
    }
}

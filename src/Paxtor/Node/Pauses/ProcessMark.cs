using System.ComponentModel;
using System.Diagnostics;
using System.Globalization;
using System.Security.Cryptography;
using System.Text;
using Paxtor.Foundation.Unix;

namespace Paxtor.Node;

/// <summary>
/// A text that identifies an OS process: its machine, its id and the time of its start. Another process of that machine
/// can tell by it whether the process is paused or has ended.
/// </summary>
internal static class ProcessMark
{
    /// <summary>Equal for processes that see the same process ids.</summary>
    private static readonly string Machine = ReadMachine();

    /// <summary>The mark of this process.</summary>
    public static string Own { get; } = Of(Environment.ProcessId);

    /// <summary>Returns the mark of a running process of this machine.</summary>
    public static string Of(int id) => string.Create(CultureInfo.InvariantCulture, $"{Machine} {id} {StartOf(id)}");

    /// <summary>Returns whether a process still exists, or null if this one cannot tell.</summary>
    public static bool? Exists(string mark)
    {
        if (
            mark.Split(' ') is not [var machine, var idText, var startText]
            || machine != Machine
            || !int.TryParse(idText, NumberStyles.None, CultureInfo.InvariantCulture, out int id)
            || !long.TryParse(startText, NumberStyles.None, CultureInfo.InvariantCulture, out long started)
        )
            return null;
        return StartOf(id) is { } present ? present == started : null;
    }

    /// <summary>Returns when a process has started, -1 if there is none, or null if that is unknown.</summary>
    private static long? StartOf(int id)
    {
        if (OperatingSystem.IsLinux())
        {
            // There, .NET computes the start from the date, so two processes would not agree on it.
            return ProcessStat.Read(id) switch
            {
                { HasExited: true } => -1,
                { } stat => stat.Started,
                null => Directory.Exists($"/proc/{id}") || !ProcessStat.IsOfThisNamespace ? null : -1,
            };
        }

        try
        {
            using Process process = Process.GetProcessById(id);
            return process.StartTime.ToUniversalTime().Ticks;
        }
        catch (ArgumentException)
        {
            return -1;
        }
        catch (Exception e) when (e is InvalidOperationException or Win32Exception or NotSupportedException)
        {
            return null; // it is just exiting, or belongs to another user
        }
    }

    private static string ReadMachine()
    {
        string facts = $"{Environment.MachineName} {Environment.UserName}";
        if (OperatingSystem.IsLinux())
        {
            try
            {
                const string Id = "/etc/machine-id";
                facts += ProcessStat.IsOfThisNamespace
                    ? $" {new FileInfo("/proc/self/ns/pid").LinkTarget} {(File.Exists(Id) ? File.ReadAllText(Id) : "")}"
                    : $" {RandomNumberGenerator.GetHexString(32)}";
            }
            catch (Exception e) when (e is IOException or UnauthorizedAccessException)
            {
                facts += $" {RandomNumberGenerator.GetHexString(32)}"; // no other process may take this one for its neighbour
            }
        }

        return Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(facts)), 0, 8);
    }
}

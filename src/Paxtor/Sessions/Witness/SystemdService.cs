using System.ComponentModel;
using System.Globalization;
using System.Net.Sockets;
using System.Text;
using Microsoft.Extensions.Logging;

namespace Paxtor.Sessions;

/// <summary>
/// Warns if this is the main process of a service with <c>KillMode=mixed</c>. systemd then sends SIGKILL to the witness
/// as soon as this process has exited, even before <c>ExecStopPost</c>, and a witness has no right to leave the
/// service's control group. Thread-safe.
/// </summary>
internal static class SystemdService
{
    private const int MaxAnswerBytes = 256;
    private const string Query = """exec systemctl "$1" show --property=KillMode --property=MainPID -- "$2" >&0""";

    private static bool isChecked;

    /// <summary>Asks systemd, once for this process. Does not fail.</summary>
    public static async Task WarnOnceAsync(ILogger log, TimeSpan timeToLive)
    {
        if (Environment.GetEnvironmentVariable("INVOCATION_ID") is null || Interlocked.Exchange(ref isChecked, true))
            return;
        try
        {
            string[] groups = await File.ReadAllLinesAsync("/proc/self/cgroup").ConfigureAwait(false);
            if (Array.Find(groups, static g => g.EndsWith(".service", StringComparison.Ordinal)) is not { } group)
                return;
            string unit = group[(group.LastIndexOf('/') + 1)..];
            string[] properties = (await AskAsync(unit).ConfigureAwait(false)).Split('\n');
            string self = string.Create(CultureInfo.InvariantCulture, $"MainPID={Environment.ProcessId}");
            if (properties.Contains("KillMode=mixed") && properties.Contains(self))
                SessionLogMessages.WitnessWillBeKilled(log, unit, timeToLive);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or Win32Exception or SocketException)
        {
            SessionLogMessages.NoKillMode(log, e.Message);
        }
    }

    /// <summary>Returns nothing if there is no systemctl, or if the service's sandbox keeps it from systemd.</summary>
    private static async Task<string> AskAsync(string unit)
    {
        string manager = Environment.GetEnvironmentVariable("MANAGERPID") is null ? "--system" : "--user";
        string runtime = $"XDG_RUNTIME_DIR={Environment.GetEnvironmentVariable("XDG_RUNTIME_DIR")}";
        ChildProcess child = ChildProcess.Start(["env", runtime, "sh", "-c", Query, "sh", manager, unit], []);
        try
        {
            using NetworkStream output = new(child.Input, ownsSocket: true);
            byte[] answer = new byte[MaxAnswerBytes];
            int length = await output
                .ReadAtLeastAsync(answer, answer.Length, throwOnEndOfStream: false)
                .ConfigureAwait(false);
            return Encoding.ASCII.GetString(answer, 0, length);
        }
        finally
        {
            child.Kill();
        }
    }
}

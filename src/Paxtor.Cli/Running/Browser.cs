using System.ComponentModel;
using System.Diagnostics;
using Paxtor.Foundation.Unix;

namespace Paxtor.Cli.Running;

/// <summary>Opens pages in the user's browser.</summary>
internal static class Browser
{
    /// <summary>Opens a page. Does nothing if this machine has no browser or no screen.</summary>
    public static void Open(string url)
    {
        try
        {
            if (OperatingSystem.IsWindows())
                OpenOnWindows(url);
            else if (OperatingSystem.IsMacOS())
                Start(new ProcessStartInfo("/usr/bin/open", [url]));
            else if (HasScreen && OperatingSystem.IsLinux())
                OpenOnLinux(url);
            else if (HasScreen)
                Start(new ProcessStartInfo("/bin/sh", ["-c", "xdg-open \"$0\" >/dev/null 2>&1 </dev/null &", url]));
        }
        catch (Win32Exception)
        {
            // There is no browser. The user has the address.
        }
    }

    /// <summary>
    /// The browser gets a session that the terminal's Ctrl+C does not reach, and does not write to the terminal.
    /// </summary>
    private static void OpenOnLinux(string url)
    {
        UserProgram opener = new(["xdg-open", url])
        {
            Descriptors = [(ProgramStart.Null, 0), (ProgramStart.Null, 1), (ProgramStart.Null, 2)],
            LeadsSession = true,
        };
        _ = UserProgram.WaitAsync(opener.Start());
    }

    /// <summary>The Windows shell passes on this process's own environment.</summary>
    private static void OpenOnWindows(string url)
    {
        (string Name, string? Value)[] secrets =
        [
            .. Environment
                .GetEnvironmentVariables()
                .Keys.Cast<string>()
                .Where(static name => SecretVariables.Contains(name, Environment.GetEnvironmentVariable(name)))
                .Select(static name => (name, Environment.GetEnvironmentVariable(name))),
        ];
        try
        {
            foreach ((string name, _) in secrets)
                Environment.SetEnvironmentVariable(name, null);
            Process.Start(new ProcessStartInfo(url) { UseShellExecute = true })?.Dispose();
        }
        finally
        {
            foreach ((string name, string? value) in secrets)
                Environment.SetEnvironmentVariable(name, value);
        }
    }

    private static void Start(ProcessStartInfo start)
    {
        Credentials.RemoveFrom(start);
        Process.Start(start)?.Dispose();
    }

    /// <summary>Without a screen, xdg-open may start a browser for text in the terminal.</summary>
    private static bool HasScreen =>
        Environment.GetEnvironmentVariable("DISPLAY") is { Length: > 0 }
        || Environment.GetEnvironmentVariable("WAYLAND_DISPLAY") is { Length: > 0 };
}

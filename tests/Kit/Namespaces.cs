using System.Diagnostics;

namespace Paxtor.Tests;

/// <summary>Linux namespaces, which even root may not create in an ordinary container.</summary>
public static class Namespaces
{
    public static bool AreAllowed { get; } = OperatingSystem.IsLinux() && Environment.IsPrivilegedProcess && Probe();

    /// <summary>Skips the test unless they are allowed.</summary>
    public static void Require()
    {
        Linux.Require("namespaces");
        Assert.SkipUnless(AreAllowed, "Namespaces need root with CAP_SYS_ADMIN.");
    }

    private static bool Probe()
    {
        ProcessStartInfo start = new("unshare", ["--mount", "true"]) { RedirectStandardError = true };
        using Process unshare = Process.Start(start)!;
        unshare.WaitForExit();
        return unshare.ExitCode == 0;
    }
}

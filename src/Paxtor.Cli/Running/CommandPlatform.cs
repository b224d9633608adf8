namespace Paxtor.Cli.Running;

/// <summary>Says what this machine lacks to run a user's commands, before anything is started or locked.</summary>
internal static class CommandPlatform
{
    /// <summary>The shell that every Unix has, except for minimal container images.</summary>
    public const string Shell = "/bin/sh";

    /// <summary>Why <see cref="UserProgram"/> cannot be used on other systems.</summary>
    public const string NeedsLinux = "Commands require Linux. On Windows, run this in the Windows Subsystem for Linux.";

    /// <summary>Returns the message for a feature that finds no shell, with the remedy for this system.</summary>
    public static string NoShell(string feature, string shell) =>
        $"{feature} needs the shell {shell}, which this machine lacks. "
        + (
            OperatingSystem.IsWindows()
                ? "Name a program and its arguments instead, such as: cmd /c LINE"
                : "Install a shell, or use an image with one instead of a chiseled or distroless one."
        );

    /// <summary>Checks that the commands of a map can run here. A shell kills them if this process is killed.</summary>
    /// <exception cref="PaxtorConfigurationException">They cannot.</exception>
    public static void RequireLinuxWithShell()
    {
        if (!OperatingSystem.IsLinux())
            throw new PaxtorConfigurationException(NeedsLinux);
        if (!File.Exists(Shell))
            throw new PaxtorConfigurationException(NoShell("paxtor pool map", Shell));
    }
}

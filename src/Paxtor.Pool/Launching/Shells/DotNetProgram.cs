using Paxtor.Foundation.Unix;
using Paxtor.Pool.Platform;
using Paxtor.Pool.Programs;

namespace Paxtor.Pool.Launching;

/// <summary>Finds the <c>dotnet</c> that runs a worker.</summary>
internal static class DotNetProgram
{
    /// <summary>Where Unix installs it, if it is neither in PATH nor in DOTNET_ROOT.</summary>
    public static readonly string[] Directories = ["/usr/share/dotnet", "/usr/lib/dotnet", "/usr/local/share/dotnet"];

    public static string Remedy { get; } =
        $"install the .NET runtime {Environment.Version.ToString(2)}, or set its path with PoolOptions.DotNet";

    /// <summary>That of this process's own runtime. Null if this program contains its runtime.</summary>
    public static string? OfThisProcess =>
        RuntimeFiles.OfThisProcess.AreBesideTheApplication
            ? null
            : ProgramPath.Find("dotnet", [Path.Combine(typeof(object).Assembly.Location, "..", "..", "..", "..")]);

    /// <summary>Finds it on this machine, as <see cref="ShellScript.Start"/> does on any.</summary>
    /// <exception cref="PoolException">There is none.</exception>
    public static string Find(string? set, PoolOptions options)
    {
        if (set is not null)
            return ProgramPath.CanRun(set)
                ? Path.GetFullPath(set)
                : throw new PoolException($"there is no dotnet at {set}: {Remedy}");
        string[] folders =
        [
            .. Variable("PATH").Split(Path.PathSeparator),
            Variable("DOTNET_ROOT"),
            .. OperatingSystem.IsWindows()
                ? [Path.Combine(Environment.GetFolderPath(Environment.SpecialFolder.ProgramFiles), "dotnet")]
                : Directories,
            Path.Combine(UserHome.Directory(), ".dotnet"),
        ];
        return ProgramPath.Find("dotnet", folders) ?? throw new PoolException($"there is no dotnet: {Remedy}");

        string Variable(string name) =>
            options.Environment.GetValueOrDefault(name) ?? Environment.GetEnvironmentVariable(name) ?? "";
    }

    /// <summary>Whether a line is from the message with which <c>dotnet</c> asks for another runtime.</summary>
    public static bool LacksRuntime(string line) =>
        line.Contains("'Microsoft.NETCore.App', version '", StringComparison.Ordinal);
}

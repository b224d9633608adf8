using System.Diagnostics;
using System.Reflection;
using System.Runtime.InteropServices;
using Paxtor.Foundation.Unix;

namespace Paxtor.Cli.Running;

/// <summary>
/// Starts this program again with ASP.NET Core. The other commands run without it: it need not be installed, and they
/// start faster.
/// </summary>
internal static class AspNetCore
{
    private const string Framework = "Microsoft.AspNetCore.App";

    /// <summary>Whether this process has ASP.NET Core.</summary>
    public static bool IsPresent { get; } =
        Type.GetType("Microsoft.AspNetCore.Builder.WebApplication, Microsoft.AspNetCore") is not null;

    /// <summary>
    /// Runs this program with the same arguments and with ASP.NET Core. Returns only on Windows: elsewhere the new
    /// program takes the place of this one in the same process.
    /// </summary>
    /// <returns>The exit code.</returns>
    /// <exception cref="PaxtorConfigurationException">ASP.NET Core is not installed.</exception>
    public static async Task<int> RunAgainAsync()
    {
        // dotnet/shared/Microsoft.NETCore.App/11.0.0/
        string root = Path.GetFullPath(Path.Combine(RuntimeEnvironment.GetRuntimeDirectory(), "..", "..", ".."));
        string host = Path.Combine(root, OperatingSystem.IsWindows() ? "dotnet.exe" : "dotnet");
        if (!File.Exists(host) || !Directory.Exists(Path.Combine(root, "shared", Framework)))
            throw new PaxtorConfigurationException(
                $"The dashboard requires ASP.NET Core {Environment.Version.Major}, which is not installed in {root}. "
                    + $"Install the package aspnetcore-runtime-{Environment.Version.Major}.0, or see "
                    + "https://dotnet.microsoft.com/download."
            );
        string[] arguments =
        [
            "exec",
            "--runtimeconfig",
            Path.Combine(AppContext.BaseDirectory, "aspnetcore.runtimeconfig.json"),
            Assembly.GetExecutingAssembly().Location,
            .. Environment.GetCommandLineArgs().Skip(1),
        ];
        if (!OperatingSystem.IsWindows())
        {
            _ = Libc.Execute(host, [host, .. arguments, null]);
            throw new InvalidOperationException($"{host} cannot be run: error {Marshal.GetLastPInvokeError()}.");
        }

        using Process process = Process.Start(new ProcessStartInfo(host, arguments) { UseShellExecute = false })
            ?? throw new InvalidOperationException($"{host} cannot be run.");
        // The console sends Ctrl+C to both.
        await process.WaitForExitAsync(CancellationToken.None).ConfigureAwait(false);
        return process.ExitCode;
    }
}

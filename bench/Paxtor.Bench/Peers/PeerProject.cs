using System.ComponentModel;
using System.Diagnostics;

namespace Paxtor.Bench.Peers;

/// <summary>A program with other systems, which the solution does not build.</summary>
/// <param name="folder">Its folder, from the root of the checkout.</param>
/// <param name="name">The name of its project file, without the extension.</param>
/// <param name="peers">Its systems, for messages.</param>
internal sealed class PeerProject(string folder, string name, string peers)
{
    private string Lack => $"{peers} cannot be built:";

    /// <summary>Builds it. The first build downloads its packages.</summary>
    /// <exception cref="PeerMissingException">It cannot be built.</exception>
    public async Task BuildAsync()
    {
        string root = FindCheckout();
        Console.Error.WriteLine($"Building {folder}.");
        // A compiler that stayed behind would take memory and processor time from the measurements.
        ProcessStartInfo start = new(
            "dotnet",
            $"build {folder} -c Release -v q -nologo --disable-build-servers "
                + "-p:RestoreLockedMode=true -p:RunAnalyzers=false"
        )
        {
            WorkingDirectory = root,
            RedirectStandardOutput = true,
        };
        try
        {
            using Process build = Process.Start(start)!;
            string output = await build.StandardOutput.ReadToEndAsync();
            await build.WaitForExitAsync();
            if (build.ExitCode != 0)
            {
                await Console.Error.WriteAsync(output);
                throw new PeerMissingException($"{Lack} fix the errors of: dotnet build -c Release {folder}");
            }
        }
        catch (Win32Exception e)
        {
            throw new PeerMissingException($"{Lack} {e.Message}. Add the .NET SDK to PATH.");
        }
    }

    public string FindProgram() => Path.Combine(FindCheckout(), folder, "bin/Release/net11.0", name);

    private string FindCheckout() =>
        CheckoutOf(AppContext.BaseDirectory)
        ?? CheckoutOf(Environment.CurrentDirectory)
        ?? throw new PeerMissingException($"{Lack} {folder} was not found. Run this in a checkout of Paxtor.");

    private string? CheckoutOf(string? path) =>
        path is null || File.Exists(Path.Combine(path, folder, $"{name}.csproj"))
            ? path
            : CheckoutOf(Path.GetDirectoryName(path));
}

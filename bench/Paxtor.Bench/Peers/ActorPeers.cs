using System.ComponentModel;
using System.Diagnostics;
using Paxtor.Bench.Nodes;

namespace Paxtor.Bench.Peers;

/// <summary>The program in bench/Actors, which runs Orleans, Proto.Actor and Akka.NET.</summary>
internal sealed class ActorPeers(string program)
{
    private const string Project = "bench/Actors";
    private const string Lack = "Orleans, Proto.Actor and Akka.NET cannot be built:";

    /// <summary>Builds it. The first build downloads its packages.</summary>
    /// <exception cref="PeerMissingException">It cannot be built.</exception>
    public static async Task<ActorPeers> BuildAsync()
    {
        string root = CheckoutOf(AppContext.BaseDirectory)
            ?? CheckoutOf(Environment.CurrentDirectory)
            ?? throw new PeerMissingException($"{Lack} {Project} was not found. Run this in a checkout of Paxtor.");
        Console.Error.WriteLine($"Building {Project}.");
        // A compiler that stayed behind would take memory and processor time from the measurements.
        ProcessStartInfo start = new(
            "dotnet",
            $"build {Project} -c Release -v q -nologo --disable-build-servers "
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
                throw new PeerMissingException($"{Lack} fix the errors of: dotnet build -c Release {Project}");
            }
        }
        catch (Win32Exception e)
        {
            throw new PeerMissingException($"{Lack} {e.Message}. Add the .NET SDK to PATH.");
        }

        return new ActorPeers(Path.Combine(root, Project, "bin/Release/net10.0/ActorPeers"));
    }

    public ChildProcess Start(string[] arguments) => ChildProcess.Start(program, arguments);

    private static string? CheckoutOf(string? folder) =>
        folder is null || File.Exists(Path.Combine(folder, Project, "ActorPeers.csproj"))
            ? folder
            : CheckoutOf(Path.GetDirectoryName(folder));
}

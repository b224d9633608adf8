using System.Diagnostics;

namespace Paxtor.Fixtures;

/// <summary>The <c>paxtor</c> command of the release, or another tool.</summary>
internal sealed class Cli(string program, string folder)
{
    /// <summary>Runs a command, which must end with an exit code, and returns what it prints.</summary>
    public async Task<string> RunAsync(string[] arguments, string input = "", int code = 0)
    {
        ProcessStartInfo start = new(program, arguments)
        {
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
            WorkingDirectory = folder,
        };
        // A pool would take its hosts from the user's home directory.
        start.Environment["HOME"] = folder;
        start.Environment["PAXTOR_REQUEST_TIMEOUT"] = "30";
        using Process process = Process.Start(start)!;
        await process.StandardInput.WriteAsync(input);
        process.StandardInput.Close();
        string output = await process.StandardOutput.ReadToEndAsync();
        await process.WaitForExitAsync();
        return process.ExitCode == code
            ? output
            : throw new InvalidOperationException($"{program} {arguments[0]} has exited with {process.ExitCode}.");
    }
}

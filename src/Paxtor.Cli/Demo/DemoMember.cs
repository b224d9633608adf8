using System.Diagnostics;
using Paxtor.Cli.Printing;
using Paxtor.Foundation.Unix;

namespace Paxtor.Cli.Demo;

/// <summary>
/// Runs a program that would not end with the demo by itself. Kills it when standard input closes or has a line.
/// </summary>
internal static class DemoMember
{
    public static async Task<int> RunAsync(string[] command)
    {
        ProcessStartInfo start = new(command[0], command.Skip(1));
        bool isPostgres = Path.GetFileName(command[0]) is "postgres" or "initdb";
        // PostgreSQL refuses to run as root.
        if (isPostgres && Environment.IsPrivilegedProcess)
            (start.UserName, start.WorkingDirectory) = ("nobody", "/");
        using Process process = new() { StartInfo = start };
        try
        {
            process.Start();
        }
        catch (System.ComponentModel.Win32Exception e)
        {
            string who = start.UserName is { Length: > 0 } user ? $" (as the user {user})" : "";
            throw new PaxtorConfigurationException(e.Message + who);
        }

        Task ended = process.WaitForExitAsync();
        bool byItself = await Task.WhenAny(ended, Task.Run(Console.ReadLine)).ConfigureAwait(false) == ended;
        // A crash too, but SIGKILL would leave the server's children and shared memory. One that starts may ignore it.
        while (isPostgres && !process.WaitForExit(20))
            _ = Libc.Kill(process.Id, Libc.SIGQUIT);
        process.Kill();
        await ended.ConfigureAwait(false);
        return byItself ? process.ExitCode : ExitCodes.Ok;
    }
}

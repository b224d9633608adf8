using System.ComponentModel;

namespace Paxtor.Cli.Running;

/// <summary>Runs a command in this program's place: with its input, output and signals.</summary>
internal static class LocalCommand
{
    /// <summary>Runs the command to its end, and returns the exit code to end with.</summary>
    /// <param name="command">The program and its arguments.</param>
    /// <param name="variables">More variables for it.</param>
    public static async Task<int> RunAsync(string[] command, IReadOnlyDictionary<string, string> variables)
    {
        if (!OperatingSystem.IsLinux())
            return await new ChildCommand(command, variables)
                .RunAsync(CancellationToken.None, TimeSpan.Zero, TimeProvider.System, CancellationToken.None)
                .ConfigureAwait(false);
        TaskCompletionSource<int> started = new();
        using SignalRelay relay = SignalRelay.To(started.Task, CancellationToken.None);
        int id;
        try
        {
            id = new UserProgram(command) { Variables = variables, Starting = relay.Starting }.Start();
        }
        catch (Win32Exception e)
        {
            return ChildCommand.CannotRun(command[0], e.NativeErrorCode, e.Message);
        }

        relay.Started();
        started.SetResult(id);
        return await UserProgram.WaitAsync(id).ConfigureAwait(false);
    }
}

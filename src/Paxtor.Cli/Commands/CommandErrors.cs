using Paxtor.Foundation.Unix;

namespace Paxtor.Cli.Commands;

/// <summary>
/// Prints errors that a user can correct as one line on standard error, and returns an exit code, instead of a stack
/// trace.
/// </summary>
internal static class CommandErrors
{
    public static async Task<int> RunAsync(Func<Task<int>> action)
    {
        try
        {
            return await action().ConfigureAwait(false);
        }
        catch (PaxtorConfigurationException e)
        {
            // The message names the setting as an application has it, such as Paxtor:Quorum.
            string hint = e.Message.Contains("Paxtor:", StringComparison.Ordinal)
                ? " On the command line, settings are options: see --help."
                : "";
            await Console.Error.WriteLineAsync($"paxtor: {e.Message}{hint}").ConfigureAwait(false);
            return ExitCodes.Configuration;
        }
        catch (QuorumUnavailableException e)
        {
            await Console
                .Error.WriteLineAsync($"paxtor: {e.Message} See which voters can be reached: paxtor status")
                .ConfigureAwait(false);
            return ExitCodes.NoQuorum;
        }
        catch (AccessDeniedException e)
        {
            await Console.Error.WriteLineAsync($"paxtor: {e.Message}").ConfigureAwait(false);
            return ExitCodes.Denied;
        }
        catch (Exception e)
            when (e
                    is QuorumChangeException
                        or LimitReachedException
                        or ForeignValueException
                        or NodeUnreachableException
                        or ContractException
            )
        {
            await Console.Error.WriteLineAsync($"paxtor: {e.Message}").ConfigureAwait(false);
            return ExitCodes.Refused;
        }
        catch (TimeoutException e)
        {
            await Console.Error.WriteLineAsync($"paxtor: {e.Message}").ConfigureAwait(false);
            return ExitCodes.Busy;
        }
        catch (OperationCanceledException)
        {
            return ExitCodes.SignalBase + Libc.SIGINT;
        }
    }
}

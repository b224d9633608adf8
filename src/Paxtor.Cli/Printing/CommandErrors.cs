using System.CommandLine;
using Paxtor.Coordination;
using Paxtor.Foundation.Unix;
using Paxtor.Foundation.Wire;
using Paxtor.Quorum.Storage;

namespace Paxtor.Cli.Printing;

/// <summary>
/// Prints errors that a user can correct as one line on standard error, and returns an exit code, instead of a stack
/// trace.
/// </summary>
internal static class CommandErrors
{
    /// <summary>Sets the action of a command, with its errors handled in this way.</summary>
    public static Command SetAction(Command command, Func<ParseResult, CancellationToken, Task<int>> action)
    {
        command.SetAction((parsed, stop) => RunAsync(() => action(parsed, stop)));
        return command;
    }

    /// <summary>The same for a command that works on files and directories, whose errors are fatal.</summary>
    public static Command SetFileAction(Command command, Func<ParseResult, CancellationToken, Task<int>> action) =>
        SetAction(command, async (parsed, stop) =>
        {
            try
            {
                return await action(parsed, stop).ConfigureAwait(false);
            }
            catch (Exception e)
                when (e
                        is StorageException
                            or IOException
                            or UnauthorizedAccessException
                            or WireFormatException
                            or PaxtorException
                            and not QuorumUnavailableException
                )
            {
                return Output.Fail(ExitCodes.Fatal, e.Message);
            }
        });

    private static async Task<int> RunAsync(Func<Task<int>> action)
    {
        try
        {
            return await action().ConfigureAwait(false);
        }
        catch (CommandException e)
        {
            return Output.Fail(e.ExitCode, e.Message);
        }
        catch (PaxtorConfigurationException e)
        {
            // The message names the setting as an application has it, such as Paxtor:Quorum.
            string hint = e.Message.Contains("Paxtor:", StringComparison.Ordinal)
                ? " On the command line, settings are options: see --help."
                : "";
            string message =
                e.Message.StartsWith("Paxtor:Quorum is missing", StringComparison.Ordinal)
                    ? "Paxtor:Quorum is missing: pass the voters with --quorum NAME@HOST:PORT,… or PAXTOR_QUORUM. Clients "
                        + "also take --engine or PAXTOR_ENGINE, or find a running application in its project's folder."
                // The library's remedies include a call in C#.
                : e.Message.Split([", or pass the name of", " Or pass the name of"], 2, default) is [var cause, _]
                    ? $"{cause.TrimEnd('.')}, or pass --engine postgres --connection-string."
                : e.Message;
            return Output.Fail(ExitCodes.Configuration, $"{message}{hint}");
        }
        catch (QuorumUnavailableException e)
        {
            string hint = e.Message.Contains("PostgreSQL", StringComparison.Ordinal)
                ? ""
                : " To see which voters are reachable: paxtor status";
            return Output.Fail(ExitCodes.NoQuorum, $"{e.Message}{hint}");
        }
        catch (AccessDeniedException e)
        {
            return Output.Fail(ExitCodes.Denied, e.Message);
        }
        catch (Exception e)
            when (e
                    is QuorumChangeException
                        or LimitReachedException
                        or ForeignValueException
                        or NodeUnreachableException
                        or ContractException
                        or InvalidStoreRequestException
            )
        {
            return Output.Fail(ExitCodes.Refused, e.Message);
        }
        catch (TimeoutException e)
        {
            return Output.Fail(ExitCodes.Busy, e.Message);
        }
        catch (OperationCanceledException)
        {
            return ExitCodes.SignalBase + Libc.SIGINT;
        }
    }
}

/// <summary>Ends a command with a message and an exit code, from a method that cannot return the code.</summary>
internal sealed class CommandException(int exitCode, string message) : Exception(message)
{
    public int ExitCode => exitCode;
}

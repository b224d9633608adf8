using Paxtor.Processes;

namespace Paxtor.Node;

/// <summary>Checks the values and the actor classes in <see cref="ProcessOptions"/>.</summary>
internal static class ProcessSetting
{
    /// <exception cref="PaxtorConfigurationException">A value is out of range.</exception>
    public static void Check(ProcessOptions processes)
    {
        long? bytes = processes.MaxWaitingBytes;
        if (bytes < 1024 * 1024)
            throw new PaxtorConfigurationException(
                $"Paxtor:Processes:MaxWaitingBytes is {bytes}. Set it to at least 1048576 (1 MiB), or remove it."
            );

        // .NET reads a number without a unit as days.
        TimeSpan timeout = processes.CallTimeout;
        if (timeout != Timeout.InfiniteTimeSpan && (timeout <= TimeSpan.Zero || timeout >= TimeSpan.FromDays(1)))
            throw new PaxtorConfigurationException(
                $"Paxtor:Processes:CallTimeout is {timeout}. Set it to more than zero and less than a day, with a "
                    + "unit, such as 30s."
            );
    }

    /// <exception cref="PaxtorConfigurationException">A declared class is invalid.</exception>
    public static ProcessDeclarations ReadDeclarations(PaxtorOptions options)
    {
        try
        {
            return new ProcessDeclarations(options.Processes) { TakesNoWork = !options.TakesWork };
        }
        catch (ContractException e)
        {
            throw new PaxtorConfigurationException($"A declared actor class is invalid: {e.Message}", e);
        }
    }
}

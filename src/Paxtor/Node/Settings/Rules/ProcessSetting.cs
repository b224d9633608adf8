using Paxtor.Processes;

namespace Paxtor.Node;

/// <summary>Checks the values and the actor classes in <see cref="ProcessOptions"/>.</summary>
internal static class ProcessSetting
{
    /// <summary>Replaces a wrong value from the configuration by the default, unless checks are strict.</summary>
    /// <exception cref="PaxtorConfigurationException">Another value is wrong.</exception>
    public static void Check(PaxtorOptions options)
    {
        ProcessOptions processes = options.Processes;
        long? bytes = processes.MaxWaitingBytes;
        if (bytes < 1024 * 1024)
        {
            Report("MaxWaitingBytes", $"{bytes}. Set it to at least 1048576 (1 MiB), or remove it.");
            processes.MaxWaitingBytes = null;
        }

        // .NET reads a number without a unit as days.
        TimeSpan timeout = processes.CallTimeout;
        if (timeout != Timeout.InfiniteTimeSpan && (timeout <= TimeSpan.Zero || timeout >= TimeSpan.FromDays(1)))
        {
            Report(
                "CallTimeout",
                $"{timeout}. Set it to more than zero and less than a day, with a unit, such as 30s."
            );
            processes.CallTimeout = CallOptions.Default.Timeout;
        }

        void Report(string name, string text)
        {
            string problem = $"Paxtor:Processes:{name} is {text}";
            bool isFromCode = options.Sources.Section?[$"Processes:{name}"] is null;
            if (options.Strict || isFromCode)
                throw new PaxtorConfigurationException(problem);
            options.Sources.Findings.Tolerated.Add($"{problem} Until then, the default applies.");
        }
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

namespace Paxtor.Node;

/// <summary>Checks the ranges of the values in <see cref="ProcessOptions"/>.</summary>
internal static class ProcessSetting
{
    /// <summary>Replaces a wrong value from the configuration by the default, unless checks are strict.</summary>
    /// <exception cref="PaxtorConfigurationException">Another value is wrong.</exception>
    public static void Check(PaxtorOptions options)
    {
        ProcessOptions processes = options.Processes;
        if (processes.MaxWaitingBytes is < 1 << 20 and long bytes)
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
            if (options.Strict || options.Read.Section?[$"Processes:{name}"] is null)
                throw new PaxtorConfigurationException(problem);
            options.Read.Tolerated.Add($"{problem} Until then, the default applies.");
        }
    }
}

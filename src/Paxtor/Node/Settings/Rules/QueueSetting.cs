namespace Paxtor.Node;

/// <summary>Checks <see cref="PaxtorOptions.MaxQueueWorkers"/>.</summary>
internal static class QueueSetting
{
    public static void Check(PaxtorOptions options)
    {
        if (options.MaxQueueWorkers < 1)
            throw new PaxtorConfigurationException(
                $"Paxtor:MaxQueueWorkers is {options.MaxQueueWorkers}. Set it to at least 1, or remove it for the "
                    + "default. For a node that runs no jobs, set Paxtor:TakesWork to false."
            );
    }
}

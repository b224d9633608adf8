using Paxtor.Processes;

namespace Paxtor.Node;

/// <summary>What <see cref="PaxtorOptions.OnLost"/> means for a node.</summary>
internal static class OnLostSetting
{
    /// <summary>Returns the choice for owners that make none.</summary>
    /// <exception cref="PaxtorConfigurationException">The value is not defined.</exception>
    public static OnLost Read(PaxtorOptions options)
    {
        OnLost onLost = options.OnLost ?? OnLost.FailFast;
        if (!Enum.IsDefined(onLost))
            throw new PaxtorConfigurationException(
                $"Paxtor:OnLost has the invalid value {(int)onLost}: expected Fence or FailFast."
            );
        return onLost;
    }

    /// <summary>Whether an actor, a singleton or a queued job of the application can terminate the process.</summary>
    public static bool MayTerminate(PaxtorOptions options, ProcessDeclarations declarations)
    {
        if (!options.TakesWork)
            return false;
        ProcessDeclaration[] classes = [.. declarations.OfApplication];
        // On such a node, an actor with options of its own does not inherit Fence from its class.
        if (options.OnLost != OnLost.Fence)
            return classes.Length > 0 || options.Work.Exists(static work => work.OnLost != OnLost.Fence);
        return classes.Any(static declared => declared.Names.ChosenOnLost == OnLost.FailFast)
            || options.Work.Exists(static work => work.OnLost == OnLost.FailFast);
    }
}

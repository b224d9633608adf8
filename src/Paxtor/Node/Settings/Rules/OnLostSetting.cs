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

    /// <summary>Whether a singleton or a virtual actor can terminate the process.</summary>
    public static bool MayTerminate(PaxtorOptions options)
    {
        if (!options.TakesWork)
            return false;
        IEnumerable<DeclaredClass> classes = options.Processes.Classes.Values.Where(static c =>
            c.Type != typeof(Supervisor)
        );
        // On such a node, an actor with options of its own does not inherit Fence from its class.
        if (options.OnLost != OnLost.Fence)
            return classes.Any() || options.SingletonChoices.Exists(static c => c != OnLost.Fence);
        return classes.Any(static c => c.Names.ChosenOnLost == OnLost.FailFast)
            || options.SingletonChoices.Contains(OnLost.FailFast);
    }

    /// <summary>Whether the application has <see cref="OnLost.FailFast"/> owners, but not the setting.</summary>
    public static bool IsUndecided(PaxtorOptions options, ProcessDeclarations declarations) =>
        options is { OnLost: null, TakesWork: true }
        && (
            declarations.All.Any(static d =>
                !d.IsBuiltIn && d.Type != typeof(Supervisor) && d.Names.OnLost == OnLost.FailFast
            ) || options.SingletonChoices.Exists(static c => c != OnLost.Fence)
        );
}

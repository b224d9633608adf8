namespace Paxtor.Node;

/// <summary>Checks <c>Locks</c>, whose ranges are in the public <see cref="LockServiceOptions.Validate"/>.</summary>
internal static class LockSetting
{
    public static void Check(LockServiceOptions? locks)
    {
        if (locks is null)
            throw new PaxtorConfigurationException("Paxtor:Locks is null: do not set it, or set it to an object.");
        try
        {
            locks.Validate();
        }
        catch (ArgumentException e)
        {
            throw new PaxtorConfigurationException(
                $"Paxtor:Locks: {e.Message}{TimingSetting.UnitHint(locks.SlowWait)}",
                e
            );
        }
    }
}

namespace Paxtor.AspNetCore.SignalR;

/// <summary>The limits of the backplane, which docs/reference/limits.md lists.</summary>
internal static class BackplaneLimits
{
    /// <summary>A message between instances, with its recipients and its form in each hub protocol.</summary>
    public const int MessageBytes = 8 << 20;

    /// <summary>
    /// The messages that one instance has not confirmed. Half of what a link queues, which leaves room for actors.
    /// </summary>
    public const int InstanceBytes = 32 << 20;

    /// <summary>The messages that wait for one client.</summary>
    public const int ClientBytes = 32 << 20;

    /// <summary>How long a group change waits for an instance that is connected, but does not answer.</summary>
    public static readonly TimeSpan GroupChangeTimeout = TimeSpan.FromSeconds(15);
}

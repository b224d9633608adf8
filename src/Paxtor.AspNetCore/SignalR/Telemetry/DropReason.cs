namespace Paxtor.AspNetCore.SignalR;

/// <summary>Why a message was dropped.</summary>
/// <param name="Tag">The value of the metric's tag.</param>
/// <param name="Explanation">The cause and the remedy, for the log.</param>
internal sealed record DropReason(string Tag, string Explanation)
{
    public static readonly DropReason Unreachable = new("unreachable", "There is no connection to that instance.");

    public static readonly DropReason Unconfirmed = new(
        "unconfirmed",
        "The connection ended before that instance confirmed them, so some may have arrived."
    );

    public static readonly DropReason SlowInstance = new(
        "slow_instance",
        $"{BackplaneLimits.InstanceBytes >> 20} MiB are waiting already. Send less, or find out why it is slow."
    );

    public static readonly DropReason NotJoined = new(
        "not_joined",
        "This node has not got its first session, or has stopped, so it does not know them."
    );

    public static readonly DropReason SlowClient = new(
        "slow_client",
        $"{BackplaneLimits.ClientBytes >> 20} MiB are waiting for it already. It does not read fast enough."
    );

    public static readonly DropReason MissingProtocol = new(
        "missing_protocol",
        "The sender lacks that protocol. Add the same hub protocols on all instances, also on workers."
    );

    public static readonly DropReason Failed = new("failed", "They could not be read, or not be written.");

    public static IReadOnlyList<DropReason> All { get; } =
    [Unreachable, Unconfirmed, SlowInstance, NotJoined, SlowClient, MissingProtocol, Failed];
}

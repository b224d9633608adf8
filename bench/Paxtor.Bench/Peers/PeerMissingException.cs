namespace Paxtor.Bench.Peers;

/// <summary>
/// Another system cannot be measured, because a part of it is missing. The message says where to get it.
/// </summary>
internal sealed class PeerMissingException(string message) : Exception(message)
{
    public const int ExitCode = 69;
}

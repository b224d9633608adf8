namespace Paxtor.Transport;

/// <summary>
/// The number of everything that nodes send to each other and store. A node tells it in each <see cref="Hello"/> and in
/// its session. See docs/internals/formats.md.
/// </summary>
internal static class NodeProtocol
{
    public const int Current = 3;

    /// <summary>The end of each message about two nodes that cannot work together.</summary>
    public const string Remedy =
        "Nodes work together only if their protocols are at most one apart: stop the older node, or upgrade through "
        + "each release in between";

    /// <summary>Whether this node can work with a node of a protocol.</summary>
    public static bool Accepts(int protocol) => protocol is >= Current - 1 and <= Current + 1;

    /// <summary>Names two nodes and their protocols.</summary>
    public static string Mismatch(string other, int protocol, string local) =>
        $"'{other}' uses protocol {protocol}, but '{local}' uses protocol {Current}";
}

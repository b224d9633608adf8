namespace Fuzz;

/// <summary>The parsers, in the groups that afl-fuzz runs one after another.</summary>
internal static class Targets
{
    public static IReadOnlyDictionary<string, Parser[]> All { get; } =
        new SortedDictionary<string, Parser[]>(StringComparer.Ordinal)
        {
            ["handshake"] = HandshakeParsers.All,
            ["quorum"] = QuorumParsers.All,
            ["processes"] = ProcessParsers.All,
            ["pool"] = PoolParsers.All,
            ["map"] = MapParsers.All,
            ["etcd"] = EtcdParsers.All,
            ["files"] = FileParsers.All,
            ["node"] = NodeParsers.All,
        };
}

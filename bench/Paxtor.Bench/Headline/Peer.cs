using Paxtor.Bench.Peers;

namespace Paxtor.Bench.Headline;

/// <summary>Another system in the headline table.</summary>
/// <param name="Word">Its name for <c>--systems</c>.</param>
/// <param name="Name">Its name in the table.</param>
/// <param name="Parts">The parts that compare with it.</param>
internal sealed record Peer(string Word, string Name, string[] Parts)
{
    public static Peer Redis { get; } =
        new("redis", "Redis that syncs", [.. LockRows.PairsParts, LockRows.ManyClients])
        {
            Lack = PeerPrograms.Redis is null ? PeerPrograms.NoRedis : null,
        };

    public static Peer Postgres { get; } =
        new("postgres", "DistributedLock.Postgres", [LockRows.OneKey])
        {
            Lack = PeerPrograms.PostgresFolder is null ? PeerPrograms.NoPostgres : null,
        };

    public static Peer Erlang { get; } =
        new("erlang", "Erlang", [MakespanRows.Part, .. CallRows.Parts])
        {
            Lack = PeerPrograms.Erlang is null || PeerPrograms.ErlangCompiler is null ? PeerPrograms.NoErlang : null,
        };

    public static Peer Orleans { get; } =
        new("orleans", "Orleans", [FirstCallRows.Part, .. CallRows.Parts]) { IsActorFramework = true };

    public static Peer[] All { get; } =
    [
        Redis,
        Postgres,
        Erlang,
        Orleans,
        new("proto", "Proto.Actor", CallRows.Parts) { IsActorFramework = true },
        new("akka", "Akka.NET", CallRows.Parts) { IsActorFramework = true },
    ];

    /// <summary>Whether it is in the program of <see cref="ActorPeers"/>.</summary>
    public bool IsActorFramework { get; private init; }

    /// <summary>What is not installed, with the remedy. Null if nothing.</summary>
    public string? Lack { get; private init; }
}

using System.Numerics;

namespace Paxtor.Fixtures;

/// <summary>The values in the fixtures. The fixtures of a release never change, so neither do these.</summary>
public static class Samples
{
    /// <summary>A key of each kind, and of each way to write a kind.</summary>
    public static IReadOnlyList<LockKey> Keys { get; } =
    [
        .. new object[]
        {
            "ada",
            ("hamlet", 12),
            -42,
            BigInteger.Pow(10, 30),
            false,
            true,
            -1.50m,
            0.1,
            'é',
            "Zoë's \"€\"\n",
            new byte[] { 0, 1, 255 },
            new Guid("00112233-4455-6677-8899-aabbccddeeff"),
            new DateTimeOffset(2026, 3, 4, 5, 6, 7, 8, TimeSpan.FromHours(2)),
            new DateTime(2026, 3, 4, 5, 6, 7, DateTimeKind.Unspecified),
            new DateOnly(2026, 3, 4),
            new TimeOnly(5, 6, 7),
            TimeSpan.FromMinutes(90),
            new object[] { 1, "two", (3, 4) },
            new Seat("hamlet", 12),
            Suit.Hearts,
        }.Select(LockKey.From),
    ];

    /// <summary>The keys of permanent names. The start argument of each is its index.</summary>
    public static IReadOnlyList<LockKey> NameKeys { get; } = [.. Keys.Take(3)];

    /// <summary>A template and inputs for <c>pool map</c>, whose job log has them with quotes.</summary>
    public static IReadOnlyList<string> QuotedCommands { get; } = ["echo {} \"{}\"", ":::", "a:b", "it's", "two words"];

    /// <summary>A template and an input for <c>pool map</c>, whose line break is a null byte in the job log.</summary>
    public static IReadOnlyList<string> CommandWithLineBreak { get; } = ["echo", ":::", "two\nlines"];

    /// <summary>Too long for the index of the PostgreSQL engine, which then holds its start and a hash.</summary>
    public static LockKey LongKey => new string('k', 2000);

    /// <summary>The folder of a cluster's fixtures. A cluster without voters is on PostgreSQL or etcd.</summary>
    public static string FolderOf(int voters, bool isOnEtcd) =>
        isOnEtcd ? "etcd"
        : voters == 0 ? "postgresql"
        : $"voters-{voters}";

    /// <summary>The keys in a data directory. A single voter has all, and a cluster a few.</summary>
    public static IReadOnlyList<LockKey> KeysOf(int voters) => voters == 1 ? Keys : NameKeys;

    [PaxtorKey("seat")]
    private sealed record Seat(string Show, int Row);

    [PaxtorKey("suit")]
    private enum Suit
    {
        Hearts = 2,
    }
}

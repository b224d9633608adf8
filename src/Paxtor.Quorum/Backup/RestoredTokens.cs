using System.Globalization;
using System.Security.Cryptography;
using System.Text;
using Paxtor.Coordination;
using Paxtor.Quorum.Storage;

namespace Paxtor.Quorum.Backup;

/// <summary>Chooses the fencing tokens of a cluster that is restored from a backup.</summary>
/// <remarks>
/// <para>They must be higher than every earlier token. That includes tokens that were given after the backup, and those
/// of a cluster that was restored from the same backup before. They must be lower than 2^53, because most readers of
/// JSON round higher numbers.</para>
/// <para>So the first token of a restored cluster is read from a clock that began in 2026 and counts 2^20 a second. No
/// cluster makes that many changes for long. So its tokens stay lower than the first token of each cluster that is
/// restored later, from any backup. They reach 2^53 in the year 2298.</para>
/// <para>The clock of older versions counts 2^40 in ten minutes, and is above 2^53. If a cluster has or may have such
/// tokens, it continues with that clock.</para>
/// <para>Tokens that are ahead of the clock, as after <c>tokens raise</c>, continue with the time since the backup. If
/// that is unknown or negative, nothing can order two restores, and a random distance keeps their tokens apart.</para>
/// </remarks>
/// <param name="Now">The time of the restore.</param>
/// <param name="Above">A number that must also be lower than all new tokens, or 0.</param>
/// <param name="HasSmallTokens">Whether the version that wrote the backup has this rule.</param>
internal readonly record struct RestoredTokens(DateTimeOffset Now, long Above, bool HasSmallTokens)
{
    /// <summary>The highest number that all readers of JSON read exactly, plus one.</summary>
    private const long JsonLimit = 1L << 53;

    /// <summary>The greatest token base that sessions accept.</summary>
    private const long MaxFirst = long.MaxValue / 2;

    private const long PerSecond = 1L << 20;
    private static readonly TimeSpan OlderPeriod = TimeSpan.FromMinutes(10);
    private static readonly DateTimeOffset Epoch = new(2026, 1, 1, 0, 0, 0, TimeSpan.Zero);

    /// <summary>
    /// The time by which the clock is put forward at random, so that restores at the same instant differ. It is far
    /// less than a cluster needs to start.
    /// </summary>
    private static readonly TimeSpan MaxJitter = TimeSpan.FromMilliseconds(50);

    /// <summary>The time of the backup, if there is one.</summary>
    public DateTimeOffset? TakenAt { get; init; }

    /// <summary>A random number below <see cref="WellKnownKeys.TokenBaseStep"/>, drawn once for all voters.</summary>
    public long Salt { get; init; } =
        BitConverter.ToInt64(RandomNumberGenerator.GetBytes(sizeof(long))) & (WellKnownKeys.TokenBaseStep - 1);

    /// <summary>Returns the new token base, which is added to revisions.</summary>
    /// <param name="oldBase">The token base in the backup.</param>
    /// <param name="revision">The revision of the backup. The new cluster continues after it.</param>
    /// <exception cref="OverflowException">No token can be high enough.</exception>
    public long BaseOver(long oldBase, long revision)
    {
        bool isSmall = HasSmallTokens && oldBase < JsonLimit;
        long known = checked(oldBase + revision);
        long first = Clock(Now.AddTicks(Salt % MaxJitter.Ticks), isSmall);

        // The distance above a token that is ahead of the clock. It grows at half the clock's speed, so that the clock
        // catches up. A restore with a wrong clock stays below the later ones with a right clock.
        long distance = Salt;
        bool isAhead = first <= known;
        if (TakenAt is { } takenAt && takenAt <= Now && Now > Epoch)
        {
            long then = Clock(takenAt, isSmall);
            distance = checked(WellKnownKeys.TokenBaseStep + ((first - then) / 2));
            isAhead = then < known;
        }

        // The old cluster may have given more tokens after the backup.
        if (isAhead)
            first = Math.Max(first, checked(known + WellKnownKeys.TokenBaseStep + distance));
        if (first <= Above)
            first = checked(Above + 1 + distance);
        return first <= MaxFirst ? first - revision : throw new OverflowException();
    }

    /// <summary>Whether a first token is ahead of the clock, which then cannot order this restore and others.</summary>
    public bool IsAheadOfClock(long first) => first > Clock(Now + MaxJitter, HasSmallTokens && first < JsonLimit) + 1;

    /// <summary>Returns the token that the clock shows at a time.</summary>
    public static long Clock(DateTimeOffset time, bool isSmall)
    {
        Int128 ticks = Math.Max(0, (time - Epoch).Ticks);
        return checked(
            (long)(
                isSmall
                    ? ticks * PerSecond / TimeSpan.TicksPerSecond
                    : ticks * WellKnownKeys.TokenBaseStep / OlderPeriod.Ticks
            )
        );
    }
}

/// <summary>
/// Writes a note into the data directory of a voter: when, by whom and from which backup the cluster was restored. The
/// voter logs it at each start.
/// </summary>
internal static class RestoreNote
{
    private const string FileName = VoterFiles.RestoreNote;

    /// <summary>Writes the note durably, with the current user and machine.</summary>
    /// <param name="disk">The data directory.</param>
    /// <param name="now">The current time.</param>
    /// <param name="source">The name of the backup, for people.</param>
    public static void Write(IDisk disk, DateTimeOffset now, string source)
    {
        string note = string.Create(
            CultureInfo.InvariantCulture,
            $"{Environment.UserName} on {Environment.MachineName} restored the cluster at {now:u} from {source}\n"
        );
        using (IDiskFile file = disk.Create(FileName))
        {
            file.Write(0, Encoding.UTF8.GetBytes(note));
            file.DataSync();
        }

        disk.SyncDirectory();
    }

    /// <summary>Reads the note; null if the cluster was not restored.</summary>
    public static string? Read(string directory)
    {
        string path = Path.Combine(directory, FileName);
        return File.Exists(path) ? File.ReadAllText(path).Trim() : null;
    }
}

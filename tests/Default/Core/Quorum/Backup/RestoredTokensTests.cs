using Paxtor.Coordination;
using Paxtor.Quorum.Backup;

namespace Paxtor.Quorum.Tests.Backup;

/// <summary>The tokens of restored clusters: above all that were ever given, and below 2^53.</summary>
public sealed class RestoredTokensTests
{
    private const long JsonLimit = 1L << 53;
    private static readonly DateTimeOffset Now = new(2026, 12, 21, 12, 0, 0, TimeSpan.Zero);

    [Fact]
    public void First_IsAboveEveryTokenOfEarlierRestores_WhicheverBackupTheyWereMadeOf()
    {
        // A cluster that made 100,000 changes a second for 200 days, an old and a new backup of it, restored in turn.
        const long newer = 1_728_000_000_000,
            older = 5;
        long highest = newer;
        DateTimeOffset at = Now;
        foreach (long revision in new[] { newer, older, newer, older })
        {
            long first = First(at, 0, revision);
            Assert.True(first > highest, $"{first} after {highest}");
            highest = first + 30_000_000; // what it gives until it is lost in its turn
            at += TimeSpan.FromMinutes(1);
        }
    }

    [Fact]
    public void Tokens_StayBelowWhatJsonReadersRound_ForCenturies()
    {
        Assert.InRange(First(Now, 0, 1_000), 1, JsonLimit / 100);
        Assert.InRange(First(Now.AddYears(250), 0, 1_000), 1, JsonLimit);
    }

    [Fact]
    public void ClockBehindTheBackup_AndATokenThatWasSeen_AreExceeded()
    {
        long known = First(Now, 0, 1_000);
        Assert.InRange(First(Now.AddDays(-100), known, 1_000), known + 1_000 + WellKnownKeys.TokenBaseStep, JsonLimit);
        Assert.True(First(Now, 0, 1_000, above: known + 12_345) > known + 12_345);
    }

    /// <summary>
    /// Older versions took the number of ten minutes since 2026, times 2^40. Their clusters must never see smaller
    /// tokens.
    /// </summary>
    [Fact]
    public void ClusterOrBackupOfAnOlderVersion_GoesOnWithItsGreatTokens()
    {
        long Older(DateTimeOffset at) =>
            (at - new DateTimeOffset(2026, 1, 1, 0, 0, 0, TimeSpan.Zero)).Ticks
            / TimeSpan.FromMinutes(10).Ticks
            * WellKnownKeys.TokenBaseStep;
        long restoredBefore = Older(Now.AddDays(-1));
        Assert.True(restoredBefore > JsonLimit);

        // The base is in the backup; another restore of the same backup may have been later.
        Assert.True(First(Now, Older(Now.AddDays(-10)), 1_000) > restoredBefore + 1_000_000);

        // A backup that an older version wrote cannot tell whether it was restored by one.
        Assert.True(First(Now, 0, 1_000, hasSmallTokens: false) > restoredBefore + 1_000_000);
    }

    /// <summary>
    /// Backups of this version and of the first release, and of clusters whose tokens are ahead of the clock: by 100
    /// seconds, which the clock makes up for during the test, or by years.
    /// </summary>
    public static TheoryData<bool, long, long> Backups =>
        new()
        {
            { true, 0, 0 },
            { false, 0, 0 },
            { true, First(Now.AddSeconds(100), 0, 0), 0 },
            { false, First(Now.AddSeconds(100), 0, 0, hasSmallTokens: false), 0 },
            { true, 1L << 50, 0 },
            { true, 1L << 60, 0 },
            { true, 0, 1L << 50 },
            { false, 0, 1L << 60 },
        };

    [Theory]
    [MemberData(nameof(Backups))]
    public void LaterRestoreOfOneBackup_LeavesRoomForTheEarlierCluster(bool hasSmallTokens, long oldBase, long above)
    {
        long earlier = Math.Max(above, oldBase + 1_000);
        for (int step = 0; step < 3_000; step++)
        {
            RestoredTokens tokens = new(Now.AddMilliseconds(step * 250), above, hasSmallTokens) { TakenAt = Now };
            long first = tokens.BaseOver(oldBase, 1_000) + 1_001;
            Assert.True(first > earlier + 100_000, $"{first} after {earlier} in step {step}");
            earlier = first;
        }
    }

    [Theory]
    [MemberData(nameof(Backups))]
    public void RestoresAtOneInstant_Differ_AlsoWithAClockSetBack(bool hasSmallTokens, long oldBase, long above)
    {
        foreach (DateTimeOffset at in new[] { Now.AddHours(1), Now.AddDays(-1), DateTimeOffset.UnixEpoch })
        {
            long[] bases =
            [
                .. Enumerable
                    .Range(0, 20)
                    .Select(_ => new RestoredTokens(at, above, hasSmallTokens) { TakenAt = Now })
                    .Select(tokens => tokens.BaseOver(oldBase, 1_000)),
            ];
            Assert.All(bases, b => Assert.True(b > oldBase && b + 1_000 > above));

            // They are random, so a few may meet.
            Assert.InRange(bases.Distinct().Count(), 15, 20);
        }
    }

    [Theory]
    [MemberData(nameof(Backups))]
    public void TokensAheadOfTheClock_AreRecognized(bool hasSmallTokens, long oldBase, long above)
    {
        RestoredTokens tokens = new(Now, above, hasSmallTokens) { TakenAt = Now.AddHours(-1) };
        Assert.Equal(oldBase + above > 0, tokens.IsAheadOfClock(tokens.BaseOver(oldBase, 1_000) + 1_000));
    }

    [Fact]
    public void TokensThatNoSessionAccepts_AreRefused() =>
        Assert.Throws<OverflowException>(static () => First(Now, 0, 1_000, above: long.MaxValue / 2));

    /// <summary>The first token of a restored cluster.</summary>
    private static long First(
        DateTimeOffset at,
        long oldBase,
        long revision,
        long above = 0,
        bool hasSmallTokens = true
    ) => new RestoredTokens(at, above, hasSmallTokens).BaseOver(oldBase, revision) + revision + 1;
}

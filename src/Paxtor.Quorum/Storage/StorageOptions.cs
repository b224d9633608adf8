namespace Paxtor.Quorum.Storage;

/// <summary>The limits of a voter's storage.</summary>
internal sealed record StorageOptions
{
    /// <summary>The smallest segments that hold the largest request. They leave little room on a full disk.</summary>
    public static StorageOptions Compact => new() { SegmentBytes = 2 << 20, EntryBytesMax = 7 << 18 };

    /// <summary>The full size of a log segment: a multiple of 4 KiB, from 16 KiB to 1 GiB. Default 64 MiB.</summary>
    public int SegmentBytes { get; init; } = 64 << 20;

    /// <summary>The least size of a segment on a small disk. It holds the largest request.</summary>
    public int SegmentBytesMin => Math.Min(2 << 20, SegmentBytes);

    /// <summary>The maximum data of an entry. It must fit a segment. Default 16 MiB.</summary>
    public int EntryBytesMax { get; init; } = 16 << 20;

    /// <summary>The maximum size of a snapshot. Default 1 GiB.</summary>
    public long SnapshotBytesMax { get; init; } = 1L << 30;

    /// <summary>
    /// The part of a snapshot or of a new segment that is written between two group commits. Default 1 MiB.
    /// </summary>
    public int BackgroundStepBytes { get; init; } = 1 << 20;

    /// <summary>The space that is reserved for a snapshot on a full disk.</summary>
    public int ReserveBytes => SegmentBytes / 8;

    /// <summary>The clock for the pauses after a full disk has refused a write.</summary>
    public TimeProvider Time { get; init; } = TimeProvider.System;

    /// <summary>Fills a buffer with random bytes for the key of a new member. The simulator has its own.</summary>
    public Action<Span<byte>> FillRandom { get; init; } = System.Security.Cryptography.RandomNumberGenerator.Fill;

    /// <summary>Throws if a limit is out of range, or contradicts another.</summary>
    /// <exception cref="ArgumentException">The message names the setting.</exception>
    public void Validate()
    {
        if (SegmentBytes is < 16 << 10 or > 1 << 30 || SegmentBytes % 4096 != 0)
            throw new ArgumentException(
                $"{nameof(SegmentBytes)} is {SegmentBytes}; it must be a multiple of 4096 from 16384 to 1073741824."
            );
        if (EntryBytesMax < 1 || EntryBytesMax > SegmentBytes - (SegmentBytes / 64) - 4096)
            throw new ArgumentException(
                $"{nameof(EntryBytesMax)} is {EntryBytesMax}; it must be positive, and an entry must fit a segment of {SegmentBytes} bytes with 1/64 and 4096 bytes to spare."
            );
        if (SnapshotBytesMax < 1)
            throw new ArgumentException($"{nameof(SnapshotBytesMax)} is {SnapshotBytesMax}; it must be positive.");
        if (BackgroundStepBytes < 4096)
            throw new ArgumentException(
                $"{nameof(BackgroundStepBytes)} is {BackgroundStepBytes}; it must be at least 4096."
            );
    }
}

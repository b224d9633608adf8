using System.Globalization;

namespace Paxtor.Quorum.Storage;

/// <summary>
/// Checks the free space on the disk of a voter. It warns early. When the disk is full, it makes the storage delete
/// what it does not need. Only the log worker uses it.
/// </summary>
internal sealed class DiskRoomMonitor(VoterStorage storage, TimeProvider time)
{
    private static readonly TimeSpan CheckInterval = TimeSpan.FromSeconds(10);

    private long? checkedAt;
    private long freeBytes = long.MaxValue;
    private bool isLow;

    /// <summary>The result of the last check.</summary>
    public DiskRoom Room { get; private set; } = DiskRoom.Enough;

    /// <summary>Checks the free space.</summary>
    /// <param name="refusal">
    /// The error of the last failed write; null if there was none, or if it has succeeded since.
    /// </param>
    /// <returns>Whether <see cref="Room"/> has changed.</returns>
    public bool Check(Exception? refusal)
    {
        bool isFull = refusal is not null;
        if (storage.IsShort != isFull && storage.IsFormed && !storage.Log.NeedsSync)
            storage.SetShort(isFull);
        if (checkedAt is not { } last || time.GetElapsedTime(last) >= CheckInterval || (isFull && !Room.IsFull))
            Measure();
        bool noSegment = isFull && storage.LogProblem is not null;
        bool isLogNearlyFull = noSegment && storage.Log.IsNearlyFull,
            needsSnapshot = noSegment && storage.Log.NeedsSnapshot;
        bool same =
            Room.IsFull == isFull
            && (Room.Problem is not null) == (isFull || isLow)
            && Room.IsLogNearlyFull == isLogNearlyFull
            && Room.NeedsSnapshot == needsSnapshot;
        if (same)
            return false;
        Room = new DiskRoom
        {
            Problem = Describe(refusal),
            IsFull = isFull,
            IsLogNearlyFull = isLogNearlyFull,
            NeedsSnapshot = needsSnapshot,
        };
        return true;
    }

    private void Measure()
    {
        checkedAt = time.GetTimestamp();
        freeBytes = storage.FreeBytes;

        // The warning ends only with a quarter more. So a disk near the limit does not fill the log with warnings.
        isLow = freeBytes < (isLow ? storage.NeededBytes / 4 * 5 : storage.NeededBytes);
    }

    private string? Describe(Exception? refusal)
    {
        string free =
            freeBytes == long.MaxValue
                ? ""
                : string.Create(CultureInfo.InvariantCulture, $"{freeBytes >> 20} MiB are free. ");
        if (refusal is not null)
            return $"The disk of {storage.Directory} is full. {free}{refusal.Message}";
        return isLow
            ? $"The disk of {storage.Directory} is nearly full. {free}Free up disk space before it runs out."
            : null;
    }
}

/// <summary>The free space on the disk of a voter. Reported when it changes.</summary>
internal sealed record DiskRoom
{
    /// <summary>There is enough free space.</summary>
    public static readonly DiskRoom Enough = new();

    /// <summary>A sentence about the problem; null if there is enough free space.</summary>
    public string? Problem { get; init; }

    /// <summary>Whether the disk has refused a write. If not, and there is a problem, it may do so soon.</summary>
    public bool IsFull { get; init; }

    /// <summary>
    /// Whether the disk has no space for the next segment of the log, and the current one is nearly full. The rest of
    /// it is kept for deletes, so the store must not grow.
    /// </summary>
    public bool IsLogNearlyFull { get; init; }

    /// <summary>Whether a snapshot would free a segment for the log.</summary>
    public bool NeedsSnapshot { get; init; }
}

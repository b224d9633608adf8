namespace Paxtor.Quorum.Storage;

/// <summary>
/// Prepares the next segment of the log. The file is filled with zeros and synced. So the log later writes to existing
/// blocks, and its syncs have no metadata to write. If an old segment was released, its file is reused.
/// </summary>
/// <remarks>
/// The file has another name until it is a segment. At start, a file with that name is filled with zeros again, so no
/// old record can return. A released segment is first renamed, then the directory is synced, and only then the file is
/// filled. Otherwise a crash could leave a file of zeros under the name of a segment.
/// <para>If this fails, for example on a full disk, it is tried again after a pause. The log does not need the file
/// until it takes it.</para>
/// <para>Each segment is <see cref="Growth"/> times as long as the one before, up to the full size. A reused file that
/// the disk does not let grow keeps its length, so the log continues in the files that it has.</para>
/// </remarks>
internal sealed class SpareSegment : IDisposable
{
    private const int Growth = 4;

    /// <summary>The usual step. A commit that arrives during a step waits for it, so it is small.</summary>
    private const int SmallStepBytes = 64 << 10;

    private readonly IDisk disk;
    private readonly StorageOptions options;
    private readonly byte[] zeros;
    private readonly RetryPause pause;
    private IOException? keptFree;
    private IDiskFile? file;
    private bool isReused;
    private long lengthBytes;
    private long leastBytes;
    private long zeroed;

    /// <param name="disk">The directory.</param>
    /// <param name="options">The limits.</param>
    /// <param name="currentBytes">The length of the log's current segment; 0 for a new log.</param>
    public SpareSegment(IDisk disk, StorageOptions options, long currentBytes)
    {
        this.disk = disk;
        this.options = options;
        pause = new RetryPause(options.Time);
        zeros = new byte[Math.Min(options.BackgroundStepBytes, options.SegmentBytes)];
        Follow(currentBytes);
        if (disk.Exists(WalFileNames.Spare))
            Reuse();
    }

    /// <summary>Whether there is a file, ready or not.</summary>
    public bool Exists => file is not null;

    /// <summary>Whether the file is ready.</summary>
    public bool IsReady => file is not null && zeroed == lengthBytes;

    /// <summary>Whether the file can become a segment on a full disk.</summary>
    public bool HasItsBlocks => IsReady || SufficesAsItIs;

    /// <summary>The error of the last attempt to prepare the file; null if it succeeded.</summary>
    public Exception? Problem => pause.Problem ?? keptFree;

    /// <summary>Whether the file can be a segment without growing.</summary>
    private bool SufficesAsItIs => isReused && file!.Length >= leastBytes && file.Length % WalFrame.SectorBytes == 0;

    /// <summary>Reuses the file of a released segment. It replaces a file that lacks blocks.</summary>
    public void Recycle(string segment)
    {
        if (file is not null)
            Discard();
        zeroed = 0;
        disk.Rename(segment, WalFileNames.Spare);
        disk.SyncDirectory();
        Reuse();

        // Its blocks exist, so it also works on a full disk.
        pause.Reset();
        keptFree = null;
    }

    /// <summary>Makes the next segment at least this long, for a record that a smaller one would not hold.</summary>
    public void Require(long bytes)
    {
        leastBytes = Math.Max(leastBytes, Math.Min(bytes, options.SegmentBytes));
        while (lengthBytes < leastBytes)
            lengthBytes = Math.Min(Growth * lengthBytes, options.SegmentBytes);
    }

    /// <summary>
    /// Fills the next part of the file with zeros, durably. Returns false if no part is due, and after a failure, until
    /// the pause is over.
    /// </summary>
    /// <param name="share">The share of the file that is due, from 0 to 1. After a failure, all of it is.</param>
    /// <param name="keepFree">The space in bytes that a new or growing file must leave free on the disk.</param>
    public bool TryStep(double share, long keepFree)
    {
        long due = (Problem is null ? (long)(share * lengthBytes) : lengthBytes) - zeroed;
        if (IsReady || due < Math.Min(Math.Min(SmallStepBytes, zeros.Length), lengthBytes - zeroed) || !pause.IsOver)
            return false;
        if (zeroed == 0 && SufficesAsItIs && disk.FreeBytes < keepFree + lengthBytes - file!.Length)
            lengthBytes = file.Length;
        bool isKept = keepFree > 0 && file is null && disk.FreeBytes < keepFree + lengthBytes;
        keptFree = isKept
            ? keptFree ?? new IOException("No space left, except what is reserved for a snapshot.")
            : null;
        if (isKept)
            return false;
        try
        {
            Step(due);
        }
        catch (Exception e) when (RetryPause.MayPass(e))
        {
            pause.Failed(e);
            StartAgain();
            return false;
        }

        if (IsReady)
            pause.Reset();
        return true;
    }

    /// <summary>Fills the rest of the file. Returns false after a failure, until the pause is over.</summary>
    public bool TryFinish()
    {
        while (!IsReady)
        {
            if (!TryStep(share: 1, keepFree: 0))
                return false;
        }

        return true;
    }

    /// <summary>Returns the file, which must be ready. The caller owns it, and must rename it.</summary>
    public IDiskFile Take()
    {
        if (!IsReady)
            throw new InvalidOperationException("A segment is taken before it is ready.");
        IDiskFile taken = file!;
        file = null;
        isReused = false;
        zeroed = 0;
        Follow(lengthBytes);
        return taken;
    }

    public void Dispose() => file?.Dispose();

    private void Follow(long currentBytes)
    {
        leastBytes = Math.Min(options.FirstSegmentBytes, options.SegmentBytes);
        lengthBytes = Math.Clamp(Growth * currentBytes, leastBytes, options.SegmentBytes);
    }

    private void Reuse()
    {
        file = disk.Open(WalFileNames.Spare);
        isReused = file.Length <= options.SegmentBytes;
        if (isReused)
            lengthBytes = Math.Max(lengthBytes, WholeSectors(file.Length));
        else
            Discard();
    }

    private static long WholeSectors(long bytes) =>
        (bytes + WalFrame.SectorBytes - 1) / WalFrame.SectorBytes * WalFrame.SectorBytes;

    private void Step(long due)
    {
        file ??= disk.Exists(WalFileNames.Spare) ? disk.Open(WalFileNames.Spare) : disk.Create(WalFileNames.Spare);

        // Whole small steps, so that no page is written twice.
        long wanted = Math.Max(SmallStepBytes, due / SmallStepBytes * SmallStepBytes);
        int count = (int)Math.Min(Math.Min(zeros.Length, wanted), lengthBytes - zeroed);
        file.Write(zeroed, zeros.AsSpan(0, count));
        file.DataSync();
        zeroed += count;
    }

    /// <summary>
    /// Begins again after a failure. The whole file is filled again, because a failed sync may have lost earlier
    /// writes. A file that cannot be a segment is deleted, so that a snapshot can use the space.
    /// </summary>
    private void StartAgain()
    {
        zeroed = 0;
        if (SufficesAsItIs)
            lengthBytes = file!.Length;
        if (file is null || file.Length == lengthBytes)
            return;
        file.Dispose();
        file = null;
        isReused = false;
        try
        {
            disk.Delete(WalFileNames.Spare);
        }
        catch (Exception e) when (RetryPause.MayPass(e))
        {
            // The next attempt uses the same file.
            pause.Failed(e);
        }
    }

    private void Discard()
    {
        file!.Dispose();
        file = null;
        isReused = false;
        disk.Delete(WalFileNames.Spare);
        disk.SyncDirectory();
    }
}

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
/// </remarks>
internal sealed class SpareSegment : IDisposable
{
    /// <summary>The step for a reused file. A commit that arrives during a step waits for it, so it is small.</summary>
    private const int SmallStepBytes = 64 << 10;

    private readonly IDisk disk;
    private readonly StorageOptions options;
    private readonly Func<long, long, bool, long> chooseLength;
    private readonly byte[] zeros;
    private readonly RetryPause pause;
    private IOException? keptFree;
    private IDiskFile? file;
    private long reusedBytes;
    private long lengthBytes;
    private long leastBytes;
    private long zeroed;

    /// <remarks>The length is chosen from the reused bytes, the free bytes, and whether an append waits.</remarks>
    public SpareSegment(IDisk disk, StorageOptions options, Func<long, long, bool, long> chooseLength)
    {
        (this.disk, this.options, this.chooseLength) = (disk, options, chooseLength);
        (leastBytes, lengthBytes) = (options.SegmentBytesMin, options.SegmentBytes);
        pause = new RetryPause(options.Time);
        zeros = new byte[Math.Min(options.BackgroundStepBytes, lengthBytes)];
        if (disk.Exists(WalFileNames.Spare))
            Reuse();
    }

    /// <summary>Whether there is a file, ready or not.</summary>
    public bool Exists => file is not null;

    /// <summary>Whether the file is ready.</summary>
    public bool IsReady => file is not null && zeroed == lengthBytes;

    /// <summary>The error of the last attempt to prepare the file; null if it succeeded.</summary>
    public Exception? Problem => pause.Problem ?? keptFree;

    /// <summary>Whether the file can become a segment on a full disk.</summary>
    public bool HasItsBlocks => reusedBytes >= leastBytes || IsReady;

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

    /// <summary>
    /// Fills the next part of the file with zeros, durably. Returns false if no part is due, and after a failure, until
    /// the pause is over.
    /// </summary>
    /// <param name="share">
    /// The share of a reused file that is due, from 0 to 1. All of a new one is, since the disk may fill at any time.
    /// </param>
    /// <param name="keepFree">The space in bytes that a new file must leave free on the disk.</param>
    public bool TryStep(double share, long keepFree)
    {
        bool isPaced = reusedBytes == lengthBytes && Problem is null && share < 1;
        long due = isPaced ? (long)(share * lengthBytes) / SmallStepBytes * SmallStepBytes : lengthBytes;
        return due > zeroed && TryFill(Math.Min(due, zeroed + zeros.Length), keepFree, isAwaited: false);
    }

    /// <summary>Fills the file, to at least a length. Returns false after a failure, until the pause ends.</summary>
    public bool TryFinish(long neededBytes = 0)
    {
        leastBytes = Math.Clamp((neededBytes + 4095) / 4096 * 4096, leastBytes, options.SegmentBytes);
        lengthBytes = Math.Max(lengthBytes, leastBytes);
        return IsReady || TryFill(long.MaxValue, keepFree: 0, isAwaited: true);
    }

    /// <summary>Returns the file, which must be ready. The caller owns it, and must rename it.</summary>
    public IDiskFile Take()
    {
        if (!IsReady)
            throw new InvalidOperationException("A segment is taken before it is ready.");
        IDiskFile taken = file!;
        file = null;
        (leastBytes, lengthBytes) = (options.SegmentBytesMin, options.SegmentBytes);
        zeroed = reusedBytes = 0;
        return taken;
    }

    public void Dispose() => file?.Dispose();

    private void Reuse()
    {
        file = disk.Open(WalFileNames.Spare);
        reusedBytes = file.Length;
        if (reusedBytes > options.SegmentBytes || (reusedBytes > leastBytes && reusedBytes % WalFrame.SectorBytes != 0))
            Discard();
    }

    private bool TryFill(long end, long keepFree, bool isAwaited)
    {
        if (!pause.IsOver)
            return false;

        // A file that a failure has left keeps its planned length, so that all of it is zeroed.
        if (zeroed == 0 && (file is null ? !disk.Exists(WalFileNames.Spare) : pause.Problem is null))
            lengthBytes = LengthFor(disk.FreeBytes, isAwaited);
        bool isKept = keepFree > 0 && file is null && disk.FreeBytes < keepFree + lengthBytes;
        keptFree = isKept
            ? keptFree ?? new IOException("No space left, except what is reserved for a snapshot.")
            : null;
        if (isKept)
            return false;
        try
        {
            FillWithinQuota(end, isAwaited);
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

    private long LengthFor(long freeBytes, bool isAwaited) =>
        Math.Clamp(chooseLength(reusedBytes, freeBytes, isAwaited), leastBytes, options.SegmentBytes);

    /// <summary>A quota may show only in a refused write. The length reached by then is the real free space.</summary>
    /// <remarks>
    /// Such a voter cannot use its reserve, and has no room for a second segment if the quota is 64 to 74 MiB.
    /// </remarks>
    private void FillWithinQuota(long end, bool isAwaited)
    {
        try
        {
            Fill(end);
        }
        catch (IOException) when (file?.Length is { } reached && reached < lengthBytes && disk.FreeBytes >= lengthBytes)
        {
            long fitting = LengthFor(reached - reusedBytes, isAwaited);
            if (fitting > reached || reached == reusedBytes)
                throw;
            Discard();
            (zeroed, lengthBytes) = (0, fitting);
            Fill(fitting);
        }
    }

    private void Fill(long end)
    {
        end = Math.Min(end, lengthBytes);
        file ??= disk.Exists(WalFileNames.Spare) ? disk.Open(WalFileNames.Spare) : disk.Create(WalFileNames.Spare);
        for (long at = zeroed; at < end; at += zeros.Length)
            file.Write(at, zeros.AsSpan(0, (int)Math.Min(zeros.Length, end - at)));
        file.DataSync();
        zeroed = end;
    }

    /// <summary>
    /// Begins again after a failure. The whole file is filled again, because a failed sync may have lost earlier
    /// writes. A reused file keeps its length. An incomplete new one is deleted, so that a snapshot can use the space.
    /// </summary>
    private void StartAgain()
    {
        zeroed = 0;
        if (reusedBytes >= leastBytes && file!.Length % WalFrame.SectorBytes == 0)
            lengthBytes = file.Length;
        if (file is null || file.Length == lengthBytes)
            return;
        try
        {
            Discard(durably: false);
        }
        catch (Exception e) when (RetryPause.MayPass(e))
        {
            // The next attempt uses the same file.
            pause.Failed(e);
        }
    }

    private void Discard(bool durably = true)
    {
        file!.Dispose();
        (file, reusedBytes) = (null, 0);
        disk.Delete(WalFileNames.Spare);
        if (durably)
            disk.SyncDirectory();
    }
}

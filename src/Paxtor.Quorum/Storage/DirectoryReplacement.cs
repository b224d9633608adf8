using System.Globalization;
using System.Text;

namespace Paxtor.Quorum.Storage;

/// <summary>
/// Replaces all files of a voter at once, and keeps the old ones beside the new ones under other names.
/// </summary>
/// <remarks>
/// A crash at any time leaves the old files or the new ones in use. First the new files are written with the prefix
/// <see cref="NewPrefix"/>. Then the file <see cref="Plan"/> gets its name: from here on, the new files count. At last
/// the files are renamed. If that is interrupted, the next start of the voter continues with it (<see cref="Finish"/>).
/// </remarks>
internal static class DirectoryReplacement
{
    private const string Plan = "replace";
    private const string Temporary = "replace.tmp";
    private const string NewPrefix = "new-";
    private const int PlanBytesMax = 1 << 20;

    /// <summary>The prefix of old files. The time of the replacement follows.</summary>
    private const string OldPrefix = "before-";

    /// <summary>Deletes what an interrupted replacement has written, and opens a disk for the new files.</summary>
    /// <param name="disk">The directory. It must be locked.</param>
    public static IDisk Begin(IDisk disk)
    {
        disk.SyncDirectory();
        Finish(disk);
        if (disk.Exists(Plan))
            throw new StorageException(
                $"{disk.Directory} contains a file '{Plan}' of another program, and recovery needs that file name. "
                    + "Move it elsewhere."
            );
        DeleteUnused(disk);
        return new PrefixedDisk(disk, NewPrefix);
    }

    /// <summary>Replaces the old files by the new ones, durably. The new files themselves must be durable.</summary>
    /// <param name="disk">The directory. It must be locked.</param>
    /// <param name="now">The time, for the names of the old files.</param>
    /// <returns>The prefix that the old files have now.</returns>
    public static string Commit(IDisk disk, DateTimeOffset now)
    {
        IReadOnlyList<string> names = disk.List();
        string time = now.UtcDateTime.ToString("yyyyMMdd'T'HHmmss'Z'", CultureInfo.InvariantCulture);
        string prefix = $"{OldPrefix}{time}-";
        for (int i = 2; names.Any(n => n.StartsWith(prefix, StringComparison.Ordinal)); i++)
            prefix = string.Create(CultureInfo.InvariantCulture, $"{OldPrefix}{time}.{i}-");

        // The list is needed after a crash: then some of these names may belong to new files already.
        IEnumerable<string> old = names.Where(VoterFiles.IsOwn);
        using (IDiskFile file = disk.Create(Temporary))
        {
            file.Write(0, Encoding.UTF8.GetBytes(string.Join('\n', [prefix, .. old])));
            file.DataSync();
        }

        // The new files must have their names before the plan has its own.
        disk.SyncDirectory();
        disk.Rename(Temporary, Plan);
        Finish(disk);
        return prefix;
    }

    /// <summary>The identity in the new files, if a replacement was interrupted after its plan was written.</summary>
    public static StoredIdentity? FindNewIdentity(IDisk disk)
    {
        if (ReadPlan(disk) is null)
            return null;
        using PrefixedDisk added = new(disk, NewPrefix);
        return IdentityStore.Load(added) ?? IdentityStore.Load(disk);
    }

    /// <summary>Deletes the new files of an interrupted replacement. Call <see cref="Finish"/> first.</summary>
    /// <param name="disk">The directory. It must be locked, and its names durable.</param>
    public static void DeleteUnused(IDisk disk)
    {
        foreach (string name in disk.List().Where(static n => n == Temporary || IsNew(n)))
            disk.Delete(name);
    }

    /// <summary>
    /// Continues a replacement that was interrupted after its plan was written. Without one it does nothing.
    /// </summary>
    /// <param name="disk">The directory. It must be locked.</param>
    public static void Finish(IDisk disk)
    {
        if (ReadPlan(disk) is not { } plan)
            return;
        disk.SyncDirectory();
        string[] added = [.. disk.List().Where(IsNew)];
        foreach (string name in plan.AsSpan(1))
        {
            // If the old file has its new name, the file with this name is a new one.
            if (disk.Exists(name) && !disk.Exists(plan[0] + name))
                disk.Rename(name, plan[0] + name);
        }

        disk.SyncDirectory();
        foreach (string name in added)
            disk.Rename(name, name[NewPrefix.Length..]);
        disk.SyncDirectory();
        disk.Delete(Plan);
        disk.SyncDirectory();
    }

    private static bool IsNew(string name) =>
        name.StartsWith(NewPrefix, StringComparison.Ordinal) && VoterFiles.IsOwn(name[NewPrefix.Length..]);

    /// <summary>Returns the prefix of the old files, then their names. Null if there is no plan.</summary>
    private static string[]? ReadPlan(IDisk disk)
    {
        if (!disk.Exists(Plan))
            return null;
        using IDiskFile file = disk.Open(Plan);
        byte[] bytes = new byte[Math.Min(file.Length, PlanBytesMax)];
        string[] lines = Encoding.UTF8.GetString(bytes, 0, file.Read(0, bytes)).Split('\n');
        if (
            file.Length <= PlanBytesMax
            && lines[0].StartsWith(OldPrefix, StringComparison.Ordinal)
            && lines[0][^1] == '-'
        )
            return lines;

        // Without new files, it is a file of another program that happens to have this name.
        return disk.List().Any(IsNew)
            ? throw new StorageDamagedException(disk.Directory, Plan, 0, "it is not a recovery plan")
            : null;
    }
}

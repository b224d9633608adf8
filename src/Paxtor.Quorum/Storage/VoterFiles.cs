namespace Paxtor.Quorum.Storage;

/// <summary>
/// The exact names of a voter's files. A data directory may have other files too, which are never deleted or renamed.
/// </summary>
internal static class VoterFiles
{
    /// <summary>A file that reserves space for a full disk. Its content has no meaning.</summary>
    public const string Reserve = "reserve";

    /// <summary>A note for people about the restore that made the directory.</summary>
    public const string RestoreNote = "restored.txt";

    private const string TemporarySuffix = ".tmp";

    /// <summary>Whether a file is one of a voter's current files, complete or not.</summary>
    public static bool IsOwn(string name) =>
        name is Reserve or RestoreNote or WalFileNames.Spare
        || IsReplacedWhole(name)
        || IsTemporary(name)
        || WalFileNames.TryParse(name, out _)
        || WalFileNames.IsTorn(name);

    /// <summary>Whether a file is left from an interrupted write. The spare segment is reused, so it is not.</summary>
    public static bool IsTemporary(string name) =>
        name.EndsWith(TemporarySuffix, StringComparison.Ordinal) && IsReplacedWhole(name[..^TemporarySuffix.Length]);

    private static bool IsReplacedWhole(string name) =>
        name is IdentityStore.Name or MemberKey.FileName || SnapshotFormat.TryParse(name, out _, out _);

    /// <summary>Writes a small file durably. After a crash, it is as before or has all the new bytes.</summary>
    public static void Replace(IDisk disk, string name, ReadOnlySpan<byte> bytes)
    {
        string temporary = name + TemporarySuffix;
        if (disk.Exists(temporary))
            disk.Delete(temporary);
        using (IDiskFile file = disk.Create(temporary))
        {
            file.Write(0, bytes);
            file.DataSync();
        }

        disk.Rename(temporary, name);
        disk.SyncDirectory();
    }
}

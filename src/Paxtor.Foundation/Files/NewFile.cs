using System.Security.Cryptography;
using Paxtor.Foundation.Unix;

namespace Paxtor.Foundation.Files;

/// <summary>Writes a file that must not exist yet, such as a backup or a secret.</summary>
internal static class NewFile
{
    /// <summary>
    /// Writes a file that other users cannot read. It gets its name when it is complete and durable. A failure leaves
    /// nothing; a crash may leave <c>path.RANDOM.tmp</c>.
    /// </summary>
    /// <exception cref="IOException">The file exists, or cannot be written or synced.</exception>
    public static void Write(string path, Action<Stream> write)
    {
        if (Path.Exists(path))
            throw new IOException($"The file {path} already exists, and was not overwritten. Choose another name.");
        string temporary = $"{path}.{RandomNumberGenerator.GetHexString(8, lowercase: true)}.tmp";
        FileStream file = OwnerOnly.OpenFile(temporary, FileMode.CreateNew, FileAccess.Write, FileShare.None);
        try
        {
            using (file)
            {
                write(file);
                DiskSync.All(file);
            }

            // On Unix, File.Move checks and then renames, so it may replace what another writer has just created.
            if (OperatingSystem.IsWindows() || Libc.Link(temporary, path) != 0)
                File.Move(temporary, path, overwrite: false);
        }
        finally
        {
            File.Delete(temporary);
        }

        try
        {
            DiskSync.Directory(Path.GetDirectoryName(Path.GetFullPath(path))!);
        }
        catch (IOException e) when (IsNeverSynced(e))
        {
            // The content is durable, and nothing more can be done for the name.
        }
        catch (IOException)
        {
            File.Delete(path);
            throw;
        }
    }

    /// <summary>
    /// Whether the user may write to a directory but not read it (EACCES), or its file system syncs only files, as some
    /// network shares do (EINVAL, ENOTSUP).
    /// </summary>
    private static bool IsNeverSynced(IOException error) =>
        error.HResult is 13 or 22 || error.HResult == (OperatingSystem.IsLinux() ? 95 : 45);
}

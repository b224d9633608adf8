using System.Formats.Tar;
using System.IO.Compression;

namespace Paxtor.Fixtures;

/// <summary>
/// Data directories as a tar file in Brotli. A log has 64 MiB of zeros, of which gzip would leave 64 KiB.
/// </summary>
public static class DataArchive
{
    public const string FileName = "data.tar.br";

    /// <summary>Packs the directories of running voters, as a crash would leave them.</summary>
    public static void Pack(string folder, string archive)
    {
        using BrotliStream packed = new(File.Create(archive), new BrotliCompressionOptions { Quality = 9 });
        using TarWriter tar = new(packed, TarEntryFormat.Ustar);
        foreach (string file in Directory.GetFiles(folder, "*", SearchOption.AllDirectories).Order())
        {
            // The voter holds it, and it has no data.
            if (Path.GetFileName(file) == "LOCK")
                continue;
            using FileStream data = new(file, FileMode.Open, FileAccess.Read, FileShare.ReadWrite);
            tar.WriteEntry(
                new UstarTarEntry(TarEntryType.RegularFile, Path.GetRelativePath(folder, file)) { DataStream = data }
            );
        }
    }

    /// <summary>Unpacks an archive. Zeros become holes, so they cost no writes.</summary>
    public static void Unpack(string archive, string folder)
    {
        using TarReader tar = new(new BrotliStream(File.OpenRead(archive), CompressionMode.Decompress));
        byte[] buffer = new byte[64 << 10];
        while (tar.GetNextEntry() is { } entry)
        {
            string path = Path.Combine(folder, entry.Name);
            Directory.CreateDirectory(Path.GetDirectoryName(path)!);
            using FileStream file = File.Create(path);
            if (!OperatingSystem.IsWindows())
                File.SetUnixFileMode(file.SafeFileHandle, UnixFileMode.UserRead | UnixFileMode.UserWrite);
            file.SetLength(entry.Length);
            while (entry.DataStream?.Read(buffer) is > 0 and int count)
            {
                if (buffer.AsSpan(0, count).ContainsAnyExcept((byte)0))
                    file.Write(buffer, 0, count);
                else
                    file.Position += count;
            }
        }
    }
}

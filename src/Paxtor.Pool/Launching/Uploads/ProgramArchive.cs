using System.Formats.Tar;
using System.IO.Compression;

namespace Paxtor.Pool.Launching;

/// <summary>Files of the worker's program, as a tar.</summary>
/// <param name="Content">The archive.</param>
/// <param name="FileBytes">The length of its files.</param>
internal sealed record ProgramArchive(byte[] Content, long FileBytes)
{
    private const UnixFileMode Mode = UnixFileMode.UserRead | UnixFileMode.UserWrite;

    public static ProgramArchive Of(IEnumerable<(string Name, byte[] Content)> files, bool isCompressed)
    {
        using MemoryStream archive = new();
        long fileBytes = 0;
        using (Stream output = isCompressed ? new GZipStream(archive, CompressionLevel.Optimal) : archive)
        using (TarWriter tar = new(output, TarEntryFormat.Ustar, leaveOpen: true))
        {
            foreach ((string name, byte[] content) in files)
            {
                using MemoryStream data = new(content);
                tar.WriteEntry(new UstarTarEntry(TarEntryType.RegularFile, name) { DataStream = data, Mode = Mode });
                fileBytes += content.Length;
            }
        }

        return new ProgramArchive(archive.ToArray(), fileBytes);
    }

    /// <summary>Returns the share of <see cref="FileBytes"/> that the first bytes of the archive stand for.</summary>
    public long FileBytesIn(long archiveBytes) =>
        FileBytes * Math.Clamp(archiveBytes, 0, Content.Length) / Content.Length;
}

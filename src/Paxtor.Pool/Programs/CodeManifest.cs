using System.Security.Cryptography;
using System.Text;
using Paxtor.Foundation.Wire;
using Paxtor.Processes;

namespace Paxtor.Pool.Programs;

/// <summary>
/// Lists the files of the master's application that workers do not have. Fields: 1 version of the runtime, 2 platform,
/// 3 entry assembly. Then for each file: 4 kind, 5 path, 6 hash, 7 length, 8 platform.
/// </summary>
internal sealed class CodeManifest : IBuiltInPayload<CodeManifest>
{
    /// <summary>The version of .NET that the master runs on.</summary>
    public required Version Runtime { get; init; }

    /// <summary>The master's platform, as a runtime identifier.</summary>
    public required string Platform { get; init; }

    /// <summary>The simple name of the entry assembly. Empty if there is none.</summary>
    public required string Entry { get; init; }

    /// <summary>See <see cref="DependencyList.IsPortable"/>.</summary>
    public bool IsPortable { get; init; }

    /// <summary>Whether the entry assembly loads only on the master's kind of processor.</summary>
    public bool NeedsProcessor { get; init; }

    public required IReadOnlyList<CodeFile> Files { get; init; }

    /// <summary>A hash of all files. Equal for the same files.</summary>
    public string Hash => Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(Listing)));

    private string Listing => string.Concat(Files.Select(static f => $"{f.Hash} {f.Path}\n"));

    void IBuiltInPayload.Write(PayloadWriter writer)
    {
        writer.Write(CodeManifestProto.RuntimeField, Runtime.ToString());
        writer.Write(CodeManifestProto.PlatformField, Platform);
        writer.Write(CodeManifestProto.EntryField, Entry);
        foreach (CodeFile file in Files)
        {
            writer.Write(CodeManifestProto.KindField, (int)file.Kind);
            writer.Write(CodeManifestProto.PathField, file.Path);
            writer.Write(CodeManifestProto.HashField, file.Hash);
            writer.Write(CodeManifestProto.LengthField, file.Length);
            writer.Write(CodeManifestProto.FilePlatformField, file.Platform);
        }

        if (IsPortable)
            writer.Write(CodeManifestProto.IsPortableField, IsPortable);
        if (NeedsProcessor)
            writer.Write(CodeManifestProto.NeedsProcessorField, NeedsProcessor);
        // For protocol 2: without it, a member fetches the files one by one.
        writer.Write(CodeManifestProto.CanPackField, true);
    }

    static CodeManifest IBuiltInPayload<CodeManifest>.Read(PayloadReader reader)
    {
        Version? runtime = Version.TryParse(reader.Find(CodeManifestProto.RuntimeField, ""), out var v) ? v : null;
        string platform = reader.Find(CodeManifestProto.PlatformField, "");
        string entry = reader.Find(CodeManifestProto.EntryField, "");
        string path = "";
        string hash = "";
        int kind = 0;
        long length = 0;
        bool isPortable = false;
        bool needsProcessor = false;
        List<CodeFile> files = [];
        while (reader.Next(out int field))
        {
            switch (field)
            {
                case CodeManifestProto.KindField:
                    kind = reader.Read<int>();
                    break;
                case CodeManifestProto.PathField:
                    path = reader.Read<string>();
                    break;
                case CodeManifestProto.HashField:
                    hash = reader.Read<string>();
                    break;
                case CodeManifestProto.LengthField:
                    length = reader.Read<long>();
                    break;
                // For protocol 2: it ends the entries of symbols and of other builds with fields of their own.
                case CodeManifestProto.FilePlatformField
                or CodeManifestProto.SymbolsPlatformField
                or CodeManifestProto.OtherPlatformField:
                    files.Add(Sound(new CodeFile((CodeFileKind)kind, path, hash, length, reader.Read<string>())));
                    break;
                case CodeManifestProto.IsPortableField:
                    isPortable = reader.Read<bool>();
                    break;
                case CodeManifestProto.NeedsProcessorField:
                    needsProcessor = reader.Read<bool>();
                    break;
                default:
                    reader.Skip();
                    break;
            }
        }

        if (runtime is null || platform is null || entry is null)
            throw new WireFormatException("a manifest is missing its runtime version, platform or program");
        return new CodeManifest
        {
            Runtime = runtime,
            Platform = platform,
            Entry = entry,
            IsPortable = isPortable,
            NeedsProcessor = needsProcessor,
            Files = files,
        };
    }

    // Hash and path are used as file names, so they must not lead to another directory.
    private static CodeFile Sound(CodeFile file)
    {
        // A string may be null.
        bool isSound =
            file is { Hash.Length: 64, Path.Length: > 0, Platform: not null, Length: >= 0 }
            && file.Hash.All(char.IsAsciiHexDigitLower)
            && Enum.IsDefined(file.Kind)
            && file.Path.Split('/')
                .All(static p => p.Length > 0 && p is not ("." or "..") && p.IndexOfAny(['\\', ':', '\0']) < 0);
        return isSound ? file : throw new WireFormatException("a file entry in a manifest is invalid");
    }
}

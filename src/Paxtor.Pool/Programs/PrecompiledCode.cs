using System.Buffers.Binary;
using System.Reflection.PortableExecutable;

namespace Paxtor.Pool.Programs;

/// <summary>
/// Turns a ReadyToRun assembly of another platform into a plain one. It still contains all its IL, but .NET refuses to
/// load it. Each assembly of ASP.NET Core is one, so a web application has no other copy even of the logging library
/// that a worker needs. Only headers change (ECMA-335, II.25).
/// </summary>
internal static class PrecompiledCode
{
    private const int CorFlagsOffset = 16;
    private const int NativeHeaderOffset = 64;
    private const int DirectoryBytes = 8;
    private const int DebugDirectory = 6;
    private const int CorDirectory = 14;

    /// <summary>Whether an assembly has code for another platform. False if the given platform is unknown.</summary>
    public static bool IsForeign(PEHeaders headers, string platform)
    {
        // ReadyToRun combines the processor with a number for the system.
        int system = RuntimeIds.SystemOf(platform) switch
        {
            "linux" => 0x7B79,
            "osx" => 0x4644,
            _ => 0,
        };
        return headers.CorHeader is { ManagedNativeHeaderDirectory.Size: > 0 }
            && MachineOf(platform) is { } machine
            && (int)headers.CoffHeader.Machine != ((int)machine ^ system);
    }

    /// <summary>Changes an assembly if <see cref="IsForeign"/> holds.</summary>
    public static void RemoveIfForeign(byte[] image, string platform)
    {
        PEHeaders headers = new(new MemoryStream(image));
        if (!IsForeign(headers, platform))
            return;
        // Only an image with a 32-bit header can be for any processor.
        bool isWide = headers.PEHeader!.Magic == PEMagic.PE32Plus;
        Machine machine = isWide ? MachineOf(platform)!.Value : Machine.I386;
        BinaryPrimitives.WriteUInt16LittleEndian(image.AsSpan(headers.CoffHeaderStartOffset), (ushort)machine);

        Span<byte> cor = image.AsSpan(headers.CorHeaderStartOffset);
        BinaryPrimitives.WriteInt32LittleEndian(cor[CorFlagsOffset..], (int)CorFlags.ILOnly);
        cor.Slice(NativeHeaderOffset, DirectoryBytes).Clear();

        // An assembly without native code must not have its relocations and exception tables.
        Span<byte> directories = image.AsSpan(headers.PEHeaderStartOffset + (isWide ? 112 : 96));
        for (int i = 0; i < CorDirectory; i++)
        {
            if (i != DebugDirectory)
                directories.Slice(i * DirectoryBytes, DirectoryBytes).Clear();
        }
    }

    private static Machine? MachineOf(string platform) =>
        RuntimeIds.ProcessorOf(platform) switch
        {
            "x64" => Machine.Amd64,
            "arm64" => Machine.Arm64,
            _ => null,
        };
}

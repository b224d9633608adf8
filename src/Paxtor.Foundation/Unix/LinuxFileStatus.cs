using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;

namespace Paxtor.Foundation.Unix;

/// <summary><c>struct statx</c>, which is the same on all architectures. Linux only.</summary>
[StructLayout(LayoutKind.Explicit, Size = 256)]
internal readonly partial struct LinuxFileStatus
{
    private const int WorkingDirectory = -100;
    private const int EmptyPath = 0x1000;

    /// <summary>Type, links, user, group and inode. Asking for times would make NFS flush the file.</summary>
    private const uint Fields = 0x1 | 0x4 | 0x8 | 0x10 | 0x100;

    /// <summary>
    /// The C library has the function since glibc 2.28 and musl 1.2.5. It is preferred to the system call, because it
    /// also works on kernels before 4.11.
    /// </summary>
    private static readonly bool HasFunction = NativeLibrary.TryGetExport(
        NativeLibrary.GetMainProgramHandle(),
        "statx",
        out _
    );

    [FieldOffset(16)]
    public readonly uint Links;

    [FieldOffset(20)]
    public readonly uint User;

    [FieldOffset(24)]
    public readonly uint Group;

    [FieldOffset(28)]
    private readonly ushort mode;

    [FieldOffset(32)]
    public readonly ulong Inode;

    /// <summary>Whether it is no directory, device, pipe or socket.</summary>
    public bool IsRegularFile => (mode & 0xF000) == 0x8000;

    /// <summary>The number of the system call. For -1, the kernel answers ENOSYS.</summary>
    private static nint Number =>
        RuntimeInformation.ProcessArchitecture switch
        {
            Architecture.X64 => 332,
            Architecture.Arm64 or Architecture.RiscV64 or Architecture.LoongArch64 => 291,
            Architecture.Arm or Architecture.Armv6 => 397,
            Architecture.X86 or Architecture.Ppc64le => 383,
            Architecture.S390x => 379,
            _ => -1,
        };

    /// <summary>Reads the file that a path leads to. Returns the errno, or 0.</summary>
    public static int Read(string path, out LinuxFileStatus status) => Read(WorkingDirectory, path, 0, out status);

    /// <summary>Reads an open file or directory. Returns the errno, or 0.</summary>
    public static int Read(SafeFileHandle file, out LinuxFileStatus status)
    {
        bool isHeld = false;
        try
        {
            file.DangerousAddRef(ref isHeld);
            return Read((int)file.DangerousGetHandle(), "", EmptyPath, out status);
        }
        finally
        {
            if (isHeld)
                file.DangerousRelease();
        }
    }

    private static int Read(int directory, string path, int flags, out LinuxFileStatus status)
    {
        nint result = HasFunction
            ? Function(directory, path, flags, Fields, out status)
            : SystemCall(Number, directory, path, flags, Fields, out status);
        return result == 0 ? 0 : Marshal.GetLastPInvokeError();
    }

    [LibraryImport("libc", EntryPoint = "statx", SetLastError = true, StringMarshalling = StringMarshalling.Utf8)]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static partial int Function(int directory, string path, int flags, uint mask, out LinuxFileStatus status);

    [LibraryImport("libc", EntryPoint = "syscall", SetLastError = true, StringMarshalling = StringMarshalling.Utf8)]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static partial nint SystemCall(
        nint number,
        nint directory,
        string path,
        nint flags,
        nuint mask,
        out LinuxFileStatus status
    );
}

using Microsoft.Win32.SafeHandles;
using Paxtor.Foundation.Unix;

namespace Paxtor.Foundation.Files;

/// <summary>The user and the group that own a file or a directory. Only Linux tells them here.</summary>
/// <param name="User">The id of the user; 0 is root.</param>
/// <param name="Group">The id of the group.</param>
internal readonly record struct FileOwner(uint User, uint Group)
{
    /// <summary>Returns the owner of an open file or directory. Null when the system does not tell it.</summary>
    public static FileOwner? Of(SafeFileHandle file) =>
        OperatingSystem.IsLinux() && LinuxFileStatus.Read(file, out LinuxFileStatus status) == 0
            ? new FileOwner(status.User, status.Group)
            : null;

    /// <summary>Makes this the owner of an open file. Only root may do it; otherwise nothing happens.</summary>
    public void Take(SafeFileHandle file) => _ = Libc.ChangeOwner(file, User, Group);
}

namespace Paxtor.Foundation.Files;

/// <summary>Tells apart errors for which .NET has no type of their own.</summary>
internal static class FileErrors
{
    /// <summary>Whether another process has a file open: EAGAIN of Linux or macOS, or a sharing violation.</summary>
    public static bool IsInUse(IOException error) => error.HResult is 11 or 35 or unchecked((int)0x80070020);
}

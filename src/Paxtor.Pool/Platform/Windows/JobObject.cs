using System.ComponentModel;
using System.Diagnostics;
using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;

namespace Paxtor.Pool.Platform;

/// <summary>A job object of Windows: a process, and all its descendants. None of them can leave it.</summary>
internal sealed partial class JobObject : IDisposable
{
    private const int ProcessIdList = 3;
    private const int ExtendedLimits = 9;
    private const int LimitFlagsOffset = 16;
    private const int NoCrashDialog = 0x400;
    private const int KillOnClose = 0x2000;
    private const nint ThisProcess = -1;
    private const int MaxListed = 4096;

    private readonly SafeWaitHandle handle = Create(0, 0);

    /// <param name="process">A process that has not started others yet.</param>
    /// <param name="killsOnClose">Whether Windows kills them all when this process exits, for any reason.</param>
    /// <exception cref="PoolException">Windows refuses, and the process has not exited.</exception>
    public JobObject(Process process, bool killsOnClose)
    {
        // JOBOBJECT_EXTENDED_LIMIT_INFORMATION
        Span<byte> limits = new byte[Environment.Is64BitProcess ? 144 : 112];
        MemoryMarshal.Write(limits[LimitFlagsOffset..], NoCrashDialog | (killsOnClose ? KillOnClose : 0));
        if (Set(handle, ExtendedLimits, limits, limits.Length) && Assign(handle, process.SafeHandle))
            return;
        Win32Exception error = new();
        if (process.HasExited)
            return;
        handle.Dispose();
        throw new PoolException($"The worker cannot be put into a job object: {error.Message}", error);
    }

    /// <summary>Kills this process, which must be a worker's, even if jobs have left no memory.</summary>
    public static void KillThisProcess() => _ = TerminateProcess(ThisProcess, exitCode: -1);

    /// <summary>Begins to kill all its processes.</summary>
    /// <returns>Whether some of them have not exited yet.</returns>
    public bool Kill() => Terminate(handle, exitCode: -1) && ProcessIds().Count > 0;

    /// <summary>Kills its processes that were started after a time, except for this one.</summary>
    /// <returns>Their number.</returns>
    public int KillYounger(DateTimeOffset since)
    {
        int killed = 0;
        foreach (int id in ProcessIds().Where(static id => id != Environment.ProcessId))
        {
            try
            {
                using Process process = Process.GetProcessById(id);
                // Windows reuses an id at once, but not while a handle is open.
                bool isOwn = Contains(process.SafeHandle, handle, out int contains) && contains != 0;
                if (isOwn && process.StartTime.ToUniversalTime() >= since.UtcDateTime)
                {
                    process.Kill();
                    killed++;
                }
            }
            catch (Exception e) when (e is ArgumentException or InvalidOperationException or Win32Exception)
            {
                // It has just exited.
            }
        }

        return killed;
    }

    public void Dispose() => handle.Dispose();

    private List<int> ProcessIds()
    {
        // JOBOBJECT_BASIC_PROCESS_ID_LIST: the number of processes, the number of those listed, and their ids.
        const int Header = 2 * sizeof(int);
        Span<byte> list = new byte[Header + (MaxListed * nint.Size)];
        // If there are more, this fails but fills the list. The callers repeat their work.
        _ = Query(handle, ProcessIdList, list, list.Length, 0);
        int listed = MemoryMarshal.Read<int>(list[sizeof(int)..]);
        return [.. MemoryMarshal.Cast<byte, nint>(list[Header..])[..listed].ToArray().Select(static id => (int)id)];
    }

    [LibraryImport("kernel32", EntryPoint = "CreateJobObjectW")]
    [DefaultDllImportSearchPaths(DllImportSearchPath.System32)]
    private static partial SafeWaitHandle Create(nint security, nint name);

    [LibraryImport("kernel32", EntryPoint = "SetInformationJobObject", SetLastError = true)]
    [DefaultDllImportSearchPaths(DllImportSearchPath.System32)]
    [return: MarshalAs(UnmanagedType.Bool)]
    private static partial bool Set(SafeHandle job, int kind, ReadOnlySpan<byte> info, int length);

    [LibraryImport("kernel32", EntryPoint = "QueryInformationJobObject")]
    [DefaultDllImportSearchPaths(DllImportSearchPath.System32)]
    [return: MarshalAs(UnmanagedType.Bool)]
    private static partial bool Query(SafeHandle job, int kind, Span<byte> info, int length, nint returned);

    [LibraryImport("kernel32", EntryPoint = "AssignProcessToJobObject", SetLastError = true)]
    [DefaultDllImportSearchPaths(DllImportSearchPath.System32)]
    [return: MarshalAs(UnmanagedType.Bool)]
    private static partial bool Assign(SafeHandle job, SafeHandle process);

    [LibraryImport("kernel32", EntryPoint = "IsProcessInJob")]
    [DefaultDllImportSearchPaths(DllImportSearchPath.System32)]
    [return: MarshalAs(UnmanagedType.Bool)]
    private static partial bool Contains(SafeHandle process, SafeHandle job, out int result);

    [LibraryImport("kernel32", EntryPoint = "TerminateJobObject")]
    [DefaultDllImportSearchPaths(DllImportSearchPath.System32)]
    [return: MarshalAs(UnmanagedType.Bool)]
    private static partial bool Terminate(SafeHandle job, int exitCode);

    [LibraryImport("kernel32")]
    [DefaultDllImportSearchPaths(DllImportSearchPath.System32)]
    [return: MarshalAs(UnmanagedType.Bool)]
    private static partial bool TerminateProcess(nint process, int exitCode);
}

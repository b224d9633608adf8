using System.Runtime.InteropServices;

namespace Paxtor.Bench.Cloud;

/// <summary>
/// Delays each <c>fsync</c> and <c>fdatasync</c> of the calling thread and the processes that it starts, through a
/// seccomp filter. A preloaded library would miss etcd, which does not use libc.
/// </summary>
internal static class SlowSyncs
{
    private const int SetFilter = 1;

    /// <summary>A listener is notified, no signal restarts a wait, and the processor may still speculate.</summary>
    private const int Flags = 8 | 32 | 4;
    private const uint Receive = 0xc0502100;
    private const uint Send = 0xc0182101;
    private const int NoSuchCall = 2;

    public static void Enter(TimeSpan delay)
    {
        (int seccomp, uint fsync, uint fdatasync) =
            RuntimeInformation.ProcessArchitecture == Architecture.X64 ? (317, 74u, 75u) : (277, 82u, 83u);
        const ushort loadNumber = 0x20,
            jumpIfEqual = 0x15,
            answer = 0x06;
        const uint allow = 0x7fff0000,
            notify = 0x7fc00000;
        ReadOnlySpan<ulong> steps =
        [
            Step(loadNumber, 0),
            Step(jumpIfEqual, fsync, skip: 2),
            Step(jumpIfEqual, fdatasync, skip: 1),
            Step(answer, allow),
            Step(answer, notify),
        ];
        ulong[] filter = GC.AllocateArray<ulong>(steps.Length, pinned: true);
        steps.CopyTo(filter);
        int listener = Kernel.Check(
            Kernel.Call(seccomp, SetFilter, Flags, [filter.Length, Marshal.UnsafeAddrOfPinnedArrayElement(filter, 0)])
        );
        GC.KeepAlive(filter);

        // Both messages begin with the id of the call. The flag at byte 20 lets it run.
        DelayLine.Start(
            listener,
            delay,
            () => Exchange(listener, Receive, new byte[80]),
            call => Exchange(listener, Send, [.. call.AsSpan(0, 8), .. new byte[12], 1, 0, 0, 0])
        );
    }

    private static ulong Step(ushort code, uint operand, byte skip = 0) =>
        code | ((ulong)skip << 16) | ((ulong)operand << 32);

    /// <summary>Returns the message, or null if the process of the call was killed or interrupted.</summary>
    private static byte[]? Exchange(int listener, uint request, byte[] message)
    {
        int result = Kernel.Control(listener, request, message);
        if (result < 0 && Marshal.GetLastPInvokeError() == NoSuchCall)
            return null;
        Kernel.Check(result);
        return message;
    }
}

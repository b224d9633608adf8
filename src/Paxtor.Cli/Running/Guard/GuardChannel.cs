using System.Runtime.InteropServices;
using Paxtor.Foundation.Unix;

namespace Paxtor.Cli.Running;

/// <summary>
/// One end of the socket between <c>paxtor lock</c> and its guard. Calls block. One thread sends at a time.
/// </summary>
internal sealed class GuardChannel(int descriptor) : IDisposable
{
    public int Descriptor => descriptor;

    /// <summary>Sends a message. If the other process is gone, <see cref="TryReceive"/> reports it.</summary>
    public void Send(GuardMessageKind kind, long first = 0, long second = 0) =>
        Write(MemoryMarshal.AsBytes<long>([(long)kind, first, second]));

    /// <summary>Sends <see cref="GuardMessageKind.Start"/> and the command.</summary>
    public void SendCommand(IReadOnlyList<string> arguments, IEnumerable<string> environment)
    {
        byte[] texts = OsText.Encode(string.Join('\0', arguments.Concat(environment)));
        Send(GuardMessageKind.Start, arguments.Count, texts.Length);
        Write(texts);
    }

    /// <summary>Waits for a message. Returns false if the other process is gone.</summary>
    public bool TryReceive(out GuardMessage message)
    {
        Span<long> fields = stackalloc long[3];
        bool isComplete = Read(MemoryMarshal.AsBytes(fields));
        message = new GuardMessage((GuardMessageKind)fields[0], fields[1], fields[2]);
        return isComplete;
    }

    /// <summary>Reads the command that follows <see cref="GuardMessageKind.Start"/>.</summary>
    /// <returns>False if the other process is gone.</returns>
    public bool TryReceiveCommand(GuardMessage start, out string[] arguments, out string[] environment)
    {
        (arguments, environment) = ([], []);
        byte[] bytes = new byte[start.Second];
        if (!Read(bytes))
            return false;
        string[] texts = OsText.Decode(bytes).Split('\0');
        (arguments, environment) = (texts[..(int)start.First], texts[(int)start.First..]);
        return true;
    }

    public void Dispose() => _ = Libc.Close(descriptor);

    private bool Read(Span<byte> bytes)
    {
        while (!bytes.IsEmpty)
        {
            nint count = Libc.Read(descriptor, bytes, bytes.Length);
            if (count > 0)
                bytes = bytes[(int)count..];
            else if (count == 0 || Marshal.GetLastPInvokeError() != Libc.Interrupted)
                return false;
        }

        return true;
    }

    private void Write(ReadOnlySpan<byte> bytes)
    {
        while (!bytes.IsEmpty)
        {
            nint count = Libc.Write(descriptor, bytes, bytes.Length);
            if (count >= 0)
                bytes = bytes[(int)count..];
            else if (Marshal.GetLastPInvokeError() != Libc.Interrupted)
                return;
        }
    }
}

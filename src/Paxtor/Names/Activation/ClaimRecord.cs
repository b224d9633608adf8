using Paxtor.Coordination;
using Paxtor.Foundation.Wire;
using Paxtor.Processes;
using Paxtor.Store;

namespace Paxtor.Names;

/// <summary>The value of a claim: the process that has the name. Protobuf, so that fields can be added.</summary>
/// <param name="Pid">The process.</param>
/// <param name="Class">The name of its class, as nodes send it.</param>
/// <param name="SinceMs">
/// The time of the claim: milliseconds since 1970 by its node's clock. Only informational.
/// </param>
/// <param name="Restarts">The number of restarts before, as far as its node knows. Only for permanent names.</param>
internal sealed record ClaimRecord(Pid Pid, string Class, long SinceMs, int Restarts)
{
    /// <summary>The limit for a count that is read, so that it can still grow.</summary>
    private const int MaxRestarts = 1_000_000_000;

    public byte[] Encode()
    {
        ProtoWriter writer = new(128);
        PidCodec.Write(writer, ClaimProto.PidField, Pid);
        new ClaimProto(@class: Class, since: SinceMs, restarts: Restarts).Write(writer);
        return writer.Written.ToArray();
    }

    /// <exception cref="ForeignValueException">The value was not written by Paxtor.</exception>
    public static ClaimRecord Decode(KeyValue claim)
    {
        try
        {
            ClaimProto read = ClaimProto.Read(claim.Value.Span);
            return PidCodec.Read(read.Pid) is { Node.Length: > 0 } pid
                ? new(pid, read.Class, StoredTime.Check(read.Since), (int)Math.Clamp(read.Restarts, 0, MaxRestarts))
                : throw new WireFormatException("a claim has no pid");
        }
        catch (WireFormatException e)
        {
            throw new ForeignValueException(claim.Key.ToString(), e);
        }
    }
}

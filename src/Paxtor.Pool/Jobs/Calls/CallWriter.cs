using Paxtor.Foundation.Wire;
using Paxtor.Pool.Values;

namespace Paxtor.Pool.Jobs;

/// <summary>
/// Writes the call of a job, or a part that many calls share. Takes large values out of it, and writes references
/// instead.
/// </summary>
internal sealed class CallWriter(JobMethod method, IPayloadSerializer serializer)
{
    private ProtoWriter writer = new(128);
    private LargeValue[]? large;

    /// <summary>The length of the large values that this writer has taken out.</summary>
    private long takenBytes;

    /// <summary>Begins a call.</summary>
    /// <param name="services">The indexes of the arguments that are services of the worker.</param>
    public void WriteMethod(int[] services)
    {
        writer.BytesAlways(JobCallProto.MethodField, method.Descriptor);
        foreach (int index in services)
            writer.UInt64Always(JobCallProto.ServicesField, (ulong)index);
    }

    /// <summary>Writes a value.</summary>
    /// <param name="position">0 for the receiver, and from 1 for the arguments.</param>
    /// <param name="value">The value.</param>
    /// <param name="isShared">Whether many jobs get it.</param>
    /// <exception cref="JobCaptureException">It cannot be written.</exception>
    public void Write(int position, object? value, bool isShared = false)
    {
        int before = writer.Length;
        int start = writer.BeginMessage(position == 0 ? JobCallProto.ReceiverField : JobCallProto.ArgumentsField);
        method.WriteValue(writer, position, value, serializer);
        if (writer.Length - start <= (isShared ? LargeValue.SharedInlineBytesMax : LargeValue.InlineBytesMax))
        {
            writer.EndMessage(start);
            return;
        }

        // The value keeps the buffer, so that it is not copied. The call goes on in another one.
        LargeValue taken = new(writer.WrittenMemory[start..], isReceiver: position == 0, isShared);
        large = [.. large ?? [], taken];
        takenBytes += taken.Bytes.Length;
        ProtoWriter rest = new(512);
        rest.Raw(writer.Written[..before]);
        taken.Reference.Write(rest, JobCallProto.FetchedField);
        writer = rest;
    }

    /// <summary>Adds a value that another writer has written.</summary>
    public void Append(EncodedCall part)
    {
        writer.Raw(part.Bytes);
        if (part.Values is { } values)
            large = large is null ? values : [.. large, .. values];
    }

    public EncodedCall End() => new(writer.Written.ToArray(), large, writer.Length + takenBytes);
}

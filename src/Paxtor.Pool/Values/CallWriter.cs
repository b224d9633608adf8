using Paxtor.Foundation.Wire;
using Paxtor.Processes;

namespace Paxtor.Pool.Values;

/// <summary>Writes the call of a job. Takes large arguments out of it, and writes references instead.</summary>
/// <param name="isShared">Whether it is a part that many jobs share.</param>
internal sealed class CallWriter(bool isShared)
{
    private List<LargeValue>? large;

    /// <summary>The writer. <see cref="TakeOut"/> replaces it.</summary>
    public ProtoWriter Writer { get; private set; } = new(128);

    /// <summary>Takes the last value out of the call if it is large.</summary>
    /// <param name="mark">The length of the call without the value.</param>
    /// <param name="start">The position where the value begins.</param>
    /// <param name="isReceiver">Whether it is the object on which the method is called.</param>
    /// <returns>Whether it was taken out.</returns>
    public bool TakeOut(int mark, int start, bool isReceiver = false)
    {
        if (Writer.Length - start <= (isShared ? LargeValue.SharedInlineBytesMax : LargeValue.InlineBytesMax))
            return false;
        // The value keeps the buffer, so that it is not copied. The call goes on in another one.
        (large ??= []).Add(new LargeValue(Writer.WrittenMemory[start..], isReceiver, isShared));
        ProtoWriter rest = new(512);
        rest.Raw(Writer.Written[..mark]);
        Writer = rest;
        return true;
    }

    /// <summary>Ends the call.</summary>
    /// <param name="before">The shared part with which it begins. Null for none.</param>
    public EncodedCall End(EncodedCall? before)
    {
        large?.ForEach(value => value.Reference.Write(Writer, JobCallProto.FetchedField));
        byte[] bytes = Writer.Written.ToArray();
        long own = bytes.Length - (before?.Bytes.Length ?? 0);
        return large is null
            ? new EncodedCall(bytes, before?.Values, own)
            : new EncodedCall(
                bytes,
                [.. before?.Values ?? [], .. large],
                own + large.Sum(static v => (long)v.Bytes.Length)
            );
    }
}

using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using Paxtor.Pool.Values;
using Paxtor.Serialization;

namespace Paxtor.Pool.Jobs;

/// <summary>
/// Serializes a value of a map only once, for as long as its expression yields the same object. Not thread-safe.
/// </summary>
/// <remarks>
/// Only serializing an object again shows whether its content has changed. If it may have, a small one is serialized
/// for each job. That is too slow for a large one, which is compared at its second use and after its last. The usual
/// buffer, an array of numbers, is compared with a copy of its memory at each use.
/// </remarks>
/// <param name="position">Its position in the call: see <see cref="JobLambda"/>.</param>
/// <param name="mayChange">Whether the map runs code that may change an object between two inputs.</param>
/// <param name="serializer">Writes the value.</param>
internal sealed class RepeatedValue(int position, bool mayChange, IPayloadSerializer serializer)
{
    /// <summary>That of the last job. Null before the first.</summary>
    private JobMethod? method;
    private object? value;
    private EncodedCall? encoded;

    /// <summary>The number of jobs that have got <see cref="encoded"/>.</summary>
    private long uses;

    /// <summary>Whether the content of <see cref="value"/> may change.</summary>
    private bool isMutable;

    /// <summary>The memory of <see cref="value"/> when it was encoded, if it is a mutable array of numbers.</summary>
    private byte[]? memory;

    /// <summary>Whether <see cref="value"/> is serialized for each job.</summary>
    private bool isUnshared;

    /// <summary>Returns the encoding that the next job shares with others. Null if the job must have its own.</summary>
    /// <exception cref="JobCaptureException">It cannot be sent, or jobs have got an outdated value.</exception>
    public EncodedCall? Encode(JobMethod nextMethod, object? next)
    {
        bool isFirst = method is null;
        // This compares structs by their bits. Their Equals may ignore a difference, such as that of 1.0m and 1.00m.
        if (isFirst || !RuntimeHelpers.Equals(value, next))
        {
            CheckUnchanged();
            (method, value) = (nextMethod, next);
            Forget(unshares: false);
            isMutable = next is not null && MayChange(next.GetType());
            // An expression such as Load(++page) may never yield the same object twice.
            if (!isFirst)
                return null;
        }

        if (encoded is not null && isMutable && IsOutdated())
            Forget(unshares: true);
        if (isUnshared)
            return null;
        if (encoded is null)
        {
            encoded = Write();
            memory = isMutable && MemoryOf(value) is { Length: > 0 } numbers ? numbers.ToArray() : null;
        }

        uses++;
        return encoded;
    }

    /// <summary>Call it when no more jobs get the present value.</summary>
    /// <exception cref="JobCaptureException">Jobs may have got an outdated value.</exception>
    public void CheckUnchanged()
    {
        if (uses > 2 && isMutable && memory is null && HasChanged())
            throw new JobCaptureException(
                $"The results of the map of {method} may be wrong: {method!.NameOfValue(position)} has changed while "
                    + "the map read its inputs, but it is too large to be serialized for each job. Assign a new object "
                    + "instead of changing this one, or make it a part of the input."
            );
    }

    // Serializing a query runs it, and it may give other items each time.
    private bool MayChange(Type type) =>
        mayChange ? !ReadOnlyTypes.NeverChanges(type) : CollectionType.Of(type) is { Item: not null, IsLazy: true };

    private void Forget(bool unshares) => (encoded, memory, uses, isUnshared) = (null, null, 0, unshares);

    private bool IsOutdated() =>
        memory is not null
            ? !MemoryOf(value).SequenceEqual(memory)
            : uses == 1 && (encoded!.Values is null || HasChanged());

    /// <summary>Empty for anything but an array of numbers that fits into a span.</summary>
    private static ReadOnlySpan<byte> MemoryOf(object? value) =>
        value is Array { Length: <= int.MaxValue / sizeof(long) } array && array.GetType().GetElementType()!.IsPrimitive
            ? MemoryMarshal.CreateReadOnlySpan(ref MemoryMarshal.GetArrayDataReference(array), Buffer.ByteLength(array))
            : [];

    private bool HasChanged() => !Write().Bytes.AsSpan().SequenceEqual(encoded!.Bytes);

    private EncodedCall Write()
    {
        CallWriter part = new(method!, serializer);
        part.Write(position, value, isShared: true);
        return part.End();
    }
}

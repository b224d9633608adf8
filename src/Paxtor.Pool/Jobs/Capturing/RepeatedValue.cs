using System.Runtime.CompilerServices;
using Paxtor.Pool.Values;
using Paxtor.Serialization;

namespace Paxtor.Pool.Jobs;

/// <summary>
/// Serializes a value of a map only once, for as long as its expression yields the same object. Not thread-safe.
/// </summary>
/// <remarks>
/// Only serializing an object again shows whether its content has changed. If it may have, a small one is serialized
/// for each job. That is too slow for a large one, which is compared at its second use and after its last.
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
            (method, value, encoded, uses, isUnshared) = (nextMethod, next, null, 0, false);
            isMutable = next is not null && MayChange(next.GetType());
            // An expression such as Load(++page) may never yield the same object twice.
            if (!isFirst)
                return null;
        }

        if (uses == 1 && isMutable && (encoded!.Values is null || HasChanged()))
            (encoded, uses, isUnshared) = (null, 0, true);
        if (isUnshared)
            return null;
        uses++;
        return encoded ??= Write();
    }

    /// <summary>Call it when no more jobs get the present value.</summary>
    /// <exception cref="JobCaptureException">Jobs may have got an outdated value.</exception>
    public void CheckUnchanged()
    {
        if (uses > 2 && isMutable && HasChanged())
            throw new JobCaptureException(
                $"The results of the map of {method} may be wrong: {method!.NameOfValue(position)} has changed while "
                    + "the map read its inputs, but it is too large to be serialized for each job. Assign a new object "
                    + "instead of changing this one, or make it a part of the input."
            );
    }

    // Serializing a query runs it, and it may give other items each time.
    private bool MayChange(Type type) =>
        mayChange ? !ReadOnlyTypes.NeverChanges(type) : CollectionType.Of(type) is { Item: not null, IsLazy: true };

    private bool HasChanged() => !Write().Bytes.AsSpan().SequenceEqual(encoded!.Bytes);

    private EncodedCall Write()
    {
        CallWriter part = new(method!, serializer);
        part.Write(position, value, isShared: true);
        return part.End();
    }
}

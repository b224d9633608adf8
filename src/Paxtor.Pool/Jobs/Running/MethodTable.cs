using System.Collections.Concurrent;
using Paxtor.Foundation.Wire;
using Paxtor.Pool.Code;
using Paxtor.Pool.Values;

namespace Paxtor.Pool.Jobs;

/// <summary>
/// Caches the methods that a member was asked to run, by their descriptors. A program has as many as it has lambdas for
/// jobs. Above <see cref="Max"/>, they are looked up each time.
/// </summary>
internal sealed class MethodTable
{
    private const int Max = 10_000;
    private readonly ConcurrentDictionary<byte[], JobMethod> known = new(new ContentComparer());

    /// <param name="call">The call of a job. Its first field is the descriptor.</param>
    /// <param name="code">Finds the job's code.</param>
    /// <exception cref="JobCodeException">The code is missing, or it is another version.</exception>
    /// <exception cref="WireFormatException">The bytes are malformed.</exception>
    public JobMethod Find(ReadOnlySpan<byte> call, CodeSource code)
    {
        ProtoReader reader = new(call);
        if (!reader.Next(out int field) || field != JobCallProto.MethodField)
            throw new WireFormatException("a job does not begin with its method");
        ReadOnlySpan<byte> descriptor = reader.Bytes();
        if (known.GetAlternateLookup<ReadOnlySpan<byte>>().TryGetValue(descriptor, out JobMethod? method))
            return method;
        try
        {
            method = MethodReferenceCodec.ReadMethod(descriptor, code);
        }
        catch (Exception e) when (e is not (JobCodeException or WireFormatException or OutOfMemoryException))
        {
            throw new JobCodeException($"The code of a job could not be loaded: {e.Message}", e);
        }

        if (known.Count < Max)
            known[descriptor.ToArray()] = method;
        return method;
    }
}

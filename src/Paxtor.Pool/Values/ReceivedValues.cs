using Paxtor.Foundation.Wire;
using Paxtor.Processes;

namespace Paxtor.Pool.Values;

/// <summary>
/// Fetches the large arguments of jobs from the nodes that asked for the jobs. Concurrent jobs share a fetch. Keeps the
/// values that many jobs have. Thread-safe.
/// </summary>
/// <remarks>
/// The worker fetches a value instead of being sent it, because only the worker knows which values it has cached.
/// </remarks>
/// <param name="fetch">Reads the value with a hash from a node.</param>
/// <param name="bytesMax">
/// The most bytes that are kept while no job uses them. The value that was used last is kept in any case.
/// </param>
internal sealed class ReceivedValues(Func<string, Guid, IAsyncEnumerable<ReadOnlyMemory<byte>>> fetch, long bytesMax)
{
    private const int SeenMax = 1_024;
    private readonly Lock gate = new();
    private readonly Dictionary<(string Origin, Guid Hash), ReceivedValue> values = [];

    /// <summary>Fetched values that were not kept. A value that comes again is kept from then on.</summary>
    private readonly HashSet<(string Origin, Guid Hash)> seen = [];

    /// <summary>The values that no job uses. The last one was used last.</summary>
    private readonly LinkedList<ReceivedValue> unused = new();
    private long unusedBytes;

    /// <summary>The share of this machine's memory that kept values may take.</summary>
    public static long DefaultBytesMax => GC.GetGCMemoryInfo().TotalAvailableMemoryBytes / 8;

    /// <summary>The number of fetched values, kept or in use.</summary>
    public int Count
    {
        get
        {
            lock (gate)
                return values.Count;
        }
    }

    /// <summary>Returns a value, and fetches it if it is not here. Call <see cref="Return"/> after its use.</summary>
    /// <exception cref="Exception">The value could not be fetched.</exception>
    public async ValueTask<ReceivedValue> TakeAsync(
        string origin,
        ValueReference reference,
        CancellationToken cancellationToken
    )
    {
        (string, Guid) key = (origin, reference.Hash);
        bool isNew = false;
        ReceivedValue? value;
        lock (gate)
        {
            if (!values.TryGetValue(key, out value))
            {
                values[key] = value = new ReceivedValue(key, reference.Length);
                isNew = true;
            }
            else if (value.Jobs == 0)
            {
                unused.Remove(value);
                unusedBytes -= value.Bytes;
            }

            value.Jobs++;
            value.IsKept |= reference.IsShared || (isNew && !Remember(key));
        }

        if (isNew)
            _ = FetchAsync(value);
        try
        {
            await value.Fetched.WaitAsync(cancellationToken).ConfigureAwait(false);
            return value;
        }
        catch
        {
            Return(value);
            throw;
        }
    }

    /// <summary>Ends the use of a value by a job.</summary>
    public void Return(ReceivedValue value)
    {
        lock (gate)
        {
            if (--value.Jobs > 0)
                return;
            if (!value.IsKept || !value.Fetched.IsCompletedSuccessfully)
            {
                Remove(value);
                return;
            }

            unused.AddLast(value);
            unusedBytes += value.Bytes;
            while (unusedBytes > bytesMax && unused.Count > 1)
            {
                ReceivedValue oldest = unused.First!.Value;
                unused.RemoveFirst();
                unusedBytes -= oldest.Bytes;
                Remove(oldest);
            }
        }
    }

    private bool Remember((string, Guid) key)
    {
        if (seen.Count == SeenMax)
            seen.Clear();
        return seen.Add(key);
    }

    // A value that failed is removed at once, and the next job may have begun another fetch.
    private void Remove(ReceivedValue value)
    {
        if (values.TryGetValue(value.Key, out ReceivedValue? current) && ReferenceEquals(current, value))
            values.Remove(value.Key);
    }

    private async Task FetchAsync(ReceivedValue value)
    {
        try
        {
            ValueBuffer buffer = new(value.Length);
            await foreach (ReadOnlyMemory<byte> piece in fetch(value.Key.Origin, value.Key.Hash).ConfigureAwait(false))
            {
                // All jobs that waited for it have ended.
                if (Volatile.Read(ref value.Jobs) == 0)
                    return;
                if (!buffer.Add(piece.Span))
                    throw new WireFormatException("an argument is longer than its reference says");
            }

            if (!buffer.IsComplete)
                throw new WireFormatException("an argument is shorter than its reference says");
            value.SetBytes(buffer.Bytes);
        }
#pragma warning disable CA1031 // The jobs that wait for the value get it.
        catch (Exception e)
#pragma warning restore CA1031
        {
            lock (gate)
                Remove(value);
            value.Fail(e);
        }
    }
}

/// <summary>A large argument on a member that runs jobs with it.</summary>
/// <param name="key">The node that has it, and its hash.</param>
/// <param name="length">The length of the encoded value.</param>
internal sealed class ReceivedValue((string Origin, Guid Hash) key, int length)
{
    /// <summary>The number of jobs that use it. Written under the lock of <see cref="ReceivedValues"/>.</summary>
    public int Jobs;
    private readonly TaskCompletionSource fetched = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private ReadOnlyMemory<byte> encoded;
    private ArgumentCodec? readBy;
    private object? shared;

    public (string Origin, Guid Hash) Key { get; } = key;

    public int Length { get; } = length;

    /// <summary>Whether it stays when no job uses it.</summary>
    public bool IsKept { get; set; }

    /// <summary>The memory that it takes. Does not change while no job uses it.</summary>
    public long Bytes { get; private set; } = length;

    /// <summary>Completes when the value is here.</summary>
    public Task Fetched => fetched.Task;

    /// <summary>The field number of the value. For an argument, its position from 1.</summary>
    public int Field { get; private set; }

    /// <exception cref="WireFormatException">The bytes are malformed.</exception>
    public void SetBytes(ReadOnlyMemory<byte> bytes)
    {
        ProtoReader reader = new(bytes.Span);
        reader.Next(out int field);
        (encoded, Field) = (bytes, field);
        fetched.SetResult();
    }

    public void Fail(Exception error) => fetched.SetException(error);

    /// <summary>Makes the object for a job.</summary>
    /// <param name="codec">Reads the type.</param>
    /// <param name="serializer">The serializer.</param>
    /// <param name="isReadOnly">Whether jobs do not change it. Then all jobs get the same object.</param>
    /// <exception cref="WireFormatException">The bytes are malformed.</exception>
    public object? Read(ArgumentCodec codec, IPayloadSerializer serializer, bool isReadOnly)
    {
        if (!isReadOnly || !IsKept)
            return Read(codec, serializer);
        // Concurrent jobs wait for the object, because each of them would take as long to read it.
        lock (fetched)
        {
            if (readBy != codec)
            {
                long before = GC.GetAllocatedBytesForCurrentThread();
                shared = Read(codec, serializer);
                readBy = codec;
                Bytes = Length + GC.GetAllocatedBytesForCurrentThread() - before;
            }

            return shared;
        }
    }

    private object? Read(ArgumentCodec codec, IPayloadSerializer serializer)
    {
        PayloadReader reader = new(encoded.Span, serializer);
        reader.Next(out _);
        return codec.Read(ref reader);
    }
}

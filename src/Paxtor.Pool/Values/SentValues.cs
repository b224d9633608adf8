namespace Paxtor.Pool.Values;

/// <summary>
/// The large arguments of the jobs that this node asked for, until these jobs have ended. Members fetch them in pieces.
/// Thread-safe.
/// </summary>
internal sealed class SentValues
{
    private readonly Dictionary<Guid, (ReadOnlyMemory<byte> Bytes, int Jobs)> values = [];

    /// <summary>The number of values.</summary>
    public int Count
    {
        get
        {
            lock (values)
                return values.Count;
        }
    }

    /// <summary>Keeps the values of a job until the result is disposed of. Null if the job has none.</summary>
    public IDisposable? Keep(LargeValue[]? ofJob)
    {
        if (ofJob is null)
            return null;
        lock (values)
        {
            foreach (LargeValue value in ofJob)
            {
                Guid hash = value.Reference.Hash;
                values[hash] = (value.Bytes, values.GetValueOrDefault(hash).Jobs + 1);
            }
        }

        return new Kept(this, ofJob);
    }

    /// <exception cref="PoolException">The job of the value has ended.</exception>
    public ReadOnlyMemory<byte> Find(Guid hash)
    {
        lock (values)
        {
            return values.TryGetValue(hash, out (ReadOnlyMemory<byte> Bytes, int) found)
                ? found.Bytes
                : throw new PoolException("The node that submitted the job no longer has this argument.");
        }
    }

    private void Drop(LargeValue[] ofJob)
    {
        lock (values)
        {
            foreach (LargeValue value in ofJob)
            {
                Guid hash = value.Reference.Hash;
                (ReadOnlyMemory<byte> bytes, int jobs) = values[hash];
                if (jobs == 1)
                    values.Remove(hash);
                else
                    values[hash] = (bytes, jobs - 1);
            }
        }
    }

    private sealed class Kept(SentValues values, LargeValue[] ofJob) : IDisposable
    {
        private LargeValue[]? left = ofJob;

        public void Dispose()
        {
            if (Interlocked.Exchange(ref left, null) is { } mine)
                values.Drop(mine);
        }
    }
}

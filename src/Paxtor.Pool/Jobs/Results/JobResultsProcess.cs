using System.Runtime.CompilerServices;
using Paxtor.Pool.Values;

namespace Paxtor.Pool.Jobs;

/// <inheritdoc cref="IJobResults"/>
[Process("paxtor.pool.resultbox")]
internal sealed class JobResultsProcess(AwaitedJobs jobs) : IJobResults
{
    public ValueTask EndedAsync(JobOutcome outcome)
    {
        jobs.Ended(outcome);
        return default;
    }

    public ValueTask BeginsAloneAsync(long number)
    {
        jobs.BeginsAlone(number);
        return default;
    }

    public ValueTask<bool> AddPieceAsync(long number, int length, int offset, ReadOnlyMemory<byte> piece) =>
        new(jobs.AddPiece(number, length, offset, piece.Span));

#pragma warning disable CS1998 // The value is in memory; there is nothing to await.
    public async IAsyncEnumerable<ReadOnlyMemory<byte>> ReadValueAsync(
        Guid hash,
        [EnumeratorCancellation] CancellationToken cancellationToken
    )
#pragma warning restore CS1998
    {
        ReadOnlyMemory<byte> left = jobs.Values.Find(hash);
        while (left.Length > 0)
        {
            cancellationToken.ThrowIfCancellationRequested();
            int length = Math.Min(left.Length, LargeValue.PieceBytes);
            yield return left[..length];
            left = left[length..];
        }
    }
}

/// <summary>
/// Receives the ends of jobs that this member asked for, and gives these jobs their large arguments. A process on each
/// member, with the name <see cref="Name"/>.
/// </summary>
[ProcessContract("paxtor.pool.results.v1")]
internal interface IJobResults
{
    public const string Name = "paxtor.pool.results";

    /// <summary>
    /// The number for a <see cref="BeginsAloneAsync"/> whose reply only shows that all before has arrived.
    /// </summary>
    public const long NoJob = 0;

    [ContractMethod("ended")]
    [OneWay]
    ValueTask EndedAsync(JobOutcome outcome);

    /// <summary>
    /// Reports that a job begins beside which no other runs. The member awaits the reply. If the member is lost after
    /// it, the job is the reason. If it is lost before, the job was only waiting.
    /// </summary>
    [ContractMethod("alone")]
    ValueTask BeginsAloneAsync(long number);

    /// <summary>Receives a piece of a large result, before the end of its job.</summary>
    /// <param name="number">The job's number.</param>
    /// <param name="length">The length of the result.</param>
    /// <param name="offset">The position of the piece. 0 begins again.</param>
    /// <param name="piece">The bytes.</param>
    /// <returns>False if the result is no longer awaited.</returns>
    [ContractMethod("piece")]
    ValueTask<bool> AddPieceAsync(long number, int length, int offset, ReadOnlyMemory<byte> piece);

    /// <summary>Reads a large argument of a job that has not ended.</summary>
    /// <param name="hash">The hash in its <see cref="ValueReference"/>.</param>
    /// <param name="cancellationToken">Ends the stream.</param>
    [ContractMethod("value")]
    IAsyncEnumerable<ReadOnlyMemory<byte>> ReadValueAsync(Guid hash, CancellationToken cancellationToken);
}

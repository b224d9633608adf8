using Paxtor.Pool.Jobs;
using Paxtor.Pool.Values;

namespace Paxtor.Pool.Tests.Values;

/// <summary>Large results on their way, without a network.</summary>
public sealed class ResultSenderTests
{
    [Fact]
    public async Task Piece_ThatFindsNoRoom_IsFollowedByNone_AndTheResultBeginsAgain()
    {
        FullOnce target = new();
        using ResultSender sender = new(target);
        await sender.SendAsync(new JobOutcome { Number = 1, Result = new byte[1_000_000] });
        Assert.Equal([0, 64_000, 0, 64_000, 128_000], target.Offsets.Take(5));
        Assert.True(target.HasEnded);
    }

    private sealed class FullOnce : IJobResults
    {
        private bool wasFull;

        public List<int> Offsets { get; } = [];

        public bool HasEnded { get; private set; }

        public ValueTask EndedAsync(JobOutcome outcome)
        {
            HasEnded = true;
            return default;
        }

        public ValueTask BeginsAloneAsync(long number) => default;

        public ValueTask<bool> AddPieceAsync(long number, int length, int offset, ReadOnlyMemory<byte> piece)
        {
            if (!wasFull && offset > 64_000)
            {
                wasFull = true;
                return ValueTask.FromException<bool>(new LimitReachedException("full"));
            }

            Offsets.Add(offset);
            return new ValueTask<bool>(true);
        }

        public IAsyncEnumerable<ReadOnlyMemory<byte>> ReadValueAsync(Guid hash, CancellationToken cancellationToken) =>
            throw new NotSupportedException();
    }
}

using Paxtor.Pool.Jobs;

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

    [Fact]
    public async Task SmallResults_AwaitAReply_BeforeTheyPileUp()
    {
        TaskCompletionSource reply = new();
        using ResultSender sender = new(new FullOnce { Reply = reply.Task });

        Task[] sent =
        [
            .. Enumerable.Range(1, 4).Select(n => sender.SendAsync(new() { Number = n, Result = new byte[6_000] })),
        ];

        Assert.Equal([true, true, false, true], sent.Select(static s => s.IsCompleted));
        reply.SetResult();
        await Task.WhenAll(sent).WaitAsync(Wait.Limit);
    }

    private sealed class FullOnce : IJobResults
    {
        private bool wasFull;

        public List<int> Offsets { get; } = [];

        public Task Reply { get; init; } = Task.CompletedTask;

        public bool HasEnded { get; private set; }

        public ValueTask EndedAsync(JobOutcome outcome)
        {
            HasEnded = true;
            return default;
        }

        public ValueTask BeginsAloneAsync(long number) => new(Reply);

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

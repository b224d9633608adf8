namespace Paxtor.Tests.Processes;

/// <summary>What a caller does after a reply does not affect the actor or other callers.</summary>
public sealed class ReplyContinuationTests
{
    private const int Rounds = 200;

    [Fact]
    public async Task ContinuationBlocks_WhatItWaitsForIsServedElsewhere()
    {
        await using TestNode node = await TestNode.StartAsync();
        (_, IProbe one) = await node.ProbeAsync(new Board());
        (_, IProbe other) = await node.ProbeAsync(new Board());
        int sum = 0;
        for (int i = 0; i < Rounds; i++)
        {
            await one.AddAsync(1).ConfigureAwait(false);
            Assert.True(other.AddAsync(1).AsTask().Wait(Wait.Limit, TestContext.Current.CancellationToken));
            sum = await one.AddAsync(1).ConfigureAwait(false);
        }

        Assert.Equal(2 * Rounds, sum);
        Assert.Equal(Rounds, await other.AddAsync(0));
    }

    /// <summary>
    /// More callers of processes of their own than threads: each gets on, and so does one who only uses the pool.
    /// </summary>
    [Fact]
    public async Task PairsThatCallWithoutEnd_LetOthersRun()
    {
        await using TestNode node = await TestNode.StartAsync();
        using CancellationTokenSource over = new();
        List<Task<int>> pairs = [];
        for (int i = 0; i < 4 * Environment.ProcessorCount; i++)
        {
            (_, IProbe probe) = await node.ProbeAsync(new Board());
            pairs.Add(Task.Run(() => CallAsync(probe, over.Token)));
        }

        (_, IProbe bystander) = await node.ProbeAsync(new Board());
        for (int i = 1; i <= Rounds; i++)
        {
            Assert.Equal(i, await bystander.AddAsync(1).AsTask().WaitAsync(Wait.Limit));
            await Task.Run(static () => { }).WaitAsync(Wait.Limit);
        }

        await over.CancelAsync();
        Assert.All(await Task.WhenAll(pairs).WaitAsync(Wait.Limit), static count => Assert.True(count > 0));
    }

    [Fact]
    public async Task ContinuationsOfOneTurnWaitForEachOther_AllRun()
    {
        await using TestNode node = await TestNode.StartAsync();
        (_, IProbe probe) = await node.ProbeAsync(new Board());
        using Barrier both = new(2);
        await Task.WhenAll(Task.Run(CallAndMeetAsync), Task.Run(CallAndMeetAsync));
        Assert.Equal(2 * Rounds, await probe.AddAsync(0));

        async Task CallAndMeetAsync()
        {
            for (int i = 0; i < Rounds; i++)
            {
                await probe.AddAsync(1).ConfigureAwait(false);
                Assert.True(both.SignalAndWait(Wait.Limit, TestContext.Current.CancellationToken));
            }
        }
    }

    /// <summary>Each process has more callers than a turn has messages, and there are more than threads.</summary>
    [Fact]
    public async Task CrowdsThatCallWithoutEnd_LetOthersRun()
    {
        await using TestNode node = await TestNode.StartAsync();
        using CancellationTokenSource over = new();
        List<Task<int>> callers = [];
        for (int i = 0; i < 2 * Environment.ProcessorCount; i++)
        {
            (_, IProbe probe) = await node.ProbeAsync(new Board());
            callers.AddRange(Enumerable.Range(0, 100).Select(_ => Task.Run(() => CallAsync(probe, over.Token))));
        }

        (_, IProbe bystander) = await node.ProbeAsync(new Board());
        for (int i = 1; i <= Rounds / 10; i++)
            Assert.Equal(i, await bystander.AddAsync(1).AsTask().WaitAsync(Wait.Limit));

        await over.CancelAsync();
        Assert.All(await Task.WhenAll(callers).WaitAsync(Wait.Limit), static count => Assert.True(count > 0));
    }

    private static async Task<int> CallAsync(IProbe probe, CancellationToken cancellationToken)
    {
        int sum = 0;
        while (sum == 0 || !cancellationToken.IsCancellationRequested)
            sum = await probe.AddAsync(1).ConfigureAwait(false);
        return sum;
    }
}

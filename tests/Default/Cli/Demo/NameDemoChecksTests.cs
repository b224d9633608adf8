using Paxtor.Cli.Demo;

namespace Paxtor.Cli.Tests.Demo;

/// <summary>
/// The <see cref="NameDemoChecks"/> believe nothing that the history does not show. Each thing that must not happen
/// makes the claim fail that speaks of it.
/// </summary>
public sealed class NameDemoChecksTests
{
    private const string Killed = "host1";
    private long now;

    [Fact]
    public void AsItShallBe_AllClaimsHold()
    {
        DemoChecks checks = NameDemoChecks.Of(Play(static _ => { }), Killed);
        Assert.True(checks.Holds, string.Join(Environment.NewLine, checks.Lines));
        Assert.Equal(7, checks.Lines.Count());
    }

    [Theory]
    [InlineData("the actor never had two activations at once", DemoEventKind.Served, 10, 3)]
    [InlineData("the singleton never ran on two hosts at once", DemoEventKind.SingletonAlive, 11, 0)]
    [InlineData("their fencing tokens increased", DemoEventKind.ProcessStarted, 9, 0)]
    [InlineData("no ticket was issued twice", DemoEventKind.Answered, 10, 1)]
    [InlineData("it counted 1, 2, 3", DemoEventKind.Served, 20, 7)]
    [InlineData("the count survived the loss of host1", DemoEventKind.Served, 10, 3)]
    [InlineData("both failed over from host1 to another host", DemoEventKind.SingletonBegan, 22, 0)]
    internal void WhatMustNotHappen_FailsTheClaimThatSpeaksOfIt(
        string claim,
        DemoEventKind kind,
        long token,
        long count
    )
    {
        DemoChecks checks = NameDemoChecks.Of(Play(history => Tell(history, Killed, kind, token, count)), Killed);
        Assert.False(checks.Holds);
        Assert.Contains(checks.Lines, line =>
            line.Contains("FAILED", StringComparison.Ordinal) && line.Contains(claim, StringComparison.Ordinal)
        );
    }

    [Fact]
    public void WhatNobodyBegan_IsNoPartOfThePlay() =>
        Assert.Throws<InvalidOperationException>(() =>
            Tell(new DemoHostHistory(), "host2", DemoEventKind.Served, 10, 1)
        );

    /// <summary>
    /// Both on host1, which is killed; then the process on host2 and the singleton on host3; then something else.
    /// </summary>
    private DemoHostHistory Play(Action<DemoHostHistory> andThen)
    {
        DemoHostHistory history = new();
        Tell(history, Killed, DemoEventKind.SingletonBegan, 11, 0);
        Tell(history, Killed, DemoEventKind.ProcessStarted, 10, 0);
        Take(history, Killed, "host2", 10, 1);
        Take(history, Killed, "host3", 10, 2);
        Tell(history, Killed, DemoEventKind.SingletonAlive, 11, 0);
        Tell(history, "host2", DemoEventKind.Unknown, 0, 0);
        Tell(history, "host3", DemoEventKind.SingletonBegan, 21, 0);
        Tell(history, "host2", DemoEventKind.ProcessStarted, 20, 0);
        Take(history, "host2", "host3", 20, 3);
        andThen(history);
        return history;
    }

    private void Take(DemoHostHistory history, string process, string caller, long token, long count)
    {
        Tell(history, process, DemoEventKind.Served, token, count);
        Tell(history, caller, DemoEventKind.Answered, token, count);
    }

    private void Tell(DemoHostHistory history, string host, DemoEventKind kind, long token, long count) =>
        history.Add(host, new DemoEvent(kind, ++now, token, count));
}

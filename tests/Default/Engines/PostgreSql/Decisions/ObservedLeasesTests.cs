using System.Buffers.Binary;
using static System.TimeSpan;

namespace Paxtor.PostgreSql.Tests.Decisions;

public sealed class ObservedLeasesTests
{
    private readonly ManualTime time = new();
    private readonly ObservedLeases leases;

    public ObservedLeasesTests() => leases = new ObservedLeases(time);

    [Theory]
    [InlineData(0, 0)]
    [InlineData(3600, 1)]
    [InlineData(-3600, 1)]
    public void Lease_ExpiresAWholeTtlAfterItWasFirstSeen_WhateverTheServersClock(int serverAge, int abandoned)
    {
        Assert.Equal(abandoned, Poll(serverAge: serverAge).Count);
        Assert.Equal(abandoned, leases.Overdue);
        time.Advance(FromSeconds(9));
        Assert.Empty(Poll(serverAge: serverAge));
        Assert.Empty(leases.TakeExpired());
        time.Advance(FromSeconds(1));
        Assert.Equal(
            "00000000000000010000000A",
            Convert.ToHexString(Assert.Single(leases.TakeExpired()).EncodeState())
        );
    }

    [Fact]
    public void Renewal_RestartsTheTtl()
    {
        Poll();
        time.Advance(FromSeconds(9));
        Poll(renewal: 2);
        Assert.Equal(FromSeconds(10), leases.UntilNextExpiry());
    }

    [Fact]
    public void Revocation_IsRepeatedOnlyASecondAfterItHasEnded()
    {
        Poll(seconds: 0);
        ObservedLease lease = Assert.Single(leases.TakeExpired());
        Poll(seconds: 0);
        Assert.Empty(leases.TakeExpired());
        Assert.Null(leases.UntilNextExpiry());
        leases.EndRevocation(lease);
        Assert.Empty(leases.TakeExpired());
        time.Advance(FromSeconds(1));
        Assert.Single(leases.TakeExpired());
    }

    [Theory]
    [InlineData(1, 6000, 4)]
    [InlineData(1, 1000, 7)]
    [InlineData(2, 6000, 7)]
    [InlineData(1, long.MaxValue, 0)]
    public void SharedAge_ReplacesASmallerOneOfTheSameRenewal(long renewal, long milliseconds, int secondsLeft)
    {
        Poll(serverAge: 60);
        time.Advance(FromSeconds(3));
        Assert.Equal(new LeaseAge(7, 1, 3000), Assert.Single(leases.AgesOfAbandoned()));
        leases.MergeAges([new LeaseAge(7, renewal, milliseconds)]);
        Assert.Equal(FromSeconds(secondsLeft), leases.UntilNextExpiry());
    }

    [Fact]
    public void Pause_IsNoSession_AndLastsForItsExtendedTtl()
    {
        Poll(id: 0);
        time.Advance(FromSeconds(10));
        Poll(id: 0, seconds: 20);
        Assert.Equal(20, leases.PauseSeconds);
        Assert.Equal(0, leases.Sessions);
        Assert.Empty(leases.TakeExpired());
        Assert.Equal(FromSeconds(10), leases.UntilNextExpiry());
    }

    [Theory]
    [InlineData(10, 60, 1)]
    [InlineData(10, 0, 1)]
    [InlineData(10, 2, 0.2)]
    [InlineData(2, 12, 0.2)]
    public void Intervals_FollowTheShortestTimeToLive(int own, int other, double scale)
    {
        Poll(seconds: other);
        Assert.Equal(scale, leases.IntervalScale(FromSeconds(own)));
    }

    /// <summary>Shows one lease, which was renewed at the server's time 0.</summary>
    private List<ObservedLease> Poll(long id = 7, long renewal = 1, int seconds = 10, int serverAge = 0)
    {
        byte[] answer = new byte[36];
        BinaryPrimitives.WriteInt64BigEndian(answer, id);
        BinaryPrimitives.WriteInt64BigEndian(answer.AsSpan(8), renewal);
        BinaryPrimitives.WriteInt32BigEndian(answer.AsSpan(16), seconds);
        BinaryPrimitives.WriteInt64BigEndian(answer.AsSpan(28), serverAge * MicrosecondsPerSecond);
        return leases.Update(answer);
    }
}

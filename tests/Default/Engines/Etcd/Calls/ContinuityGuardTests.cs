using System.Buffers.Binary;
using Microsoft.Extensions.Logging.Abstractions;
using Paxtor.Coordination;
using Paxtor.Etcd.Wire;

namespace Paxtor.Etcd.Tests.Calls;

/// <summary>Tests the orders of responses that a real etcd does not produce on demand.</summary>
public sealed class ContinuityGuardTests
{
    private const long Step = WellKnownKeys.TokenBaseStep;
    private static readonly Uri First = new("http://127.0.0.1:1");
    private static readonly Uri Second = new("http://127.0.0.1:2");

    private readonly ContinuityGuard guard = new(NullLogger.Instance);
    private int floors;

    public ContinuityGuardTests() => guard.OnFloorMissing = _ => floors++;

    [Fact]
    public void Response_ThatWasOvertaken_IsAdmitted()
    {
        Probe(100);
        Expectation sent = guard.Expected;
        Probe(108, tokenBase: Step);
        Assert.True(guard.Admit(First, Header(101), sent) && guard.Admit(Keys(101, 0, 0), sent));
        Assert.Equal((false, 108), (guard.IsBlocked, guard.Revision));
    }

    [Fact]
    public void KeepAliveOrWatch_OfAMemberThatLags_IsAdmitted_ButNotOfAnotherCluster()
    {
        Probe(108);
        Assert.True(guard.Admit(Second, Header(8)));
        Assert.False(guard.IsBlocked);
        Assert.False(guard.Admit(Second, Header(200, cluster: 2)));
        Assert.True(guard.IsSplit && guard.IsBlocked);
        Assert.False(Probe(109));
    }

    [Fact]
    public void Endpoint_ThatReturnsToTheCluster_EndsTheSplit_WithoutARaise()
    {
        Probe(108);
        guard.Admit(Second, Header(200, cluster: 2));
        Assert.True(guard.Admit(Second, Header(108)));
        Assert.Equal((false, 108), (guard.IsBlocked, guard.Revision));
    }

    [Fact]
    public void AllEndpoints_InANewCluster_NeedARaise()
    {
        Probe(108);
        guard.Admit(Second, Header(108));
        guard.Admit(First, Header(8, cluster: 2));
        guard.Admit(Second, Header(8, cluster: 2));
        Assert.False(guard.IsSplit);
        Assert.Contains($"--above {Step + 108}'", guard.Problem, StringComparison.Ordinal);
    }

    [Fact]
    public void LateResponse_FromBeforeTheRestore_IsDropped()
    {
        Probe(108);
        Expectation sent = guard.Expected;
        Assert.False(Probe(8));
        Probe(9, tokenBase: Step);
        Assert.False(guard.Admit(First, Header(109), sent));
        Assert.True(Probe(10, tokenBase: Step));
        Assert.False(guard.IsBlocked);
    }

    [Fact]
    public void Restore_FromBeforeARaise_IsFoundByTheBase_AndNeedsAGreaterOne()
    {
        Probe(108, tokenBase: Step);
        Assert.False(Probe(500));
        Probe(501, tokenBase: Step);
        Assert.True(guard.IsBlocked);
        Probe(502, tokenBase: 2 * Step);
        Assert.False(guard.IsBlocked);
    }

    [Fact]
    public void OneStaleResponse_BlocksThisNode_ButNotTheOthers()
    {
        Probe(108);
        Probe(107);
        Probe(108);
        Assert.Equal((true, 0), (guard.IsBlocked, floors));
    }

    [Fact]
    public void Floor_IsSetUntilItIsAsHighAsThisNodeKnows()
    {
        Probe(108);
        Probe(8);
        Probe(8);
        Probe(9, floor: 100);
        Probe(10, floor: 108);
        Assert.Equal(2, floors);
    }

    private static ResponseHeader Header(long revision, ulong cluster = 1) => new(cluster, 1, revision, 2);

    private static TokenKeys Keys(long revision, long tokenBase, long floor)
    {
        return new TokenKeys(revision, Key(WellKnownKeys.TokenBase, tokenBase), Key(TokenKeys.FloorName, floor));

        static KeyValue Key(StoreKey key, long number)
        {
            byte[] value = new byte[sizeof(long)];
            BinaryPrimitives.WriteInt64BigEndian(value, number);
            return new KeyValue(key, value, 1, 1, 1, default);
        }
    }

    private bool Probe(long revision, long tokenBase = 0, long floor = 0)
    {
        Expectation sent = guard.Expected;
        return guard.Admit(First, Header(revision), sent) && guard.Admit(Keys(revision, tokenBase, floor), sent);
    }
}

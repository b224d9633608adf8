using Paxtor.Coordination;
using Paxtor.Foundation.Wire;
using Paxtor.JobQueues;
using Paxtor.Node;
using Paxtor.Quorum.Wire;
using Paxtor.State;
using Paxtor.Transport;

namespace Paxtor.Tests.State;

/// <summary>The states and reminders that a credential may change.</summary>
public sealed class StateAccessTests
{
    private static readonly LockKey Name = LockKey.Tuple("orders.v1", "ada");

    [Fact]
    public void Member_WritesStates_OfTheKeysThatItMayUse()
    {
        QueueKeys queue = new("orders");
        foreach (
            StoreKey key in (StoreKey[])
                [
                    StateKeys.OfName(Name),
                    StateKeys.OfSingleton("orders report"),
                    JobKeys.Record("orders report"),
                    JobKeys.Signal("orders report"),
                    StateKeys.Wake(1_000, Name),
                    StateKeys.StoreOf("orders.v1"),
                    queue.Queue,
                    queue.Signal,
                    queue.Job("a/b"),
                    queue.Admitted("invoices"),
                ]
        )
        {
            Assert.Null(Refusal(key));
            Assert.Null(Refusal(key, "orders"));
            Assert.Contains("\"orders", Refusal(key, "invoices"), StringComparison.Ordinal);
        }
    }

    [Fact]
    public void Member_WritesNothingElseAmongTheStates() =>
        Assert.Contains("only an operator", Refusal(StateKeys.Names.Append([255])), StringComparison.Ordinal);

    private static string? Refusal(StoreKey key, params string[] prefixes)
    {
        ProtoWriter request = new();
        StoreCodec.WriteTransaction(request, Transaction.Of(Operation.Put(key, new byte[1])));
        return new StoreAccess(new StoreLimits()).Refuse(
            new PeerAccess(AccessRole.Member, prefixes.Length == 0 ? null : prefixes),
            "a@x",
            request.Written,
            state: null!
        );
    }
}

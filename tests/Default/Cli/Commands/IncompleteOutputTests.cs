using Paxtor.Coordination;
using Paxtor.Locks;
using Paxtor.Names;
using Paxtor.State;

namespace Paxtor.Cli.Tests.Commands;

/// <summary>A command that cannot read or write all of its data fails, and says what is missing.</summary>
[Trait("Run", "Full")]
public sealed class IncompleteOutputTests : IAsyncLifetime
{
    private static readonly byte[] Garbage = [0xFF];

    private SingleNode cluster = null!;

    public async ValueTask InitializeAsync() => cluster = await SingleNode.StartAsync();

    public async ValueTask DisposeAsync() => await cluster.DisposeAsync();

    [Fact]
    public async Task UnreadableRecords_FailEachListing_AndCanBeDeleted()
    {
        StoreKey wake = StateKeys.Wake(long.MaxValue, "a");
        await cluster.PutAsync(StateKeys.OfName("a"), Garbage);
        await cluster.PutAsync(wake, Garbage);
        await cluster.PutAsync(StateKeys.OfName("b"), new StateRecord { Value = "1"u8.ToArray() }.Encode());
        await cluster.PutAsync(StateKeys.OfSingleton("c"), new StateRecord { Run = Garbage }.Encode());
        await cluster.PutAsync(NameKeys.Spec("d"), Garbage);
        await cluster.PutAsync(LockQueueKeys.EntryIn(LockQueueKeys.QueueOf("e"), new LeaseId(7), 0), Garbage);

        string[] remedies = ["state delete --value '\"a\"'", "state delete --singleton --value '\"c\"'"];
        Assert.Equal(
            "{\"key\":\"\\\"b\\\"\",\"class\":\"\",\"state\":1}\n",
            await cluster.ExpectAsync(65, "paxtor state export", remedies)
        );
        Assert.Contains("\"b\"", await cluster.ExpectAsync(65, "paxtor state", remedies), StringComparison.Ordinal);
        await cluster.ExpectAsync(65, "paxtor names", "names remove --value '\"d\"'");
        await cluster.ExpectAsync(65, "paxtor locks", "the queue of the lock \"e\"");

        await cluster.ExpectAsync(0, "paxtor state delete a");
        TransactionResult left = await cluster.Node.OnStoreAsync(store =>
            store.CommitAsync(Transaction.Of(Operation.Get(StateKeys.OfName("a")), Operation.Get(wake)))
        );
        Assert.All(left.Results, static r => Assert.Empty(r.Items));
    }

    [Fact]
    public async Task OutputThatIsLost_IsNoSuccess()
    {
        // More than a pipe holds.
        await cluster.PutAsync(StateKeys.OfName("a"), new StateRecord { Value = new byte[500_000] }.Encode());
        await cluster.ExpectAsync(141, "paxtor state export | true");
        await cluster.ExpectAsync(0, "paxtor state show --raw a | true");
        await cluster.ExpectAsync(74, "paxtor state > /dev/full", "the output is incomplete");
    }

    [Fact]
    public async Task Import_OfAWrongFile_StoresNothing()
    {
        const string Good = """echo '{"key":"1","state":1}'""";
        await cluster.ExpectAsync(
            65,
            $$"""{ {{Good}}; printf '{"key":"2","state":"'; head -c 150M /dev/zero | tr '\0' x; } | """
                + "DOTNET_GCHeapHardLimit=0x4000000 paxtor state import",
            "nothing was imported: line 2 is too long"
        );
        await cluster.ExpectAsync(65, """paxtor state set 1 $'"Zo\xeb"'""", "Windows-1252");
        Assert.Empty(await cluster.Node.Admin.States.ListAsync().ToListAsync());
    }
}

namespace Paxtor.Coordination.Tests.Transactions;

public sealed class TransactionTests
{
    private static readonly StoreKey Key = StoreKey.FromText("a");

    [Fact]
    public void IsReadOnly_LooksAtBothBranches()
    {
        Assert.True(Transaction.Of().IsReadOnly);
        Assert.True(new Transaction([Compare.ModIs(Key, 1)], [Operation.Get(Key)], []).IsReadOnly);
        Assert.False(new Transaction([], [Operation.Get(Key)], [Operation.Delete(Key)]).IsReadOnly);
        Assert.False(Transaction.Of(Operation.Get(Key), Operation.Put(Key, default)).IsReadOnly);
    }

    [Fact]
    public void Of_TheValue_IsRefusedForANumber() =>
        Assert.Throws<ArgumentException>(() =>
            Compare.Of(KeyRange.Single(Key), CompareTarget.Value, CompareOperator.Equal, 1)
        );

    [Fact]
    public void First_IsNullWithoutItems()
    {
        KeyValue item = new(Key, default, 1, 1, 1, default);
        Assert.Null(new OperationResult(OperationKind.Get, [], 0).First);
        Assert.Same(item, new OperationResult(OperationKind.Get, [item], 1).First);
    }

    [Theory]
    [InlineData("paxtor/state/n/a")]
    [InlineData("paxtor/wake/")]
    public void WatchRequest_OfStates_IsRefused(string key) =>
        Assert.Contains(
            key,
            Assert
                .Throws<ArgumentException>(() => new WatchRequest(KeyRange.Prefix(StoreKey.FromText(key)), 1))
                .Message,
            StringComparison.Ordinal
        );

    [Fact]
    public void Errors_SayWhatTheyAreAbout()
    {
        Assert.Contains(
            "000000000000002a",
            new LeaseNotFoundException(new LeaseId(42)).Message,
            StringComparison.Ordinal
        );
        Assert.Contains(
            "000000000000002a",
            new LeaseExistsException(new LeaseId(42)).Message,
            StringComparison.Ordinal
        );
        Assert.Contains(
            "from revision 3, but those up to 9",
            new CompactedException(3, 9).Message,
            StringComparison.Ordinal
        );
        Assert.True(LeaseId.None.IsNone);
    }
}

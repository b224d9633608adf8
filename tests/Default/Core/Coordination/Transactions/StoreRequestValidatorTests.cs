namespace Paxtor.Coordination.Tests.Transactions;

public sealed class StoreRequestValidatorTests
{
    private static readonly StoreKey A = StoreKey.FromText("a");
    private static readonly StoreKey B = StoreKey.FromText("b");
    private static readonly StoreLimits Limits = new()
    {
        MaxOperations = 3,
        MaxRequestBytes = 20,
        MaxValueBytes = 15,
    };

    [Fact]
    public void Transaction_ThatIsValid_HasNoError()
    {
        Operation[] branch = [Operation.Put(A, default), Operation.Delete(B), Operation.Get(A)];
        Assert.Null(
            StoreRequestValidator.Validate(new Transaction([Compare.NoneIn(KeyRange.From(A))], branch, branch), Limits)
        );
    }

    [Fact]
    public void Transaction_ThatIsInvalid_HasAnErrorThatNamesTheRule()
    {
        Operation put = Operation.Put(A, default);
        Assert.Contains("put twice", Error(put, put), StringComparison.Ordinal);
        Assert.Contains("put and deleted", Error(Operation.Delete(KeyRange.From(A)), put), StringComparison.Ordinal);
        Assert.Contains("limit is 3", Error(put, put, put, put), StringComparison.Ordinal);
        Assert.Contains("limit is 15", Error(Operation.Put(A, new byte[16])), StringComparison.Ordinal);
        Assert.Contains(
            "limit is 20",
            Error(Operation.Put(A, new byte[10]), Operation.Put(B, new byte[10])),
            StringComparison.Ordinal
        );
        Assert.Contains(
            "must not be negative",
            Error(Operation.Get(KeyRange.From(A), limit: -1)),
            StringComparison.Ordinal
        );
    }

    [Fact]
    public void Transaction_WithManyWrites_HasTheSameRules()
    {
        Operation[] many = [.. Enumerable.Range(0, 50).Select(static i => Operation.Put(A.Append($"{i}"), default))];
        StoreKey last = many[^1].Range.Start;
        Assert.Null(ErrorWith(Operation.Get(last), Operation.Delete(B)));
        Assert.Null(ErrorWith(Operation.Delete(B), Operation.Delete(B)));
        Assert.Contains("put twice", ErrorWith(Operation.Put(last, default)), StringComparison.Ordinal);
        Assert.Contains("put and deleted", ErrorWith(Operation.Delete(last)), StringComparison.Ordinal);
        Assert.Contains("put and deleted", ErrorWith(Operation.Delete(KeyRange.Prefix(A))), StringComparison.Ordinal);

        string? ErrorWith(params Operation[] more) =>
            StoreRequestValidator.Validate(Transaction.Of([.. many, .. more]), new StoreLimits());
    }

    [Fact]
    public void Check_AllocatesNothing_AsEachLockPaysForIt()
    {
        Transaction transaction = new(
            [Compare.ModIs(A, 1)],
            [Operation.Put(A, default), Operation.Put(B, default)],
            []
        );
        StoreRequestValidator.Validate(transaction, Limits);
        long before = GC.GetAllocatedBytesForCurrentThread();
        for (int i = 0; i < 100; i++)
            StoreRequestValidator.Validate(transaction, Limits);
        Assert.Equal(before, GC.GetAllocatedBytesForCurrentThread());
    }

    private static string? Error(params Operation[] operations) =>
        StoreRequestValidator.Validate(Transaction.Of(operations), Limits);
}

namespace Paxtor.Generators.Tests;

/// <summary>
/// What is written for one small contract, word for word. To accept a change, run this test program with
/// PAXTOR_ACCEPT_GOLDEN=1.
/// </summary>
public sealed class GoldenTests
{
    [Fact]
    public void SmallContract_IsWrittenAsReviewed()
    {
        string actual = Compiled
            .From(
                """
                namespace Shop;
                public record Item(string Name);
                [ProcessContract] public interface ICart
                {
                    ValueTask<int> AddAsync(Item item, int count = 1, CancellationToken cancellationToken = default);
                    void Clear();
                    IAsyncEnumerable<Item> ItemsAsync(CancellationToken cancellationToken = default);
                }
                """
            )
            .Generated["Shop_ICart.g.cs"];
        string file = Path.Combine(Tree.Root, "tests/Full/Tooling/Generators/Golden/Shop_ICart.txt");
        if (Environment.GetEnvironmentVariable("PAXTOR_ACCEPT_GOLDEN") == "1")
            File.WriteAllText(file, actual);
        Assert.Equal(File.ReadAllText(file), actual);
    }
}

using Paxtor.Names;

namespace Paxtor.Tests.Names;

/// <summary>A lookup reads the claim and then asks its holder, and the name may move in between.</summary>
public sealed class LookupRaceTests
{
    /// <param name="claims">The holder at each read: <c>d</c> and <c>e</c> are dead, <c>a</c> lives, - is none.</param>
    /// <param name="expected">The node of the result.</param>
    [Theory]
    [InlineData("a", "a@x")]
    [InlineData("da", "a@x")]
    [InlineData("dea", "a@x")]
    [InlineData("dd", null)]
    [InlineData("d-", null)]
    public async Task HolderThatIsGone_CountsOnlyIfItStillHasTheClaim(string claims, string? expected)
    {
        Queue<Pid?> reads = new(claims.Select(static c => c == '-' ? (Pid?)null : new Pid($"{c}@x", 1, 1)));

        Pid? found = await NodeNames.FindLivingAsync(
            () => Task.FromResult(reads.Dequeue()),
            static pid => Task.FromResult(pid.Node == "a@x")
        );

        Assert.Equal((expected, 0), (found?.Node, reads.Count));
    }
}

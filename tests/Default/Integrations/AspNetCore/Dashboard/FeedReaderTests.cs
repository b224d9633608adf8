using Microsoft.Extensions.Logging.Abstractions;
using Paxtor.AspNetCore.Dashboard;

namespace Paxtor.AspNetCore.Tests.Dashboard;

public sealed class FeedReaderTests
{
    private static readonly TimeSpan Limit = TimeSpan.FromMinutes(1);

    [Fact]
    public async Task PartThatCannotBeRead_IsReadAgain()
    {
        int reads = 0;
        FeedPart part = new("services", TimeSpan.FromMilliseconds(1), _ =>
            ++reads < 3 ? throw new FormatException("A newer node wrote it.") : Task.FromResult<object>("read")
        );
        using FeedReader reader = new([part], TimeProvider.System, NullLogger.Instance);
        Task changed = reader.Changed;
        if (part.Json is null)
            await changed.WaitAsync(Limit);
        Assert.Equal("\"read\""u8.ToArray(), part.Json);
    }
}

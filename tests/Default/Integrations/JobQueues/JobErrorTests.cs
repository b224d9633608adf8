namespace Paxtor.JobQueues.Tests;

public sealed class JobErrorTests
{
    [Fact]
    public void ErrorWithinTheLimit_IsKeptAsItIs()
    {
        Exception error = new InvalidOperationException("outer", new IOException("inner"));
        Assert.Equal(error.ToString(), JobError.Describe(error));
    }

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    public void AnyError_FitsTheLimit_WithItsOutermostAndInnermostMessage_AndTheApplicationsFrames(int seed)
    {
        string[] libraries = ["System.Net.Http", "Microsoft.EntityFrameworkCore", "Npgsql", "MySqlConnector", "Dapper"];
        Random random = new(seed);
        for (int round = 0; round < 200; round++)
        {
            string source = random.Next(2) == 0 ? "" : " in /src/Shop (new)/Orders.cs:line 7";
            string own = $"   at Shop.Orders.LoadAsync(Int32 id){source}\n   at Shop.Handler.RunAsync(){source}\n";
            Exception error = new Traced($"innermost {Text()}", LibraryFrames(), null);
            for (int depth = random.Next(12); depth > 0; depth--)
                error = new Traced($"middle {Text()}", LibraryFrames(), error);
            error = new Traced($"outermost {Text()}", LibraryFrames() + own + "   at Paxtor.Worker.Run()", error);

            string text = JobError.Describe(error);
            Assert.InRange(text.Length, 1, JobError.MaxChars);
            Assert.StartsWith($"{typeof(Traced)}: outermost", text);
            Assert.Contains("innermost", text);
            Assert.Matches(@"(?s)at Shop\.Orders\.LoadAsync.*at Shop\.Handler\.RunAsync", text);
            Assert.Contains(source, text);

            string brief = JobError.ToStored(text, isQueueFull: true);
            Assert.InRange(brief.Length, 1, 100);
            Assert.StartsWith($"{typeof(Traced)}: innermost", brief);
        }

        string Text() => string.Concat(Enumerable.Repeat("😀.", random.Next(3) == 0 ? random.Next(20_000) : 5));

        // Some packages embed their symbols.
        string Line() => random.Next(2) == 0 ? "" : " in /_/src/Internal/Command.cs:line 3";

        string LibraryFrames() =>
            string.Concat(
                Enumerable
                    .Range(0, random.Next(60))
                    .Select(i =>
                        $"   at {libraries[random.Next(5)]}.Internal.Command.Step{i}Async(Boolean async){Line()}\n"
                    )
            );
    }

    private sealed class Traced(string message, string trace, Exception? cause) : Exception(message, cause)
    {
        public override string StackTrace => trace;
    }
}

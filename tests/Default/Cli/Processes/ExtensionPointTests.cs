namespace Paxtor.Cli.Tests.Processes;

/// <summary>In a process of their own, since listeners are global and an unhandled exception aborts it.</summary>
[Trait("Run", "Full")]
public sealed class ExtensionPointTests
{
    private const string Points =
        "logger log-level measurement sampler span-start span-stop lost-callback placement constructor handler "
        + "serializer deserializer incoming-filter outgoing-filter store-open store-save scheduler/call "
        + "scheduler/acquire scheduler/query scheduler/upgrade scheduler/release scheduler/owner";

    // .NET itself aborts the process if a synchronization context throws for the continuation of any Task. A call
    // is such a Task whenever it must find its actor first.
    [Theory]
    [InlineData("block", "context/call context/acquire context/release")]
    [InlineData("throw", "exception-message")]
    public Task BrokenExtension_LocksActorsAndJobsKeepWorking(string fault, string more) =>
        RunAsync(fault, $"{Points} {more}".Split(' '));

    [Fact]
    public Task ListenerThatRefusesInstruments_NodesWork() => RunAsync("throw", ["instrument"]);

    private static async Task RunAsync(string fault, string[] points)
    {
        await using ChildProcess nodes = ChildProcess.Start(
            "TestWorker",
            ["extension", $"{OwnPorts.Take(1)[0]}", fault, .. points]
        );
        foreach (string point in points)
            Assert.Equal(point, await nodes.LineAsync());
        Assert.Equal(0, await nodes.ExitAsync());
    }
}

using Paxtor.Pool.Platform;

namespace Paxtor.Pool.Tests.Workers;

/// <summary>The programs of one job among all that a worker has started.</summary>
public sealed class WorkerProcessTreeTests
{
    /// <summary>A worker with more than 511 jobs at a time has jobs without a mark.</summary>
    [Fact]
    public async Task Programs_WithoutAMark_AreKilledOnlyForAJobThatIsAlone()
    {
        string id = Guid.NewGuid().ToString();
        await using ChildProcess program = ChildProcess.Start("sleep", ["600"], start =>
            start.Environment[WorkerProcessTree.Variable] = id
        );
        // The start returns while the program is in exec. Its environment is empty then.
        string environment = $"/proc/{program.Id}/environ";
        await Wait.UntilAsync(() => File.ReadAllText(environment).Contains(id, StringComparison.Ordinal));
        Assert.Equal(0, WorkerProcessTree.Kill(id, mark: 0, since: 0, isAlone: false));
        Assert.Equal(1, WorkerProcessTree.Kill(id, mark: 0, since: 0, isAlone: true));
        await program.ExitAsync();
    }
}

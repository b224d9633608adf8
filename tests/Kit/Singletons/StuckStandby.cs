namespace Paxtor.Tests;

/// <summary>Three real processes share a singleton, and the thread pool of the next in line is blocked.</summary>
public static class StuckStandby
{
    /// <param name="engine">The voters, the URL of etcd, or a connection string of PostgreSQL.</param>
    public static async Task PassesOnAndReturnsAsync(string engine)
    {
        await using ChildProcess leader = ChildProcess.Start("TestWorker", "stuck", "leader@127.0.0.1", engine);
        await leader.LineAsync(static l => l == "BEGIN");
        await using ChildProcess stuck = ChildProcess.Start("TestWorker", "stuck", "stuck@127.0.0.1", engine);
        Assert.Equal("READY", await stuck.LineAsync());
        await using ChildProcess healthy = ChildProcess.Start("TestWorker", "stuck", "healthy@127.0.0.1", engine);
        Assert.Equal("READY", await healthy.LineAsync());

        await AskAsync("block");
        leader.Input.Close();
        Assert.Equal("BEGIN", await healthy.LineAsync());
        await Wait.UntilAsync(() => stuck.HasSaid("is passed on") && stuck.HasSaid("leaves new singletons"));
        await Wait.ForAsync(() => AskAsync("health"), static a => a == "Degraded 1");

        await Wait.ForAsync(() => AskAsync("unblock"), static a => a == "Healthy 0");
        healthy.Input.Close();
        Assert.Equal("BEGIN", await stuck.LineAsync());

        async Task<string> AskAsync(string line)
        {
            await stuck.Input.WriteLineAsync(line);
            return await stuck.LineAsync();
        }
    }
}

namespace Paxtor.Cli.Tests.Processes;

/// <summary>
/// A cluster of the version before gets this one, one node after the other, while its clients take locks. They keep the
/// old version. Until the first list of members is written, each node can go back.
/// </summary>
public sealed class UpgradeTests
{
    private const double TimeToLive = 30;
    private const int SomeIncrements = 20;
    private const string TooOld = "runs an older version";

    /// <summary>The folder with the old programs <c>Paxtor.Cli</c> and <c>LockWorker</c>.</summary>
    private static readonly string? Old = Environment.GetEnvironmentVariable("PAXTOR_OLD_BUILD");

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task NodesAreReplacedOneByOne_AndBack_NoClientNotices(bool hasSecret)
    {
        Assert.SkipWhen(Old is null, "PAXTOR_OLD_BUILD names no folder with the version before.");
        DirectoryInfo folder = Directory.CreateTempSubdirectory("paxtor-test-");
        try
        {
            string? secret = hasSecret ? Path.Combine(folder.FullName, "secret") : null;
            if (secret is not null)
                Assert.Equal(0, (await ChildProcess.RunAsync(OldProgram("Paxtor.Cli"), "secret", "new", secret)).Code);
            await using Cluster cluster = new(OldProgram("Paxtor.Cli"), secret);
            await using Load load = new(cluster.Quorum, workers: 4, TimeToLive, arguments =>
                ChildProcess.Start(OldProgram("LockWorker"), secret is null ? arguments : [.. arguments, secret])
            );
            await UpgradeAsync(cluster, load);
            foreach (string worker in load.Names)
            {
                // A worker ends when a request fails.
                await load.Tenures.NextGrantAsync(w => w == worker).WaitAsync(Wait.Limit);
                Assert.False(load.Tenures.WasToldOfLoss(worker));
            }

            Assert.Equal(0, load.Register.Refused);
            Assert.Empty(load.Register.Faults);
            Assert.Empty(load.Tenures.Faults);
        }
        finally
        {
            folder.Delete(recursive: true);
        }
    }

    private static async Task UpgradeAsync(Cluster cluster, Load load)
    {
        string old = OldProgram("Paxtor.Cli");
        await using PaxtorNode observer = await PaxtorNode.StartAsync(cluster.ClientOptions("observer"));
        await load.Register.GrowsByAsync(SomeIncrements).WaitAsync(Wait.Limit);
        await RestartAllAsync(Cluster.Program, leaderFirst: false);
        await RestartAllAsync(old, leaderFirst: true);
        await RestartAllAsync(Cluster.Program, leaderFirst: true, async () =>
            Assert.Contains(TooOld, await SetAsync(65))
        );
        await SetAsync(0);

        int last = Cluster.Voters - 1;
        await cluster.StopAsync(last);
        cluster.Start(last, old);
        Assert.Equal(78, await cluster[last].ExitAsync());
        Assert.Contains("written by a newer version", await cluster[last].ErrorsAsync(), StringComparison.Ordinal);
        await cluster.KillAsync(last);
        cluster.Start(last);
        await WaitForAllAsync(observer);
        await load.Register.GrowsByAsync(SomeIncrements).WaitAsync(Wait.Limit);

        async Task RestartAllAsync(string program, bool leaderFirst, Func<Task>? whileOneIsOld = null)
        {
            List<int> left = [.. Enumerable.Range(0, Cluster.Voters)];
            while (left.Count > 0)
            {
                if (whileOneIsOld is not null)
                    await whileOneIsOld();
                int leader = await WaitForAllAsync(observer);
                int next = leaderFirst && left.Contains(leader) ? leader : left.OrderBy(i => i == leader).First();
                left.Remove(next);
                await cluster.StopAsync(next);
                cluster.Start(next, program);
                await load.Register.GrowsByAsync(SomeIncrements).WaitAsync(Wait.Limit);
            }

            await WaitForAllAsync(observer);
        }

        async Task<string> SetAsync(int code)
        {
            (int ended, string output, string errors) = await ChildProcess.RunAsync(
                Cluster.Program,
                [
                    "quorum",
                    "set",
                    "n1",
                    "n2",
                    "n3",
                    "--data",
                    cluster.DataOf(0),
                    "--quorum",
                    cluster.Quorum,
                    .. cluster.SecretArguments,
                ]
            );
            Assert.True(ended == code, $"{ended}: {output}{errors}");
            return errors;
        }
    }

    /// <summary>Waits until all voters work together, and have what was committed before.</summary>
    /// <returns>The leader.</returns>
    private static async Task<int> WaitForAllAsync(PaxtorNode observer)
    {
        using CancellationTokenSource limit = new(Wait.Limit);
        using PeriodicTimer timer = new(TimeSpan.FromMilliseconds(50));
        long committed = 0;
        IReadOnlyList<PaxtorVoterStatus> voters = [];
        try
        {
            while (true)
            {
                voters = await observer.GetVotersAsync(limit.Token);
                if (committed == 0)
                    committed = voters.Max(static v => v.CommitIndex);
                if (
                    voters.Count(v => v.HasQuorum && v.Problem is null && v.AppliedIndex >= committed) == Cluster.Voters
                    && voters.FirstOrDefault(static v => v.Role == "leader") is { } leader
                )
                    return Cluster.IndexOf(leader.Name);
                await timer.WaitForNextTickAsync(limit.Token);
            }
        }
        catch (OperationCanceledException) when (limit.IsCancellationRequested)
        {
            throw new TimeoutException($"The voters do not work together: {string.Join("; ", voters)}");
        }
    }

    private static string OldProgram(string name) => Path.Combine(Path.GetFullPath(Old!), name);
}

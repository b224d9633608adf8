using Paxtor.Cli.Tests.Processes;
using Paxtor.Coordination;
using Paxtor.Quorum.Backup;
using Paxtor.Quorum.StateMachine;
using Paxtor.State;

namespace Paxtor.Cli.Tests.Migration;

/// <summary>Backups work before, during and after an upgrade, with the command of each version.</summary>
[Trait("Run", "Long")]
public sealed class OlderVoterBackupTests : IDisposable
{
    private const string Warning = "may not be a point-in-time snapshot";

    private static readonly StoreKey Key = StateKeys.OfName("ada");

    private readonly TempFolder folder = new();
    private int files;

    public void Dispose() => folder.Dispose();

    [Fact]
    public async Task OldLeader_GivesABackup_WithAWarningIfTheDataChanges()
    {
        // The last release whose voters cannot capture their store for a backup.
        string old = Path.Combine(await OldRelease.BuildAsync("8f85121c"), "Paxtor.Cli");
        await using Cluster cluster = new(old);
        int leader = await cluster.UntilHealthyAsync();
        TestLog log = new();
        await using PaxtorNode node = await PaxtorNode.StartAsync(cluster.ClientOptions("app"), log);
        await SaveAsync(node);
        Assert.Equal("", await BackUpAsync(Cluster.Program, cluster));

        await WhileSavingAsync(node, async () =>
        {
            await Wait.UntilAsync(async () => (await BackUpAsync(Cluster.Program, cluster)).Contains(Warning));
            await Wait.UntilAsync(async () =>
            {
                await node.BackupAsync(NextFile());
                return log.Lines.Any(static line => line.Contains(Warning));
            });
        });

        // Any voter may lead by now, so only the backup itself is certain.
        await UpgradeAsync(cluster, (leader + 1) % Cluster.Voters);
        await WhileSavingAsync(node, () => BackUpAsync(Cluster.Program, cluster));
        await UpgradeAsync(cluster, (leader + 2) % Cluster.Voters);
        await UpgradeAsync(cluster, leader);
        await WhileSavingAsync(node, async () =>
        {
            Assert.Equal("", await BackUpAsync(Cluster.Program, cluster));
            Assert.Equal("", await BackUpAsync(old, cluster));
        });
    }

    /// <summary>The old voter must still be running, and exit in good order.</summary>
    private static async Task UpgradeAsync(Cluster cluster, int voter)
    {
        await cluster.StopAsync(voter);
        cluster.Start(voter);
        await cluster.UntilHealthyAsync();
    }

    private static Task SaveAsync(PaxtorNode node)
    {
        Transaction save = Transaction.Of(Operation.Put(Key, new StateRecord { Value = new byte[1] }.Encode()));
        return Wait.ForQuorumAsync(() => node.OnStoreAsync(store => store.CommitAsync(save)));
    }

    private static async Task WhileSavingAsync(PaxtorNode node, Func<Task> action)
    {
        Task acting = action();
        while (!acting.IsCompleted)
            await SaveAsync(node);
        await acting;
    }

    /// <summary>Checks that the backup has the state, and returns the command's warnings.</summary>
    private async Task<string> BackUpAsync(string program, Cluster cluster)
    {
        string file = NextFile();
        (int code, _, string errors) = await ChildProcess.RunAsync(program, "backup", file, "--quorum", cluster.Quorum);
        Assert.True(code == 0, errors);
        StoreSnapshot backup = StoreSnapshotReader.Read(BackupFile.Read(file).State);
        Assert.Contains(backup.Records, static record => record.Key.SequenceEqual(Key.Span));
        return errors;
    }

    private string NextFile() => folder[$"{++files}"];
}

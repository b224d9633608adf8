using Paxtor.Cli.Tests.Processes;
using Paxtor.Coordination;

namespace Paxtor.Cli.Tests.Commands;

/// <summary>
/// <c>paxtor backup</c> and <c>paxtor restore</c> with real nodes: the cluster is lost, and goes on from a backup with
/// greater tokens.
/// </summary>
public sealed class BackupCommandTests : IDisposable
{
    private readonly TempFolder folder = new();

    public void Dispose() => folder.Dispose();

    [Fact]
    [Trait("Run", "Full")]
    public async Task LostCluster_GoesOnFromABackup_WithGreaterTokens()
    {
        await using Cluster cluster = new();
        await cluster.UntilHealthyAsync();
        long token = await TokenAsync(cluster);
        string online = folder["online"],
            stopped = folder["stopped"];
        await GoesWellAsync("backup", online, "--quorum", cluster.Quorum);
        // What is done after the backup was taken is lost, but for the tokens.
        for (int i = 0; i < 5; i++)
            token = Greater(await TokenAsync(cluster), token);
        await KillAllAsync(cluster);

        await RestoreAsync(cluster, online);
        token = Greater(await TokenAsync(cluster), token);
        Assert.InRange(token, WellKnownKeys.TokenBaseStep, 1L << 53); // JavaScript and most readers of JSON round what is greater

        // The base is in the next backup too, here of a voter that does not run; and a restore may be told of a token
        // that it cannot know of.
        await KillAllAsync(cluster);
        await GoesWellAsync("backup", stopped, "--data", cluster.DataOf(1));
        long seen = token + (1000 * WellKnownKeys.TokenBaseStep);
        await RestoreAsync(
            cluster,
            stopped,
            isAhead: false,
            "--above",
            seen.ToString(System.Globalization.CultureInfo.InvariantCulture)
        );
        token = Greater(await TokenAsync(cluster), seen);

        // Restored from a backup that knows of tokens above those of this moment.
        await GoesWellAsync("backup", folder["third.backup"], "--quorum", cluster.Quorum);
        await KillAllAsync(cluster);
        await RestoreAsync(cluster, folder["third.backup"], isAhead: true);
        Greater(await TokenAsync(cluster), token);
    }

    [Fact]
    [Trait("Run", "Full")]
    public async Task Misuse_IsAClearError()
    {
        await using LocalQuorum quorum = await LocalQuorum.StartAsync(DurabilityMode.Disk);
        string backup = folder["backup"],
            voters = quorum.Address;
        await GoesWellAsync("backup", backup, "--quorum", voters);
        await FailsAsync(74, "already exists", "backup", backup, "--quorum", voters);
        await FailsAsync(74, "in use", "backup", folder["b"], "--data", quorum.DataOf(0));
        await FailsAsync(74, "does not exist", "backup", folder["b"], "--data", folder["nowhere"]);
        await FailsAsync(
            74,
            "it contains no data",
            "backup",
            folder["b"],
            "--data",
            Directory.CreateDirectory(folder["empty"]).FullName
        );
        await FailsAsync(74, "is not empty", "restore", backup, "--quorum", voters, "--to", folder.Path);
        await FailsAsync(74, "Could not find", "restore", folder["none"], "--quorum", voters, "--to", folder["r"]);
        await FailsAsync(78, "single", "restore", backup, "--quorum", "single", "--to", folder["r"]);
        await FailsAsync(64, "--to", "restore", backup, "--quorum", voters);

        byte[] bytes = await File.ReadAllBytesAsync(backup);
        await File.WriteAllTextAsync(folder["text"], "This is no backup at all.");
        await FailsAsync(74, "not a Paxtor backup", "restore", folder["text"], "--quorum", voters, "--to", folder["r"]);
        await File.WriteAllBytesAsync(folder["short"], bytes[..^3]);
        await FailsAsync(74, "damaged", "restore", folder["short"], "--quorum", voters, "--to", folder["r"]);
        bytes[bytes.Length / 2] ^= 4;
        await File.WriteAllBytesAsync(folder["flipped"], bytes);
        await FailsAsync(74, "damaged", "restore", folder["flipped"], "--quorum", voters, "--to", folder["r"]);
        await Task.WhenAll(Enumerable.Range(0, Cluster.Voters).Select(quorum.KillAsync));
        (int code, _, string errors) = await Cluster.RunWithoutQuorumAsync("backup", folder["b"], "--quorum", voters);
        Assert.Contains("quorum", errors, StringComparison.Ordinal);
        Assert.Equal(69, code);
        Assert.False(File.Exists(folder["b"]));
        Assert.False(Directory.Exists(folder["r"]));
    }

    private static long Greater(long token, long than)
    {
        Assert.True(token > than, $"{token} after {than}");
        return token;
    }

    private static async Task<long> TokenAsync(Cluster cluster)
    {
        await using PaxtorNode node = await PaxtorNode.StartAsync(cluster.ClientOptions("client"));
        await using LockHandle handle = await node.Locks.AcquireAsync("guarded", Wait.Limit);
        return handle.Token;
    }

    private static async Task KillAllAsync(Cluster cluster)
    {
        for (int i = 0; i < Cluster.Voters; i++)
            await cluster.KillAsync(i);
    }

    private static async Task RestoreAsync(Cluster cluster, string backup, bool isAhead = false, params string[] more)
    {
        string to = $"{cluster.DataOf(0)}-{Path.GetFileName(backup)}"; // A move needs the same file system.
        (int code, _, string errors) = await ChildProcess.RunAsync(
            "Paxtor.Cli",
            ["restore", backup, "--quorum", cluster.Quorum, "--to", to, .. more]
        );
        Assert.Equal(0, code);
        Assert.Matches(isAhead ? "an earlier restore may have issued greater tokens" : "^$", errors);
        for (int i = 0; i < Cluster.Voters; i++)
        {
            Assert.Contains(
                $"from {backup}, revision ",
                await File.ReadAllTextAsync(Path.Combine(to, Cluster.NameOf(i), "restored.txt")),
                StringComparison.Ordinal
            );
            Directory.Delete(cluster.DataOf(i), recursive: true);
            Directory.Move(Path.Combine(to, Cluster.NameOf(i)), cluster.DataOf(i));
            cluster.Start(i);
        }
    }

    private static async Task GoesWellAsync(params string[] arguments)
    {
        (int code, _, string errors) = await ChildProcess.RunAsync("Paxtor.Cli", arguments);
        Assert.Equal((0, string.Empty), (code, errors));
    }

    private static async Task FailsAsync(int expected, string words, params string[] arguments)
    {
        (int code, _, string errors) = await ChildProcess.RunAsync("Paxtor.Cli", arguments);
        Assert.Contains(words, errors, StringComparison.Ordinal);
        Assert.Equal(expected, code);
    }
}

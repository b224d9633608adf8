using System.Globalization;
using Paxtor.Fixtures;

namespace Paxtor.Formats.Tests;

/// <summary>What a release has left of a cluster. <c>write-fixtures.sh</c> writes it.</summary>
/// <remarks>A cluster without voters is on PostgreSQL, unless it is on etcd.</remarks>
public sealed record Fixture(string Release, int Voters = 1, bool IsOnEtcd = false)
{
    private static readonly string Tests = Path.Combine(Tree.Root, "tests");

    private static readonly string[] All = Tree.Releases();

    public static TheoryData<string> Releases => [.. All.Select(Row)];

    /// <summary>The releases for which <see cref="HasStates"/> holds.</summary>
    public static TheoryData<string> LaterReleases => [.. All.Skip(1).Select(Row)];

    /// <summary>The releases for which <see cref="HasJobs"/> holds.</summary>
    public static TheoryData<string> ReleasesWithJobs => [.. All.Skip(2).Select(Row)];

    /// <summary>The first three releases have no topics, actor references or line breaks in job logs.</summary>
    public static TheoryData<string> ReleasesWithTopics => [.. All.Skip(3).Select(Row)];

    /// <summary>The releases for which <see cref="HasQueues"/> holds.</summary>
    public static TheoryData<string> ReleasesWithQueues => [.. All.Skip(4).Select(Row)];

    /// <summary>The releases for which <see cref="HasTenants"/> holds.</summary>
    public static TheoryData<string> ReleasesWithTenants => [.. All.Skip(5).Select(Row)];

    /// <summary>The first five releases have left no snapshots of etcd.</summary>
    public static TheoryData<string> ReleasesOnEtcd => [.. All.Skip(5).Select(Row)];

    public static TheoryData<string, int> Clusters =>
        [
            .. from release in All
            from voters in (int[])[1, 3]
            select new TheoryDataRow<string, int>(release, voters) { Traits = TierOf(release) },
        ];

    /// <summary>The first release has no states, roles, fences, job logs or keys of members.</summary>
    public bool HasStates => Release != All[0];

    /// <summary>The first two releases have no job records, key pages, PostgreSQL engine or migration.</summary>
    public bool HasJobs => Array.IndexOf(All, Release) >= 2;

    /// <summary>The first four releases have no job queues or outbox.</summary>
    public bool HasQueues => Array.IndexOf(All, Release) >= 4;

    /// <summary>The first five releases have no declared jobs, contexts of jobs or tenants' outboxes.</summary>
    public bool HasTenants => Array.IndexOf(All, Release) >= 5;

    public IReadOnlyList<LockKey> Keys => Samples.KeysOf(Voters);

    /// <summary>The last fencing token that the release has given out.</summary>
    public long LastToken => long.Parse(File.ReadAllText(this["last-token"]), CultureInfo.InvariantCulture);

    public string Secret => File.ReadAllText(Common("secret"));

    /// <summary>The path of a file of this cluster.</summary>
    public string this[string name] => Common($"{Samples.FolderOf(Voters, IsOnEtcd)}/{name}");

    /// <summary>The path of a file that belongs to no cluster.</summary>
    public string Common(string name) => Path.Combine(Tests, "Default/Guards/Formats", "Fixtures", Release, name);

    /// <summary>Unpacks the data directories into a folder, and returns their paths.</summary>
    public string[] Unpack(TempFolder folder)
    {
        DataArchive.Unpack(this[DataArchive.FileName], folder.Path);
        return [.. Enumerable.Range(1, Voters).Select(i => folder[$"n{i}"])];
    }

    private static TheoryDataRow<string> Row(string release) => new(release) { Traits = TierOf(release) };

    /// <summary>The default tier opens the last release's data, and the full tier that of the others.</summary>
    private static Dictionary<string, HashSet<string>> TierOf(string release) =>
        release == All[^1] ? [] : new() { ["Run"] = ["Full"] };
}

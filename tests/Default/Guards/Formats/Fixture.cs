using System.Globalization;
using Paxtor.Fixtures;

namespace Paxtor.Formats.Tests;

/// <summary>What a release has left of a cluster. <c>write-fixtures.sh</c> writes it.</summary>
/// <remarks>A cluster without voters is on the PostgreSQL engine.</remarks>
public sealed record Fixture(string Release, int Voters = 1)
{
    private static readonly string Tests = Path.Combine(Tree.Root, "tests");

    private static readonly string[] All = Tree.Releases();

    public static TheoryData<string> Releases => [.. All];

    /// <summary>The releases for which <see cref="HasStates"/> holds.</summary>
    public static TheoryData<string> LaterReleases => [.. All.Skip(1)];

    /// <summary>The releases for which <see cref="HasJobs"/> holds.</summary>
    public static TheoryData<string> ReleasesWithJobs => [.. All.Skip(2)];

    /// <summary>The first three releases have no topics, actor references or line breaks in job logs.</summary>
    public static TheoryData<string> ReleasesWithTopics => [.. All.Skip(3)];

    public static MatrixTheoryData<string, int> Clusters => new(All, [1, 3]);

    /// <summary>The first release has no states, roles, fences, job logs or keys of members.</summary>
    public bool HasStates => Release != All[0];

    /// <summary>The first two releases have no job records, key pages, PostgreSQL engine or migration.</summary>
    public bool HasJobs => Array.IndexOf(All, Release) >= 2;

    public IReadOnlyList<LockKey> Keys => Samples.KeysOf(Voters);

    /// <summary>The last fencing token that the release has given out.</summary>
    public long LastToken => long.Parse(File.ReadAllText(this["last-token"]), CultureInfo.InvariantCulture);

    public string Secret => File.ReadAllText(Common("secret"));

    /// <summary>The path of a file of this cluster.</summary>
    public string this[string name] => Common($"{Samples.FolderOf(Voters)}/{name}");

    /// <summary>The path of a file that belongs to no cluster.</summary>
    public string Common(string name) => Path.Combine(Tests, "Default/Guards/Formats", "Fixtures", Release, name);

    /// <summary>Unpacks the data directories into a folder, and returns their paths.</summary>
    public string[] Unpack(TempFolder folder)
    {
        DataArchive.Unpack(this[DataArchive.FileName], folder.Path);
        return [.. Enumerable.Range(1, Voters).Select(i => folder[$"n{i}"])];
    }
}

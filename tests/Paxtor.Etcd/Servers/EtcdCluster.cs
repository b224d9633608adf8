using Paxtor.Tests.Ports;

namespace Paxtor.Etcd.Tests.Servers;

/// <summary>A cluster of real etcd processes.</summary>
public class EtcdCluster : IDisposable
{
    /// <summary>The members' data, in memory if possible, since syncs of a busy disk take long.</summary>
    private readonly DirectoryInfo directory = Directory.Exists("/dev/shm")
        ? Directory.CreateDirectory(
            $"/dev/shm/paxtor-etcd-{Environment.ProcessId}-{Interlocked.Increment(ref clusters)}"
        )
        : Directory.CreateTempSubdirectory("paxtor-etcd-");

    private static int clusters;
    private readonly string initialCluster;

    public EtcdCluster(int members, string scheme = "http", params IReadOnlyList<string> arguments)
    {
        Members =
        [
            .. Enumerable
                .Range(1, members)
                .Select(i => new EtcdMember(
                    $"m{i}",
                    Path.Combine(directory.FullName, $"m{i}"),
                    OwnPorts.Take(),
                    OwnPorts.Take(),
                    arguments
                )
                {
                    Scheme = scheme,
                }),
        ];
        initialCluster = string.Join(',', Members.Select(static m => $"{m.Name}={m.PeerUrl}"));
        foreach (EtcdMember member in Members)
            member.Start(initialCluster);
    }

    public IReadOnlyList<EtcdMember> Members { get; }

    /// <summary>The settings of a store on this cluster.</summary>
    public EtcdOptions Options(string prefix = "test/")
    {
        EtcdOptions options = new() { Prefix = prefix };
        foreach (EtcdMember member in Members)
            options.Endpoints.Add(member.ClientUrl);
        return options;
    }

    /// <summary>Saves a snapshot for <see cref="RestoreSnapshot"/>.</summary>
    public void SaveSnapshot() => Members[0].SaveSnapshot(Path.Combine(directory.FullName, "snapshot"));

    /// <summary>
    /// Kills all members and restores their data. With etcd's default token, the cluster keeps its id.
    /// </summary>
    public void RestoreSnapshot(string token = "etcd-cluster")
    {
        foreach (EtcdMember member in Members)
            member.RestoreSnapshot(Path.Combine(directory.FullName, "snapshot"), initialCluster, token);
    }

    /// <summary>Starts the members that do not run.</summary>
    public void StartAll()
    {
        foreach (EtcdMember member in Members.Where(static m => !m.Runs))
            member.Start(initialCluster);
    }

    /// <summary>Ends the quorum by killing a majority of the members, or restores it.</summary>
    public void SetQuorum(bool hasQuorum)
    {
        if (hasQuorum)
        {
            StartAll();
            return;
        }

        foreach (EtcdMember member in Members.Take((Members.Count / 2) + 1))
            member.Kill();
    }

    public void Dispose()
    {
        foreach (EtcdMember member in Members)
            member.Dispose();
        directory.Delete(recursive: true);
        GC.SuppressFinalize(this);
    }
}

/// <summary>One member, shared by a collection of tests.</summary>
public sealed class OneMember() : EtcdCluster(1);

/// <summary>Three members, shared by a collection of tests.</summary>
public sealed class ThreeMembers() : EtcdCluster(3);

/// <summary>Three members for tests of faults.</summary>
public sealed class FaultyMembers() : EtcdCluster(3);

/// <summary>Three members for tests of locks.</summary>
public sealed class LockMembers() : EtcdCluster(3);

[CollectionDefinition(nameof(OneMember))]
public sealed class OneMemberTests : ICollectionFixture<OneMember>;

[CollectionDefinition(nameof(ThreeMembers))]
public sealed class ThreeMemberTests : ICollectionFixture<ThreeMembers>;

[CollectionDefinition(nameof(FaultyMembers))]
public sealed class FaultyMemberTests : ICollectionFixture<FaultyMembers>;

[CollectionDefinition(nameof(LockMembers))]
public sealed class LockMemberTests : ICollectionFixture<LockMembers>;

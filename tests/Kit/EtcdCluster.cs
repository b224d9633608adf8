namespace Paxtor.Tests;

/// <summary>A cluster of real etcd processes.</summary>
public class EtcdCluster : IDisposable
{
    private readonly TempFolder folder = new();
    private readonly string initialCluster;

    public EtcdCluster(int members, string scheme = "http", params IReadOnlyList<string> arguments)
    {
        Members =
        [
            .. Enumerable
                .Range(1, members)
                .Select(i => new EtcdMember($"m{i}", folder[$"m{i}"], OwnPorts.Take(), OwnPorts.Take(), arguments)
                {
                    Scheme = scheme,
                }),
        ];
        initialCluster = string.Join(',', Members.Select(static m => $"{m.Name}={m.PeerUrl}"));
        foreach (EtcdMember member in Members)
            member.Start(initialCluster);
    }

    public IReadOnlyList<EtcdMember> Members { get; }

    /// <summary>Saves a snapshot for <see cref="RestoreSnapshot"/>.</summary>
    public void SaveSnapshot() => Members[0].SaveSnapshot(folder["snapshot"]);

    /// <summary>
    /// Kills all members and restores their data. With etcd's default token, the cluster keeps its id.
    /// </summary>
    public void RestoreSnapshot(string token = "etcd-cluster")
    {
        foreach (EtcdMember member in Members)
            member.RestoreSnapshot(folder["snapshot"], initialCluster, token);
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
        folder.Dispose();
        GC.SuppressFinalize(this);
    }
}

namespace Paxtor.Tests;

/// <summary>A cluster of real etcd processes.</summary>
public class EtcdCluster : IDisposable
{
    private readonly TempFolder folder = new();
    private readonly List<string> needed;
    private readonly EtcdMember[] all;
    private readonly string initialCluster;

    public EtcdCluster(int members, string scheme = "http", params IReadOnlyList<string> arguments)
        : this("etcd", members, scheme, arguments) { }

    public EtcdCluster(string program, int members, string scheme, params IReadOnlyList<string> arguments)
    {
        needed = [program];
        all =
        [
            .. Enumerable
                .Range(1, members)
                .Select(i => new EtcdMember($"m{i}", folder[$"m{i}"], OwnPorts.Take(), OwnPorts.Take(), arguments)
                {
                    Scheme = scheme,
                    Program = program,
                }),
        ];
        initialCluster = string.Join(',', all.Select(static m => $"{m.Name}={m.PeerUrl}"));
        if (Installed.Has(program))
            StartAll();
    }

    public IReadOnlyList<EtcdMember> Members
    {
        get
        {
            needed.ForEach(static program => Installed.Require(program));
            return all;
        }
    }

    /// <summary>
    /// Turns authentication on. The user app, with the password secret, may use the keys of app/. The user root has the
    /// password root.
    /// </summary>
    /// <param name="flags">The flags that etcdctl needs to connect.</param>
    public async Task AddLimitedUserAsync(params string[] flags)
    {
        // Fixtures call this. Their tests are skipped when they ask for the members.
        needed.Add("etcdctl");
        if (!needed.TrueForAll(static program => Installed.Has(program)))
            return;

        await Wait.RetryAsync(() => ControlAsync("get a"), static e => e is InvalidOperationException);
        await ControlAsync("user add root:root");
        await ControlAsync("user add app:secret");
        await ControlAsync("role add app");
        await ControlAsync("role grant-permission app readwrite app/ --prefix");
        await ControlAsync("user grant-role app app");
        await ControlAsync("auth enable");

        Task ControlAsync(string command) => Task.Run(() => Members[0].Control([.. flags, .. command.Split(' ')]));
    }

    /// <summary>Saves a snapshot for <see cref="RestoreSnapshot"/>.</summary>
    /// <param name="flags">The flags that etcdctl needs to connect.</param>
    public void SaveSnapshot(params string[] flags) => Members[0].SaveSnapshot(folder["snapshot"], flags);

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
        foreach (EtcdMember member in all)
            member.Dispose();
        folder.Dispose();
        GC.SuppressFinalize(this);
    }
}

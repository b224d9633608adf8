namespace Paxtor.Etcd.Tests.Servers;

internal static class ClusterSettings
{
    /// <summary>The settings of a store on a cluster.</summary>
    public static EtcdOptions Options(this EtcdCluster cluster, string prefix = "test/")
    {
        EtcdOptions options = new() { Prefix = prefix };
        foreach (EtcdMember member in cluster.Members)
            options.Endpoints.Add(member.ClientUrl);
        return options;
    }
}

using Paxtor.Etcd;

namespace Paxtor.Cli.Tests.Etcd;

/// <summary>An etcd cluster of one member.</summary>
public sealed class EtcdServer() : EtcdCluster(1)
{
    public string Url => Members[0].ClientUrl;

    public PaxtorOptions ClientOptions(string name) =>
        new PaxtorOptions { Name = $"{name}@127.0.0.1" }
            .Patient()
            .UseEtcd(Url);
}

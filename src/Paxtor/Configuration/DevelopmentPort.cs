using System.Net;
using System.Net.NetworkInformation;
using Paxtor.Foundation.Files;
using Paxtor.Node;
using Paxtor.Transport;

namespace Paxtor.Hosting;

/// <summary>
/// Where the <c>paxtor</c> command reaches a one-node cluster in Development: four lines in an owner-only file of the
/// data directory. The secret lasts for one run, and is empty if the application has its own port.
/// </summary>
internal sealed record DevelopmentPort(string Cluster, string Node, string Endpoint, string Secret)
{
    private const string FileName = "endpoint";

    /// <summary>Gives such a node a loopback port and a secret, unless it has an address or a credential.</summary>
    public static void Open(PaxtorOptions options)
    {
        string?[] credentials = [options.Secret, options.SecretFile, options.CertificateFile];
        string[] own = SettingText.Split([options.Listen, options.Advertise, options.FreePort, .. credentials]);
        if (!Applies(options) || own is not [])
            return;
        (options.Listen, options.Secret, options.IsLoopbackOnly) = ("127.0.0.1:0", ClusterSecret.New().Reveal(), true);
    }

    /// <summary>Writes the file, once the node has started.</summary>
    public static void Publish(PaxtorOptions options, PaxtorNode node)
    {
        if (!Applies(options) || node.LocalEndPoint is not { } endpoint)
            return;
        string path = Path.Join(DataDirectorySetting.Read("Paxtor:DataDirectory", options.DataDirectory), FileName);
        File.Delete(path); // a copied file may be open to others
        using StreamWriter file = new(OwnerOnly.OpenFile(path, FileMode.CreateNew, FileAccess.Write, FileShare.Read));
        file.Write($"{node.Cluster}\n{node.Name}\n{endpoint}\n{(options.IsLoopbackOnly ? options.Secret : "")}");
    }

    /// <summary>Reads the file. Returns null if there is none, or nothing listens on its port any more.</summary>
    public static DevelopmentPort? Find(string directory) =>
        Path.Join(directory, FileName) is var path
        && File.Exists(path)
        && SettingFile.Read("The file", path).Split('\n') is [var cluster, var node, var endpoint, var secret, ..]
        && IPEndPoint.TryParse(endpoint, out IPEndPoint? address)
        && IPGlobalProperties.GetIPGlobalProperties().GetActiveTcpListeners().Any(l => l.Port == address.Port)
            ? new DevelopmentPort(cluster, node, endpoint, secret)
            : null;

    private static bool Applies(PaxtorOptions options) =>
        options is { IsDevelopment: true, Host: HostKind.Application, Engine: null, Durability: DurabilityMode.Disk }
        && !QuorumSetting.ListsVoters(options.Quorum);
}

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
        bool hasEndpoint = SettingText.Split([options.Listen, options.Advertise, options.FreePort]).Length > 0;
        if (!Applies(options) || hasEndpoint || SecuritySetting.HasCredential(options))
            return;
        options.Listen = "127.0.0.1:0";
        options.Secret = ClusterSecret.New().Reveal();
        options.IsLoopbackOnly = true;
    }

    /// <summary>Writes the file, once the node has started.</summary>
    public static void Publish(PaxtorOptions options, PaxtorNode node)
    {
        EndPoint? endpoint = Applies(options) ? node.LocalEndPoint : null;
        if (endpoint is null)
            return;
        string path = Path.Join(DataDirectorySetting.Read("Paxtor:DataDirectory", options.DataDirectory), FileName);
        File.Delete(path); // a copied file may be open to others
        using StreamWriter file = new(OwnerOnly.OpenFile(path, FileMode.CreateNew, FileAccess.Write, FileShare.Read));
        file.Write($"{node.Cluster}\n{node.Name}\n{endpoint}\n{(options.IsLoopbackOnly ? options.Secret : "")}");
    }

    /// <summary>Reads the file. Returns null if there is none, or nothing listens on its port any more.</summary>
    public static DevelopmentPort? Find(string directory)
    {
        string path = Path.Join(directory, FileName);
        if (!File.Exists(path))
            return null;
        string[] lines = SettingFile.Read("The file", path).Split('\n');
        if (lines.Length < 4)
            return null;
        DevelopmentPort port = new(Cluster: lines[0], Node: lines[1], Endpoint: lines[2], Secret: lines[3]);
        return IsListening(port.Endpoint) ? port : null;
    }

    private static bool IsListening(string endpoint) =>
        IPEndPoint.TryParse(endpoint, out IPEndPoint? address)
        && IPGlobalProperties.GetIPGlobalProperties().GetActiveTcpListeners().Any(l => l.Port == address.Port);

    private static bool Applies(PaxtorOptions options) =>
        options.IsDevelopment == true
        && options.Host == HostKind.Application
        && options.Engine is null
        && options.Durability == DurabilityMode.Disk
        && !QuorumSetting.ListsVoters(options.Quorum);
}

using Paxtor.Coordination;
using Paxtor.Node;

namespace Paxtor.Etcd;

/// <summary>
/// The settings of the etcd engine: the section <c>Paxtor:Etcd</c> of an application's configuration.
/// </summary>
/// <remarks>
/// The clock of etcd's leader decides when sessions expire. etcd grants no lease shorter than about 1.5 of its election
/// timeouts, and lengthens a shorter <see cref="PaxtorOptions.SessionTimeToLive"/> to that.
/// </remarks>
public sealed class EtcdOptions
{
    /// <summary>The name of the section in an application's configuration: <c>Paxtor:Etcd</c>.</summary>
    public const string SectionName = "Paxtor:Etcd";

    /// <summary>
    /// The client URLs of all members of the cluster, such as <c>https://10.0.0.1:2379</c>. An entry may hold several,
    /// separated by commas. Required.
    /// </summary>
    /// <remarks>
    /// <para>List the members themselves: a load balancer or etcd's <c>grpc-proxy</c> may repeat requests. The client
    /// follows no redirects and uses no HTTP proxy.</para>
    /// <para>At startup the node waits for all endpoints, to check that they belong to one cluster, so an unresponsive
    /// one delays it by up to 1.4 s. It then sends its requests to etcd's leader, and tries the other members when the
    /// leader fails or takes longer than 400 ms.</para>
    /// </remarks>
    public IList<string> Endpoints { get; } = [];

    /// <summary>Where <see cref="Endpoints"/> were read. Null if only code has set them.</summary>
    internal SettingOrigin? EndpointsOrigin { get; set; }

    /// <summary>One message for each key of the section that was skipped.</summary>
    internal IReadOnlyList<string> Ignored { get; set; } = [];

    /// <summary>
    /// Whether endpoints beyond this machine may begin with <c>http://</c>. Then keys and the user's password travel
    /// unencrypted. Default false.
    /// </summary>
    public bool AllowPlainHttp { get; set; }

    /// <summary>
    /// The beginning of every key, so that several applications can share one etcd. It must be the same on all nodes,
    /// and no prefix may be the beginning of another one. Default: <see cref="PaxtorOptions.Cluster"/> and a slash.
    /// </summary>
    public string? Prefix { get; set; }

    /// <summary>
    /// Whether blanks, quotes and invisible characters around <see cref="Prefix"/> are part of it. Default false: such
    /// a prefix is refused, because the node would share no locks with nodes that have the plain one.
    /// </summary>
    public bool ExactPrefix { get; set; }

    /// <summary>
    /// The user, if etcd's authentication is on. It needs permission to read and write the keys of <see
    /// cref="Prefix"/>. Default none.
    /// </summary>
    /// <remarks>
    /// Give no other user write permission for the prefix, since a writer there can break every lock. Leases have no
    /// prefix, so any etcd user can revoke a lease that has no keys attached.
    /// </remarks>
    public string? UserName { get; set; }

    /// <summary>The user's password. Default none.</summary>
    public string? Password { get; set; }

    /// <summary>A file with the user's password, instead of <see cref="Password"/>. Default none.</summary>
    public string? PasswordFile { get; set; }

    /// <summary>
    /// A PEM file with the authorities that sign the members' certificates. Default: those that the machine trusts.
    /// </summary>
    public string? AuthorityFile { get; set; }

    /// <summary>A PEM file with the client certificate of this node. Default none.</summary>
    public string? CertificateFile { get; set; }

    /// <summary>
    /// A PEM file with the private key of the certificate. Default: <see cref="CertificateFile"/> holds it.
    /// </summary>
    public string? CertificateKeyFile { get; set; }

    /// <summary>
    /// The limits of keys, values, requests and responses. Default: those of etcd. Lower them if the members have lower
    /// ones.
    /// </summary>
    public StoreLimits Limits { get; set; } = new();
}

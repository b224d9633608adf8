using Paxtor.Coordination;
using Paxtor.Node;

namespace Paxtor.Etcd;

/// <summary>Options for the etcd engine, read from the configuration section <c>Paxtor:Etcd</c>.</summary>
/// <remarks>
/// The clock of etcd's leader decides when sessions expire. etcd grants no lease shorter than about 1.5 of its election
/// timeouts, and lengthens a shorter <see cref="PaxtorOptions.SessionTimeToLive"/> to that.
/// </remarks>
public sealed class EtcdOptions
{
    /// <summary>The name of the configuration section, <c>Paxtor:Etcd</c>.</summary>
    public const string SectionName = "Paxtor:Etcd";

    /// <summary>
    /// The client URLs of all members of the cluster, such as <c>https://10.0.0.1:2379</c>. An entry may hold several,
    /// separated by commas. Required.
    /// </summary>
    /// <remarks>
    /// <para>List the voting members directly, at most 32, because a load balancer may repeat requests. The node does
    /// not use learners, and rejects etcd's <c>grpc-proxy</c>. The client follows no redirects and uses no HTTP
    /// proxy.</para>
    /// <para>At startup the node waits for all endpoints, to check that they belong to one cluster, so an unresponsive
    /// one delays it by up to 1.4 s. It then sends its requests to etcd's leader, and tries the other members when the
    /// leader fails or takes longer than 400 ms.</para>
    /// <para>The node keeps one connection per member, or up to eight if the member limits concurrent streams. Each has
    /// two dedicated threads.</para>
    /// </remarks>
    public IList<string> Endpoints => EndpointList;

    /// <summary><see cref="Endpoints"/>, with their source.</summary>
    internal SettingList EndpointList { get; } = [];

    /// <summary>
    /// Whether to allow <c>http://</c> endpoints on other machines, which sends keys and the password unencrypted. The
    /// default is false.
    /// </summary>
    public bool AllowPlainHttp { get; set; }

    /// <summary>
    /// The prefix of every key, which lets several applications share one etcd. The default is
    /// <see cref="PaxtorOptions.Cluster"/> followed by a slash.
    /// </summary>
    /// <remarks>Use the same value on all nodes. No prefix may be the start of another.</remarks>
    public string? Prefix { get; set; }

    /// <summary>
    /// Whether to accept a <see cref="Prefix"/> with surrounding spaces, quotes or invisible characters. The default is
    /// false.
    /// </summary>
    /// <remarks>
    /// Such a prefix is otherwise rejected, because the node would share no locks with nodes that use the plain one.
    /// </remarks>
    public bool ExactPrefix { get; set; }

    /// <summary>
    /// The etcd user, which needs read and write permission on <see cref="Prefix"/>. The default is null, for an etcd
    /// without authentication.
    /// </summary>
    /// <remarks>
    /// Give no other user write permission for the prefix, since a writer there can break every lock. Leases have no
    /// prefix, so any etcd user can revoke a lease that has no keys attached.
    /// </remarks>
    public string? UserName { get; set; }

    /// <summary>The user's password. The default is null.</summary>
    /// <remarks>Only a final line break is trimmed.</remarks>
    public string? Password { get; set; }

    /// <summary>A file with the user's password, instead of <see cref="Password"/>. The default is null.</summary>
    /// <remarks>It is read for each login, so replace it to rotate the password.</remarks>
    public string? PasswordFile { get; set; }

    /// <summary>
    /// A PEM file with the root or intermediate CAs of the members' certificates. By default, the system's CAs are
    /// trusted.
    /// </summary>
    public string? AuthorityFile { get; set; }

    /// <summary>
    /// A PEM file with this node's client certificate, followed by its intermediate CAs. The default is null.
    /// </summary>
    /// <remarks>
    /// The certificate, key and CA files are read for each new connection. While one is unusable, the node keeps the
    /// previous version and logs a warning. The key must be RSA or ECDSA, without a passphrase.
    /// </remarks>
    public string? CertificateFile { get; set; }

    /// <summary>
    /// A PEM file with the client certificate's private key. By default, the key is read from
    /// <see cref="CertificateFile"/>.
    /// </summary>
    public string? CertificateKeyFile { get; set; }

    /// <summary>
    /// The limits on keys, values, requests and responses. The defaults suit etcd's own; lower them if the members have
    /// lower limits.
    /// </summary>
    public StoreLimits Limits { get; set; } = new();
}

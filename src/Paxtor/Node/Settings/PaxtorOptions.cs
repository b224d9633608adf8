using Paxtor.Node;
using Paxtor.Quorum.Voter;

namespace Paxtor;

/// <summary>The settings of a node. In an application they come from the configuration section <c>Paxtor</c>.</summary>
public sealed class PaxtorOptions
{
    /// <summary>The name of the configuration section, <c>Paxtor</c>.</summary>
    public const string SectionName = "Paxtor";

    /// <summary>The value of <see cref="Quorum"/> for a quorum of this node alone, <c>single</c>.</summary>
    public const string SingleQuorum = "single";

    /// <summary>
    /// The name of this node, <c>name@host</c>. A voter must have the name that <see cref="Quorum"/> lists. Default:
    /// the name that the data in <see cref="DataDirectory"/> belongs to. Without data, the default is made of the names
    /// of the program and the machine. A node that does not vote also gets eight random digits.
    /// </summary>
    public string? Name { get; set; }

    /// <summary>
    /// The name of the cluster, the same on every node. Nodes of other clusters are refused. Default <c>paxtor</c>.
    /// </summary>
    public string Cluster { get; set; } = "paxtor";

    /// <summary>
    /// The endpoint on which the node listens, <c>host:port</c>. <c>*:4700</c> listens on every address. Port 0 takes a
    /// free port. Default: the endpoint that <see cref="Quorum"/> lists for this node. If its host is a DNS name, the
    /// node listens on that port of every address. A node that does not vote does not listen by default. Then it can
    /// only use connections that it has opened itself, so at least one of two nodes must listen for their processes to
    /// reach each other. But one that uses PostgreSQL or is set up by a connection string, and declares process
    /// classes, listens on a free port of the address from which it reaches the cluster.
    /// </summary>
    public string? Listen { get; set; }

    /// <summary>
    /// The endpoint at which other nodes reach this one, <c>host:port</c>. Set it when it differs from
    /// <see cref="Listen"/>, as with port forwarding. Default: the endpoint that <see cref="Quorum"/> lists for this
    /// node, or that of <see cref="Listen"/>. If that is every address of the machine, the default is the host in this
    /// node's name. An IPv6 address needs brackets, unless the port is that of <see cref="Listen"/>.
    /// </summary>
    public string? Advertise { get; set; }

    /// <summary>
    /// The voters that found the cluster, the same on every node. Later they only say where to look for the voters,
    /// which <c>paxtor quorum set</c> changes. Each is <c>name@host:port</c>: <c>n1@n1.example:4700</c> is the node
    /// <c>n1@n1.example</c> at the endpoint <c>n1.example:4700</c>. If the address has changed, write the name,
    /// <c>=</c> and the endpoint: <c>n1@10.0.0.1=10.1.0.1:4700</c>. One entry may contain several, separated by commas.
    /// The single word <c>single</c> makes this node the only voter. Required, except for another <see cref="Engine"/>.
    /// In a configuration it is a text or a list, and the last source that sets it wins as a whole.
    /// </summary>
    /// <remarks>
    /// <para>A node follows a cluster as soon as a majority of the listed voters belongs to it. Otherwise it waits for
    /// more responses, and rejects the cluster while another listed voter works in a different one. It never switches
    /// clusters without a restart.</para>
    /// <para>A node that was bootstrapped as <c>single</c> and lists other voters grants nothing until all of them have
    /// responded. It waits like this after every start, until its voters are changed.</para>
    /// </remarks>
    public IList<string> Quorum { get; } = [];

    /// <summary>
    /// Whether probable mistakes stop the node's start instead of being logged as warnings: a setting that is ignored
    /// or ambiguous, and an actor class or singleton whose constructor needs a missing service. Default false; a named
    /// node takes its default from <c>Paxtor:Strict</c>.
    /// </summary>
    public bool Strict { get; set; }

    /// <summary>Where <see cref="Quorum"/> was read. Null if only code has set it.</summary>
    internal SettingOrigin? QuorumOrigin { get; set; }

    /// <summary>What reading the configuration has found.</summary>
    internal SettingsRead Read { get; } = new();

    /// <summary>Where a node listens that has chosen its own endpoint. Looked up once.</summary>
    internal string? FreePort { get; set; }

    /// <summary>
    /// The engine, if it is not the embedded quorum. A package sets it, by <c>UsePostgreSql</c> or <c>UseEtcd</c>.
    /// Then <see cref="Quorum"/> and <see cref="DataDirectory"/> must not be set. Default null: the embedded quorum.
    /// </summary>
    public StoreEngine? Engine { get; set; }

    /// <summary>
    /// The directory of a voter's data, for this node alone. Required for a voter. Any other node that has one can
    /// become a voter later, by <c>paxtor quorum set</c>. It works as a client until then, and needs
    /// <see cref="Listen"/>.
    /// </summary>
    /// <remarks>
    /// At startup the node restricts the directory to its own user (mode 0700). It logs a warning instead if the
    /// directory has subdirectories or belongs to another user. It never deletes or renames files other than its own.
    /// </remarks>
    public string? DataDirectory { get; set; }

    /// <summary>
    /// Whether an empty <see cref="DataDirectory"/> may found a cluster, together with those of the other nodes in
    /// <see cref="Quorum"/>. If false, this node can only join a cluster. Set it to false after the first start where
    /// all directories could be lost at once: otherwise a new cluster would begin without a word. Default true.
    /// </summary>
    public bool Found { get; set; } = true;

    /// <summary>
    /// The failure zone of this node, such as a data center. A voter that is replaced automatically is replaced by a
    /// node of its zone. Default null.
    /// </summary>
    public string? Zone { get; set; }

    /// <summary>Whether a voter keeps its data on disk. Default <see cref="DurabilityMode.Disk"/>.</summary>
    public DurabilityMode Durability { get; set; } = DurabilityMode.Disk;

    /// <summary>
    /// Whether a voter on Linux writes its log with direct I/O, if the file system supports it. Otherwise it writes
    /// through the page cache, which is as durable and a little slower. Default true.
    /// </summary>
    public bool DirectIO { get; set; } = true;

    /// <summary>
    /// Whether the cluster ends with its voter, as that of a pool does. Then data in memory needs no warning.
    /// </summary>
    internal bool EndsWithItsVoter { get; set; }

    /// <summary>
    /// Whether all nodes are on this machine and use loopback addresses. Then they prove to each other that they know
    /// <see cref="Secret"/>, and do not encrypt.
    /// </summary>
    internal bool IsLoopbackOnly { get; set; }

    /// <summary>
    /// Whether a node that keeps its data in memory can become a voter later, as one with an empty
    /// <see cref="DataDirectory"/> can.
    /// </summary>
    internal bool JoinsVoters { get; set; }

    /// <summary>
    /// The number of log entries after which a voter takes a snapshot. Set by tests that need many snapshots.
    /// </summary>
    internal int SnapshotEntries { get; set; } = QuorumVoterOptions.DefaultSnapshotEntries;

    /// <summary>Whether the node behaves as on a platform without TLS 1.3. Set by tests.</summary>
    internal bool LacksTls13 { get; set; }

    /// <summary>
    /// Lengthens the deadlines that have no setting, and the election timeout while voters are connected but silent. It
    /// is also the least <see cref="RequestTimeout"/> and <see cref="ProcessOptions.CallTimeout"/>. Zero, except in
    /// Paxtor's own tests, which share a busy machine.
    /// </summary>
    internal TimeSpan StallAllowance { get; set; } = Foundation.Loop.EventLoop.ReadStallAllowance();

    /// <summary>How often the files with credentials are read again. Set by tests.</summary>
    internal TimeSpan CredentialInterval { get; set; } = TimeSpan.FromSeconds(10);

    /// <summary>
    /// The secret of the cluster, made by <c>paxtor secret new</c>. Default null. Without secret and certificates, only
    /// loopback endpoints are allowed.
    /// </summary>
    public string? Secret { get; set; }

    /// <summary>
    /// A file that contains the secret, instead of <see cref="Secret"/>. Other users must not be able to read it. While
    /// the cluster changes to a new secret, the file contains both, one a line. Default null.
    /// </summary>
    public string? SecretFile { get; set; }

    /// <summary>
    /// The certificate of this node, a PEM file, instead of a secret. Needs <see cref="AuthorityFile"/>. Default null.
    /// </summary>
    public string? CertificateFile { get; set; }

    /// <summary>
    /// The private key of <see cref="CertificateFile"/>, a PEM file. Default null: <see cref="CertificateFile"/>
    /// contains the key.
    /// </summary>
    public string? CertificateKeyFile { get; set; }

    /// <summary>The authorities that sign the certificates of the nodes, a PEM file. Default null.</summary>
    public string? AuthorityFile { get; set; }

    /// <summary>The revoked certificates (CRLs), a PEM file. Default null.</summary>
    public string? RevocationFile { get; set; }

    /// <summary>
    /// How long the node keeps its locks and names after its last contact with the quorum. Whole seconds, from 2 s to 1
    /// h. Default 10 s.
    /// </summary>
    public TimeSpan SessionTimeToLive { get; set; } = TimeSpan.FromSeconds(10);

    /// <summary>
    /// How often the node renews its session. At most half of <see cref="SessionTimeToLive"/> without
    /// <see cref="SessionMargin"/>. Default: a third of <see cref="SessionTimeToLive"/>, or that half if it is less.
    /// </summary>
    public TimeSpan? SessionRenewal { get; set; }

    /// <summary>
    /// How long before the quorum the node itself counts its session as over, in case their clocks run at different
    /// speeds. At most half of <see cref="SessionTimeToLive"/>. Default 1 s.
    /// </summary>
    public TimeSpan SessionMargin { get; set; } = TimeSpan.FromSeconds(1);

    /// <summary>
    /// Extra time for owners with <see cref="OnLost.FailFast"/> to stop after the session is lost. It is rounded up to
    /// whole seconds and extends the lease, so a takeover after a machine failure takes that much longer. Default null:
    /// 10 s for a node on PostgreSQL with singletons or actors and a TTL of at least 10 s, otherwise 0.
    /// </summary>
    public TimeSpan? SessionGrace { get; set; }

    internal bool HasFailFastSingleton { get; set; }

    /// <summary>
    /// Whether a small process watches this one on Linux. When this one crashes, other nodes get its locks and names
    /// within about 50 ms, and not only after <see cref="SessionTimeToLive"/>. Default true.
    /// </summary>
    public bool SessionWitness { get; set; } = true;

    /// <summary>
    /// How long other nodes wait after a crash of this one, or any other loss of its session, before they take its
    /// locks and names. What it had sent before, such as a statement to a database, may still take effect. Set it to
    /// the longest of these times if a resource does not check fencing tokens. It extends the node's lease, so it also
    /// holds when the machine dies. At most an hour. Default 0.
    /// </summary>
    /// <remarks>
    /// The lease is extended by whole seconds, rounded up, to at most an hour. After a crash that the witness reports,
    /// others wait only for this delay; after a machine failure or a partition, for up to the TTL plus this delay.
    /// </remarks>
    public TimeSpan SessionCrashDelay { get; set; }

    /// <summary>
    /// Whether the node keeps its locks and names while its process is paused, as at a breakpoint, and calls do not
    /// time out meanwhile. Default null: true in the Development environment if the node is the only voter, or starts
    /// under a debugger or Aspire; otherwise false.
    /// </summary>
    /// <remarks>
    /// In a cluster, the node's lease is two hours longer for that. If its process ends, nodes of the same machine take
    /// over. If its machine fails or reboots, others wait for those two hours, so do not use it in production.
    /// </remarks>
    public bool? SurvivePauses { get; set; }

    /// <summary>Whether the host runs in the Development environment. Null without a host.</summary>
    internal bool? IsDevelopment { get; set; }

    internal HostKind Host { get; set; }

    /// <summary>
    /// How often the leader sends heartbeats to the other voters. The same on every voter. Default 100 ms.
    /// </summary>
    public TimeSpan Heartbeat { get; set; } = TimeSpan.FromMilliseconds(100);

    /// <summary>
    /// The longest time that a voter waits for a leader before it starts an election. Each wait is up to a quarter
    /// longer, at random. If no voter was late in the last minutes, it waits only for four heartbeats. Default 800 ms.
    /// </summary>
    /// <remarks>Use the same value on every voter, and at least twice <see cref="Heartbeat"/>.</remarks>
    public TimeSpan ElectionTimeout { get; set; } = TimeSpan.FromMilliseconds(800);

    /// <summary>
    /// The longest time for one request to the quorum. Default 1.8 s, so that an error is reported within 2 s.
    /// </summary>
    public TimeSpan RequestTimeout { get; set; } = TimeSpan.FromMilliseconds(1_800);

    /// <summary>The limits of the node's locks.</summary>
    public LockServiceOptions Locks { get; set; } = new();

    /// <summary>The process classes that the node declares, and how messages are sent.</summary>
    public ProcessOptions Processes { get; } = new();

    /// <summary>The longest time for leaving the cluster in order. Then the node ends anyway. Default 5 s.</summary>
    /// <remarks>
    /// Allow for the time that the node's actors need to stop, since each moves only after it has exited. If a voter's
    /// disk hangs, shutdown still completes, but the data directory stays in use until the disk responds or the
    /// process exits.
    /// </remarks>
    public TimeSpan StopTimeout { get; set; } = TimeSpan.FromSeconds(5);

    /// <summary>
    /// Called once when the node cannot go on, because its disk has failed or an invariant is broken. It runs on a
    /// thread of the node. The node has stopped working, and the owners of its locks and names get their lost signals.
    /// Calls of its locks may never complete. Default null: the program ends at once
    /// (<see cref="Environment.FailFast(string, Exception)"/>). Nothing else can stop code that still believes it owns
    /// a lock.
    /// </summary>
    /// <remarks>
    /// It is also called when an owner with <see cref="OnLost.FailFast"/> does not stop in time, so it must exit the
    /// process promptly. Otherwise that owner keeps running alongside its successor.
    /// </remarks>
    public Action<Exception>? OnFatal { get; set; }

    /// <summary>Removes what ties a node to a real cluster: engine, addresses, files and credentials.</summary>
    internal void ClearDeployment()
    {
        Engine = null;
        Quorum.Clear();
        Name = Listen = FreePort = Advertise = DataDirectory = Secret = SecretFile = null;
        CertificateFile = CertificateKeyFile = AuthorityFile = RevocationFile = null;
    }

    /// <summary>Returns a shallow copy, since a node reads its options only once.</summary>
    internal PaxtorOptions Copy() => (PaxtorOptions)MemberwiseClone();
}

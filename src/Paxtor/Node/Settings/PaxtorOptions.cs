using Paxtor.Foundation.Time;
using Paxtor.Node;
using Paxtor.Quorum.Voter;

namespace Paxtor;

/// <summary>Options for a Paxtor node.</summary>
/// <remarks>
/// <para>With a host, they are read from the configuration section <c>Paxtor</c>, then from
/// <c>ConnectionStrings:paxtor</c>, and then from the callback of <c>AddPaxtor</c>. Write times as <c>30s</c>,
/// <c>500ms</c> or <c>00:00:30</c>; a number alone means days. Do not use <c>Bind</c> or <c>Get&lt;T&gt;</c> for this
/// class, since they merge lists by index.</para>
/// <para>An empty time or number keeps the default. Surrounding spaces, quotes and byte order marks are ignored, except
/// in etcd's prefix and password. Errors and logs redact secrets, private keys and the passwords in URLs and connection
/// strings, but cannot recognize a bare password in an unrelated setting.</para>
/// </remarks>
/// <example>
/// <code>
/// builder.AddPaxtor(options =&gt;
/// {
///     options.Name = "n1@n1.example";
///     options.Quorum.Add("n1@n1.example:4700, n2@n2.example:4700, n3@n3.example:4700");
///     options.DataDirectory = "/var/lib/paxtor";
///     options.SecretFile = "/etc/paxtor/secret";
/// });
/// </code>
/// </example>
public sealed class PaxtorOptions
{
    /// <summary>The name of the configuration section, <c>Paxtor</c>.</summary>
    public const string SectionName = "Paxtor";

    /// <summary>The <see cref="Quorum"/> value for a one-node cluster, <c>single</c>.</summary>
    public const string SingleQuorum = "single";

    /// <summary>
    /// The name of this node, <c>name@host</c>. A voter's name must match its entry in <see cref="Quorum"/>.
    /// </summary>
    /// <remarks>
    /// The default is the name recorded in <see cref="DataDirectory"/>. Otherwise it is derived from the program and
    /// machine names, with eight random digits added for a client. The limit is 64 characters for the name, and 253 for
    /// the host.
    /// </remarks>
    public string? Name { get; set; }

    /// <summary>The name of the cluster, which must be the same on all nodes. The default is <c>paxtor</c>.</summary>
    /// <remarks>
    /// Nodes of other clusters are rejected. Applications in one PostgreSQL schema share all keys unless their cluster
    /// names differ.
    /// </remarks>
    public string Cluster { get; set; } = "paxtor";

    /// <summary>
    /// The name of the application, of up to 200 characters. The default is the host's <c>ApplicationName</c>.
    /// </summary>
    /// <remarks>
    /// A host does not start if one of its queues, singletons or actor classes belongs to another application, which
    /// runs it with another class. Set this to that application's name if both are meant to share the work.
    /// </remarks>
    public string? Application { get; set; }

    /// <summary>
    /// The endpoint to listen on: <c>host:port</c>, or <c>*:port</c> for all addresses. Port 0 picks a free port.
    /// </summary>
    /// <remarks>
    /// <para>A voter defaults to its entry in <see cref="Quorum"/>, on all addresses if the host is a DNS name.</para>
    /// <para>A client does not listen by default, and actors on two nodes can reach each other only if at least one
    /// node listens. However, a client that declares actor classes and uses PostgreSQL or a connection string listens
    /// on a free port of the address from which it reaches the cluster.</para>
    /// <para>If PostgreSQL is on the loopback address or a Unix socket, such a client needs no credential, but without
    /// one it listens on the loopback address. So set a secret if a proxy in each pod stands in for the
    /// database.</para>
    /// <para>Unauthenticated connections get about a fifth of the free file descriptors. <c>ulimit -n</c> must also
    /// cover about 200 for .NET and the node, two for each peer, and the application's own: .NET aborts with "Out of
    /// memory." if it has none for a new thread.</para>
    /// </remarks>
    public string? Listen { get; set; }

    /// <summary>
    /// The <c>host:port</c> that other nodes connect to. Set it if it differs from <see cref="Listen"/>, as with NAT or
    /// port forwarding.
    /// </summary>
    /// <remarks>
    /// The default is this node's entry in <see cref="Quorum"/>, or else <see cref="Listen"/>. If that covers all
    /// addresses, the host in the node's name is used. An IPv6 address needs brackets, unless the port is that of
    /// <see cref="Listen"/>.
    /// </remarks>
    public string? Advertise { get; set; }

    /// <summary>
    /// The voter list: up to nine voters as <c>name@host:port</c>, or <c>single</c> for a one-node cluster. Required
    /// unless another <see cref="Engine"/> is selected.
    /// </summary>
    /// <remarks>
    /// <para>Use the same list on all nodes. It defines the voters at bootstrap; afterwards it only tells a node where
    /// to look for them, and <c>paxtor quorum set</c> changes them.</para>
    /// <para><c>n1@n1.example:4700</c> is the node <c>n1@n1.example</c> at the endpoint <c>n1.example:4700</c>. If a
    /// voter's address has changed, append the new endpoint to its name: <c>n1@10.0.0.1=10.1.0.1:4700</c>. An entry may
    /// hold several voters, separated by commas. In configuration, the value is a string or a list, and the last source
    /// that sets it replaces it as a whole.</para>
    /// <para>A node follows a cluster as soon as a majority of the listed voters belongs to it. Otherwise it waits for
    /// more responses, and rejects the cluster while another listed voter works in a different one. It never switches
    /// clusters without a restart.</para>
    /// <para>A node that was bootstrapped as <c>single</c> and lists other voters grants nothing until all of them have
    /// responded. It waits like this after every start, until its voters are changed.</para>
    /// <para>The last configuration source that sets the voters replaces the whole list, so it must number its items
    /// consecutively from 0. A source that overrides only some items, such as <c>Paxtor__Quorum__1</c>, stops startup.
    /// An empty value in a file removes the setting; an empty variable removes a string, but not a list.</para>
    /// </remarks>
    public IList<string> Quorum => QuorumList;

    /// <summary><see cref="Quorum"/>, with its source.</summary>
    internal SettingList QuorumList { get; } = [];

    internal SettingSources Sources { get; } = new();

    /// <summary>What <c>AddPaxtorBackplane</c> has added to this node, or null.</summary>
    internal IBackplane? Backplane { get; set; }

    /// <summary>Where a node listens that has chosen its own endpoint. Looked up once.</summary>
    internal string? FreePort { get; set; }

    /// <summary>
    /// The store engine, which <c>UsePostgreSql</c> and <c>UseEtcd</c> set. The default is null, for the embedded
    /// quorum.
    /// </summary>
    /// <remarks>With another engine, <see cref="Quorum"/> and <see cref="DataDirectory"/> must not be set.</remarks>
    public StoreEngine? Engine { get; set; }

    /// <summary>
    /// The directory for this node's Raft log and snapshots, which no other node may use. Required for a voter.
    /// </summary>
    /// <remarks>
    /// <para>At startup the node restricts the directory to its own user (mode 0700). It logs a warning instead if the
    /// directory has subdirectories or belongs to another user. It never deletes or renames files other than its
    /// own.</para>
    /// <para>A client with a data directory and <see cref="Listen"/> is eligible to become a voter through
    /// <c>paxtor quorum set</c>.</para>
    /// <para>Use a local disk with room for 1 GiB plus five times the size of the store. A new voter preallocates two
    /// log files of 64 MiB and a reserve of 8 MiB; on a smaller disk it takes less, but allow at least 16 MiB. In
    /// Development, which a program without a host selects with <c>DOTNET_ENVIRONMENT</c>, they have 2 MiB.</para>
    /// <para>A voter needs a heap of 256 MiB plus four times the size of the store. The store accepts only as much as
    /// the voter with the smallest heap limit can hold.</para>
    /// <para>If a majority of the disks is full and the store outgrows those files, new locks and actors are rejected.
    /// Held locks remain, and the cluster recovers within a minute after space is freed.</para>
    /// </remarks>
    public string? DataDirectory { get; set; }

    /// <summary>
    /// Whether an empty <see cref="DataDirectory"/> may bootstrap a new cluster with the other voters in
    /// <see cref="Quorum"/>. The default is true.
    /// </summary>
    /// <remarks>
    /// If false, the node can only join an existing cluster. Set it to false after the first start, so that voters that
    /// lose their disks cannot silently bootstrap a new one.
    /// </remarks>
    public bool Found { get; set; } = true;

    /// <summary>The failure zone of this node, such as a data center. The default is null.</summary>
    /// <remarks>Automatic replacement of a voter picks a node in the same zone.</remarks>
    public string? Zone { get; set; }

    /// <summary>Whether a voter keeps its data on disk. The default is <see cref="DurabilityMode.Disk"/>.</summary>
    public DurabilityMode Durability { get; set; } = DurabilityMode.Disk;

    /// <summary>
    /// Whether a voter on Linux writes its log with direct I/O where the file system supports it. The default is true.
    /// </summary>
    /// <remarks>Otherwise it writes through the page cache, which is equally durable and slightly slower.</remarks>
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

    /// <summary>Whether Paxtor has set <see cref="Quorum"/> itself, so that nobody is asked to correct it.</summary>
    internal bool IsQuorumGenerated { get; set; }

    /// <summary>
    /// The number of log entries after which a voter takes a snapshot. Set by tests that need many snapshots.
    /// </summary>
    internal int SnapshotEntries { get; set; } = QuorumVoterOptions.DefaultSnapshotEntries;

    /// <summary>The heap limit that a voter assumes; null for that of the process. Set by tests.</summary>
    internal long? HeapLimitBytes { get; set; }

    /// <summary>Whether the node behaves as under a debugger. Set by tests.</summary>
    internal bool IsDebugged { get; set; }

    /// <summary>Whether the node behaves as on a platform without TLS 1.3. Set by tests.</summary>
    internal bool LacksTls13 { get; set; }

    /// <summary>How often the files with credentials are read again. Set by tests.</summary>
    internal TimeSpan CredentialInterval { get; set; } = TimeSpan.FromSeconds(10);

    /// <summary>The cluster's shared secret, created by <c>paxtor secret new</c>. The default is null.</summary>
    /// <remarks>
    /// Without a secret or certificates, only loopback endpoints are allowed. Unlike <see cref="SecretFile"/>, this
    /// value is read only at startup.
    /// </remarks>
    public string? Secret { get; set; }

    /// <summary>A file that contains the shared secret, instead of <see cref="Secret"/>. The default is null.</summary>
    /// <remarks>
    /// The file must not be readable by other users, and is reread every 10 s. During a rotation it holds the old and
    /// new secrets, one per line and at most four.
    /// </remarks>
    public string? SecretFile { get; set; }

    /// <summary>A PEM file with this node's certificate, used instead of a secret. The default is null.</summary>
    /// <remarks>
    /// <para>It requires <see cref="AuthorityFile"/>. The node rereads the files every 10 s, and warns from 14 days
    /// before the certificate expires.</para>
    /// <para>A subject alternative name identifies the node: the URI <c>paxtor:name@host</c> or the email address
    /// <c>name@host</c>, or for a client the DNS name or IP address of its host. The URI <c>paxtor-role:member</c> or
    /// <c>paxtor-role:viewer</c> limits its role, and one or more like <c>paxtor-keys:orders%2F</c> limit a member to
    /// key prefixes. In a CA certificate, they limit all certificates below it.</para>
    /// <para>Use an RSA, P-256 or P-384 key. The node shows its certificate to anyone who connects. On Linux, Paxtor's
    /// TLS versions and cipher suites take precedence over <c>openssl.cnf</c>; FIPS mode is untested. Windows keeps an
    /// encrypted copy of the key in <c>%APPDATA%\Microsoft\Crypto</c>, which a crash leaves behind.</para>
    /// </remarks>
    public string? CertificateFile { get; set; }

    /// <summary>
    /// A PEM file with the certificate's private key. By default, the key is read from <see cref="CertificateFile"/>.
    /// </summary>
    public string? CertificateKeyFile { get; set; }

    /// <summary>A PEM file with the CAs that sign the nodes' certificates. The default is null.</summary>
    /// <remarks>Use a dedicated CA, because a certificate without a role grants operator rights.</remarks>
    public string? AuthorityFile { get; set; }

    /// <summary>A PEM file with certificate revocation lists (CRLs). The default is null.</summary>
    /// <remarks>
    /// Revoking a certificate also closes its connections. CRL dates are ignored. To make a CRL, run
    /// <c>openssl ca -revoke</c>, then <c>openssl ca -gencrl</c>.
    /// </remarks>
    public string? RevocationFile { get; set; }

    /// <summary>
    /// The session TTL: how long the node keeps its locks and actors after its last contact with the quorum. It takes
    /// whole seconds from 2 s to 1 h, and the default is 10 s.
    /// </summary>
    /// <remarks>
    /// A shorter TTL speeds up failover, but tolerates only shorter stalls: the TTL minus <see cref="SessionMargin"/>
    /// and <see cref="SessionRenewal"/>, or 5.7 s by default. With a TTL of 2 s, set both to 200 ms, and
    /// <see cref="ElectionTimeout"/> to 500 ms.
    /// </remarks>
    public TimeSpan SessionTimeToLive { get; set; } = TimeSpan.FromSeconds(10);

    /// <summary>
    /// The interval between session renewals, at most (<see cref="SessionTimeToLive"/> - <see cref="SessionMargin"/>) /
    /// 2. The default is a third of the TTL, capped at that limit.
    /// </summary>
    public TimeSpan? SessionRenewal { get; set; }

    /// <summary>
    /// How much earlier than the cluster the node considers its session expired, to allow for clock drift. The default
    /// is 1 s, and the maximum is half of <see cref="SessionTimeToLive"/>.
    /// </summary>
    public TimeSpan SessionMargin { get; set; } = TimeSpan.FromSeconds(1);

    /// <summary>
    /// What happens to work that keeps running after the session is lost: actors, singletons, scheduled jobs, and
    /// queued jobs that have a key or recur. The default, null, means <see cref="OnLost.FailFast"/>.
    /// </summary>
    /// <remarks>
    /// <see cref="OnLost.Fence"/> is for code whose writes all carry a fencing token, since it can overlap with its
    /// successor. The options of an actor class or singleton take precedence, and locks have
    /// <see cref="LockOptions.OnLost"/>.
    /// </remarks>
    public OnLost? OnLost { get; set; }

    /// <summary>
    /// Extra time for <see cref="OnLost.FailFast"/> owners to stop after the session is lost, from 0 to 10 min.
    /// </summary>
    /// <remarks>
    /// <para>The default, null, means 10 s for a node that has <c>FailFast</c> actors, singletons or job handlers and a
    /// TTL of at least 10 s, and otherwise 0. The value is rounded up to whole seconds and extends the lease, so a
    /// takeover after a machine failure takes that much longer.</para>
    /// <para>If an owner is still running after half of the grace, a node on PostgreSQL and Linux closes all
    /// connections of its process to its server while that is silent, so that commands fail.</para>
    /// </remarks>
    public TimeSpan? SessionGrace { get; set; }

    /// <summary>The node's singletons, and the queues for which it has a handler.</summary>
    internal List<DeclaredWork> Work { get; } = [];

    /// <summary>
    /// Whether to start a crash witness on Linux: a helper process that reports a crash of this one, so that other
    /// nodes take over within about 50 ms instead of after <see cref="SessionTimeToLive"/>. The default is true.
    /// </summary>
    /// <remarks>
    /// The witness needs <c>sh</c> and <c>grep</c> and, with PostgreSQL or etcd, other nodes that listen. Failover
    /// falls back to the TTL if the witness is killed with the application, and while child processes are running or a
    /// core dump is being written. Repeated crashes are handled after 1, 2, 4 s and so on, so that a poison job cannot
    /// take down every node at once.
    /// <c>systemctl kill --signal=KILL</c> spares the witness only with <c>--kill-who=main</c>.
    /// </remarks>
    public bool SessionWitness { get; set; } = true;

    /// <summary>
    /// Extra time that other nodes wait before taking over this node's locks and actors after a crash or any other loss
    /// of its session. The default is 0. Together with <see cref="SessionTimeToLive"/>, it can be at most 1 h.
    /// </summary>
    /// <remarks>
    /// <para>A request that the node has already sent, such as a database statement, can still take effect. If a
    /// resource does not check fencing tokens, set this to the duration of its longest operation.</para>
    /// <para>A crashed node's pool jobs on other machines continue too, and its ports and file locks may be released
    /// only after the takeover. The crash witness misses child processes that run as another user or have cleared their
    /// environment.</para>
    /// <para>The delay is rounded up to whole seconds to extend the lease, which lasts at most an hour. After a crash
    /// that the witness reports, others wait only for this delay; after a machine failure or a partition, for up to the
    /// TTL plus this delay.</para>
    /// </remarks>
    public TimeSpan SessionCrashDelay { get; set; }

    /// <summary>
    /// Whether the node keeps its locks and actors, and suspends call timeouts, while its process is paused, as at a
    /// breakpoint. Do not enable it in production.
    /// </summary>
    /// <remarks>
    /// <para>The default, null, enables it in the Development environment if the node is a one-node cluster. It also
    /// does if the node starts under a debugger or Aspire, and the store and all other nodes are on this
    /// machine.</para>
    /// <para>In a cluster, it extends the node's lease by two hours, or about one with a member credential on the
    /// embedded quorum. If the process exits, a Development node of the same machine and user with an operator
    /// credential takes over. After a partition, machine failure or reboot, others wait for the lease to expire.</para>
    /// <para>Set it to attach a debugger to a running member of a cluster. A program without a host counts as
    /// Development if <c>DOTNET_ENVIRONMENT</c> says so, or if it is a one-node cluster under a debugger.</para>
    /// </remarks>
    public bool? SurvivePauses { get; set; }

    /// <summary>Whether the host runs in the Development environment. Null without a host.</summary>
    internal bool? IsDevelopment { get; set; }

    internal HostKind Host { get; set; }

    /// <summary>The interval between Raft heartbeats, from 1 ms to 30 s. The default is 100 ms.</summary>
    /// <remarks>Use the same value on all voters.</remarks>
    public TimeSpan Heartbeat { get; set; } = TimeSpan.FromMilliseconds(100);

    /// <summary>
    /// The longest time that a voter waits for a leader before it starts an election, from twice
    /// <see cref="Heartbeat"/> to 1 min. The default is 800 ms.
    /// </summary>
    /// <remarks>
    /// Use the same value on all voters. Jitter adds up to 25% to each wait. If no voter was late in the last few
    /// minutes, the wait is only four heartbeats.
    /// </remarks>
    public TimeSpan ElectionTimeout { get; set; } = TimeSpan.FromMilliseconds(800);

    /// <summary>
    /// The timeout of one store request, from 100 ms to 1 min. The default is 1.8 s, so that quorum loss is reported
    /// within 2 s.
    /// </summary>
    /// <remarks>
    /// <para>On a slow or overloaded machine, raise this, <see cref="ProcessOptions.CallTimeout"/> and
    /// <see cref="SessionTimeToLive"/> together. Most waits without a setting then grow too, such as the 2 s in which
    /// lock requests and saves report a missing quorum, and the 3 s for connecting to a node. In return, a hung server,
    /// a hung node or a starved thread pool is noticed that much later.</para>
    /// <para>They grow by the smallest of: this timeout minus 1.8 s, the call timeout minus 5 s, and half of (TTL -
    /// margin - renewal interval - 6 s). Handovers of actors also need a longer <see cref="StopTimeout"/>.</para>
    /// </remarks>
    public TimeSpan RequestTimeout { get; set; } = NodeTimeouts.DefaultRequestTimeout;

    /// <summary>The limits of the node's locks.</summary>
    public LockServiceOptions Locks { get; set; } = new();

    /// <summary>The actor classes that the node declares, and its messaging options.</summary>
    public ProcessOptions Processes { get; } = new();

    /// <summary>
    /// The time limit for a graceful shutdown, after which the node stops anyway. The default is 5 s, which a host
    /// extends for running work, and the maximum is 10 min.
    /// </summary>
    /// <remarks>
    /// <para>Running handlers and scheduled runs have a quarter of this time to finish before their tokens are
    /// cancelled. With a host and without this setting, they have two thirds of <c>HostOptions.ShutdownTimeout</c>
    /// instead, and the node waits for them until that timeout. The shutdown cancels the handlers of virtual actors
    /// only after the hosted services have stopped.</para>
    /// <para>.NET's <c>Bind</c> sets this even without a key, so pass the configuration to <c>AddPaxtor</c>.</para>
    /// <para>If a voter's disk hangs, shutdown still completes, but the data directory stays in use until the disk
    /// responds or the process exits.</para>
    /// </remarks>
    public TimeSpan StopTimeout
    {
        get => ChosenStopTimeout ?? NodeTimeouts.DefaultStopTimeout;
        set => ChosenStopTimeout = value;
    }

    /// <summary>Null unless <see cref="StopTimeout"/> is set.</summary>
    internal TimeSpan? ChosenStopTimeout { get; private set; }

    /// <summary>
    /// Whether this node runs queued and scheduled jobs, singletons, reminders, virtual actors and topics. The default
    /// is true.
    /// </summary>
    /// <remarks>
    /// <para>Set it to false on a tool or web instance that shares the registrations of the workers. The node still
    /// enqueues, relays its outbox, locks, calls, publishes, subscribes and votes. It takes no work even if no other
    /// node does: jobs then wait, and a call to a virtual actor fails with a <see cref="ContractException"/> at its
    /// timeout.</para>
    /// <para>The supervisors of <c>AddSupervisor</c> do not start. What code starts on this very node does run: an
    /// actor of <see cref="IProcesses"/>, and the jobs of a pool that attaches the node.</para>
    /// <para>The value is read at startup. To move the actors off a running node, use <c>paxtor names move</c>.</para>
    /// </remarks>
    public bool TakesWork { get; set; } = true;

    /// <summary>
    /// The number of queued jobs that this node runs at a time, in all its queues together.
    /// </summary>
    /// <remarks>
    /// <para>The default, null, means 20, plus the amount by which each queue's <c>Workers</c> exceeds 10. Up to 10
    /// more then go to queues that run no job, one for each, so that slow jobs cannot stop the other queues.</para>
    /// <para>A free worker goes to the queue that has a job for it, and the fewest running on this node.</para>
    /// </remarks>
    public int? MaxQueueWorkers { get; set; }

    /// <summary>
    /// A callback that handles a fatal error, such as a disk failure or a broken invariant, and must exit the process
    /// promptly. The default, null, calls <see cref="Environment.FailFast(string, Exception)"/>.
    /// </summary>
    /// <remarks>
    /// <para>It is called once, on one of the node's threads. The node has stopped working: the <c>Lost</c> tokens of
    /// its locks and actors are cancelled, and lock calls may never complete.</para>
    /// <para>It is also called when an <see cref="OnLost.FailFast"/> owner does not stop in time. Unless the process
    /// exits, that owner keeps running alongside its successor.</para>
    /// <para>Without a callback, a process whose output is blocked is killed after a fifth of
    /// <see cref="SessionMargin"/>, with exit code 137.</para>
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

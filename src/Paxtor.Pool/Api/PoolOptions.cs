using Paxtor.Pool.Hosts;

namespace Paxtor;

/// <summary>Options for a <see cref="WorkerPool"/>. They are read once, when the pool starts.</summary>
/// <example>
/// <code>
/// PoolOptions options = new()
/// {
///     Name = "render",
///     Hosts =
///     [
///         new PoolHost("render1.example"),
///         new PoolHost("render2.example", 16) { Workers = 4, Labels = ["gpu"] },
///     ],
///     FilesDirectory = "/srv/frames",
/// };
/// await using WorkerPool pool = await WorkerPool.StartAsync(options);
/// </code>
/// </example>
public sealed class PoolOptions
{
    private TimeSpan? masterGrace;

    /// <summary>
    /// The pool's name: 1 to 40 ASCII letters, digits, <c>-</c>, <c>_</c> or <c>.</c>. The default is <c>pool</c>.
    /// </summary>
    /// <remarks>A host's first worker is called <c>name@host</c>, the next <c>name-2@host</c>, and so on.</remarks>
    public string Name { get; set; } = "pool";

    /// <summary>
    /// The path of the file that lists the worker hosts. The default is the first <c>.hosts.paxtor</c> or
    /// <c>.hosts.erlang</c> in the working directory, the home directory or the program's directory.
    /// </summary>
    /// <remarks>
    /// <para>Each line has a host and optionally its slots and other resources, such as
    /// <c>user@render3.example 16 workers=4 memory=64G labels=gpu,ssd</c>. A number after a colon is a slot count,
    /// never a port. The file is limited to 1 MiB.</para>
    /// <para>A host that is listed twice with the same user gets the workers of both lines, and the sum of the slot
    /// counts that they state.</para>
    /// <para>Slots can also be written as <c>host:4</c>, <c>4/host</c> or <c>slots=4</c>; set ports in
    /// <c>~/.ssh/config</c>. Convert a PBS node file, which has a line per core, with
    /// <c>sort $PBS_NODEFILE | uniq -c | awk '{print $2, $1}'</c>.</para>
    /// </remarks>
    public string? HostsFile { get; set; }

    /// <summary>The worker hosts. The default is null, which reads them from the hosts file.</summary>
    /// <remarks>
    /// An empty list starts no workers, for a pool of attached nodes. Cannot be combined with <see cref="HostsFile"/>.
    /// </remarks>
    public IReadOnlyList<PoolHost>? Hosts { get; set; }

    /// <summary>
    /// Extra command-line arguments for the workers. Jobs read them from
    /// <see cref="System.Environment.GetCommandLineArgs"/>. The default is none.
    /// </summary>
    /// <remarks>Other users of a host can read arguments, so put secrets into <see cref="Environment"/>.</remarks>
    public IReadOnlyList<string> Arguments { get; set; } = [];

    /// <summary>
    /// The workers' working directory: an absolute path that exists on every host. The default is null, which uses the
    /// master's working directory on this machine and the home directory on others.
    /// </summary>
    public string? WorkingDirectory { get; set; }

    /// <summary>Additional environment variables for the workers. The default is none.</summary>
    /// <remarks>
    /// They are sent over standard input, so they may contain secrets. They are added to the remote shell's
    /// environment, or to the master's for workers on this machine, which do not inherit <c>DOTNET_STARTUP_HOOKS</c> or
    /// variables that start with <c>PAXTOR</c>. Names consist of ASCII letters, digits and <c>_</c>. An absolute
    /// <c>XDG_CACHE_HOME</c> also moves the pool's cache on remote hosts, and is visible in command lines there.
    /// With <c>TZ</c>, workers use that time zone instead of the master's.
    /// </remarks>
    public IReadOnlyDictionary<string, string> Environment { get; set; } = new Dictionary<string, string>();

    /// <summary>
    /// Creates the serializer for the arguments, results and exceptions of jobs. The default is null, which uses a
    /// <see cref="JsonPayloadSerializer"/> with its default settings.
    /// </summary>
    /// <remarks>
    /// Each member calls it in its own process, so it must be a static method, or a lambda that captures no variables.
    /// An attached node that accepts no code must have it in its own build. The F# module <c>Pool</c> does not use it.
    /// </remarks>
    /// <example>
    /// <code>
    /// PoolOptions options = new()
    /// {
    ///     SerializerFactory = static () =&gt; new JsonPayloadSerializer(
    ///         new JsonSerializerOptions { IncludeFields = true, MaxDepth = 500 }),
    /// };
    /// </code>
    /// </example>
    public Func<IPayloadSerializer>? SerializerFactory { get; set; }

    /// <summary>
    /// The program that runs a command on another host. Its arguments are <see cref="RemoteShellArguments"/>, the host,
    /// and the command. The default is <c>ssh</c>.
    /// </summary>
    /// <remarks>
    /// Each worker's connection stays open, so that the master notices the worker's exit immediately. A worker keeps
    /// running if only that connection breaks. Login scripts may print anything, but must not read standard input.
    /// A wrapper must pass on each line of output at once.
    /// </remarks>
    public string RemoteShell { get; set; } = "ssh";

    /// <summary>
    /// The remote shell's arguments that precede the host. By default, ssh fails instead of prompting
    /// (<c>-T -o BatchMode=yes -o ConnectTimeout=10</c>) and keeps its connection alive
    /// (<c>-o ServerAliveInterval=15</c>). On Windows, Ctrl+C also ends an ssh without <c>BatchMode=yes</c>.
    /// </summary>
    /// <remarks>
    /// If the program is <c>ssh</c>, options follow them that turn off what <c>~/.ssh/config</c> may set for
    /// interactive use, such as <c>RemoteCommand</c> and <c>ControlMaster</c>. An option that is set here takes
    /// precedence.
    /// </remarks>
    public IReadOnlyList<string> RemoteShellArguments { get; set; } = Pool.Hosts.RemoteShell.DefaultSshArguments;

    /// <summary>
    /// The path of <c>dotnet</c> on the hosts. The default is null, which searches each host's <c>PATH</c> and the
    /// usual install locations.
    /// </summary>
    /// <remarks>
    /// Workers need an installed runtime even if the program is self-contained, including those on this machine. If
    /// it lacks the path, they use the default in a pool with remote hosts, <see cref="Host"/> or <see cref="Node"/>.
    /// </remarks>
    public string? DotNet { get; set; }

    /// <summary>
    /// The host name or address at which workers reach the master. The default is <c>localhost</c> if all initial
    /// workers are on this machine and <see cref="Node"/> is not set, and otherwise this machine's host name.
    /// </summary>
    /// <remarks>
    /// <para>Set it if you add remote hosts to a local pool later. A worker that cannot connect to the default name
    /// tries the address that its ssh connection comes from.</para>
    /// <para>If a worker cannot connect, and the remote shell has <c>ssh</c> in its name, the master forwards its ports
    /// to that host with <c>-R</c>. The workers behind a tunnel that breaks are lost and replaced. They reach workers
    /// on other hosts only directly. With ssh's <c>ControlPersist</c>, the forwardings last as long as the shared
    /// connection.</para>
    /// <para>If all workers are on this machine and neither this nor <see cref="Node"/> is set, members authenticate
    /// with the pool's secret but do not encrypt, since only root can read or change loopback traffic. Set it to
    /// <c>127.0.0.1</c> to use TLS there too.</para>
    /// </remarks>
    public string? Host { get; set; }

    /// <summary>
    /// This process's node in the application's cluster, which <see cref="IPool.AttachAsync"/> requires. The default is
    /// null.
    /// </summary>
    /// <remarks>
    /// The pool's secret reaches attached nodes through this node. If a node of that cluster has the name of a worker,
    /// it is attached instead of starting that worker.
    /// </remarks>
    public PaxtorNode? Node { get; set; }

    /// <summary>
    /// Receives the console output of jobs that the master's program starts from outside any job. The default is null,
    /// which uses standard output.
    /// </summary>
    public TextWriter? Output { get; set; }

    /// <summary>
    /// An existing directory on the master in which every member's jobs may read, write and delete files through
    /// <see cref="JobContext.Files"/>. The default is null, which shares no files except in a local-only pool.
    /// </summary>
    /// <remarks>
    /// If all workers are on this machine and neither <see cref="Host"/> nor <see cref="Node"/> is set, the pool falls
    /// back to the working directory, with a warning.
    /// </remarks>
    public string? FilesDirectory { get; set; }

    /// <summary>
    /// The maximum size of a file that a job writes on the master, in bytes, zero or more. The default is 16 GiB.
    /// </summary>
    /// <remarks>A write beyond the limit throws an <see cref="IOException"/>.</remarks>
    public long FileBytesMax { get; set; } = 16L << 30;

    /// <summary>
    /// Whether jobs are placed on the master. The default is null: only if the pool starts without workers, because a
    /// job could crash the master's process.
    /// </summary>
    /// <remarks>
    /// The master runs any job of its own program, but only <see cref="PoolJobAttribute"/> methods for other members.
    /// With null, a master that has workers still runs single jobs that its own program pins to it with
    /// <see cref="JobOptions.Node"/>, with a warning.
    /// </remarks>
    public bool? MasterTakesJobs { get; set; }

    /// <summary>
    /// The interval at which a member reports a changing load, from 10 ms to 1 hour. The default is 2 s.
    /// </summary>
    public TimeSpan ReportInterval { get; set; } = TimeSpan.FromSeconds(2);

    /// <summary>
    /// How long a worker may be out of contact with the master before it exits and kills its child processes, from 1 s
    /// to 1 hour. The default is 10 s, or 20 s with <see cref="MasterFailover"/>.
    /// </summary>
    /// <remarks>
    /// A worker exits immediately if it detects that the master's process is gone. With <see cref="MasterFailover"/>,
    /// this is the time to find the next master, and must be at least 10 s. If a worker's machine fails, its jobs are
    /// rerun no sooner than this time plus 2 s.
    /// </remarks>
    public TimeSpan MasterGrace
    {
        get => masterGrace ?? TimeSpan.FromSeconds(MasterFailover ? 20 : 10);
        set => masterGrace = value;
    }

    /// <summary>
    /// Whether a standby takes over if the master is lost. The default is false: the pool stops with its master.
    /// </summary>
    /// <remarks>
    /// <para>The pool starts two standbys, which take no jobs, on the first two hosts if there are two. It survives the
    /// loss of one of these three processes at a time. A standby takes over immediately after a crash, or about 7 s
    /// after a machine failure. It starts workers through the remote shell from its own host, which therefore needs the
    /// keys. Lost standbys are replaced, and those that fail at startup are listed in
    /// <see cref="WorkerPool.Report"/>.</para>
    /// <para>Jobs that ran on the lost master fail, jobs that it awaited are cancelled, and all others continue. Its
    /// files become unavailable. Attached nodes stay, but no more can attach. The pool stops once it has no jobs or
    /// attached nodes.</para>
    /// <para>By default, a 5 s pause, such as a breakpoint, can depose a master. A master that was only paused or
    /// partitioned stops when it learns of this, and <see cref="WorkerPool.Stopped"/> completes. A longer
    /// <see cref="MasterGrace"/> tolerates longer pauses, but slows the failover.</para>
    /// </remarks>
    public bool MasterFailover { get; set; }

    /// <summary>
    /// How long the start of a worker may make no progress: positive and at most 1 day. The default is 60 s.
    /// </summary>
    /// <remarks>
    /// Each reply of its host is progress, and so is any part of the program that reaches the host. A worker that takes
    /// longer is not admitted to the pool, and exits. Jobs that no other member can take wait this long for a lost
    /// worker's host to come back.
    /// </remarks>
    public TimeSpan StartTimeout { get; set; } = TimeSpan.FromSeconds(60);

    /// <summary>
    /// Whether <see cref="WorkerPool.StartAsync"/> waits until every worker has started or failed. The default is true.
    /// </summary>
    /// <remarks>
    /// <para>If false, it returns at most 1 s after the first worker has started, or 5 s while hosts that have
    /// responded are still starting. The other workers join later, and are added to
    /// <see cref="WorkerPool.Report"/>.</para>
    /// <para>Jobs do not wait for a late worker, even if only it has their <see cref="JobOptions.Labels"/>. With
    /// <see cref="MasterFailover"/>, the start still waits for the standbys.</para>
    /// </remarks>
    public bool WaitForAllWorkers { get; set; } = true;

    /// <summary>
    /// Receives the progress of copying the program to the hosts, every 3 s while that takes longer. The default is
    /// null. The same is logged at the level Information.
    /// </summary>
    /// <remarks>It is called on the thread that copies, and must not block.</remarks>
    /// <example>
    /// <code>
    /// PoolOptions options = new() { Progress = new Progress&lt;PoolCopyProgress&gt;(Console.Error.WriteLine) };
    /// </code>
    /// </example>
    public IProgress<PoolCopyProgress>? Progress { get; set; }

    /// <summary>Whether workers adopt the program's settings. Shell commands keep their host's, as with ssh.</summary>
    internal bool SharesSettings { get; set; } = true;

    /// <summary>Called for each worker whose first start fails or is abandoned, before the pool has stopped.</summary>
    internal Action<PoolStartFailure>? StartFailed { get; set; }

    /// <summary>
    /// How long a job has to stop after it is cancelled or exceeds its <see cref="JobOptions.Timeout"/>, from zero to 1
    /// day. The default is 5 s.
    /// </summary>
    /// <remarks>
    /// <para>After this time, the job's child processes are killed. If that does not stop the job, its worker is
    /// drained and replaced. On the master and on attached nodes, only the token is cancelled: a job that ignores it
    /// keeps running and holds its slots.</para>
    /// <para>A job's child processes are not killed on macOS until its worker exits. On Windows, and in a container
    /// that blocks the <c>personality</c> system call, as Docker does by default, the same holds if another job is
    /// running on the worker.</para>
    /// </remarks>
    public TimeSpan JobExitTimeout { get; set; } = TimeSpan.FromSeconds(5);
}

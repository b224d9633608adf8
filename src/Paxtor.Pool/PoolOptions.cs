namespace Paxtor;

/// <summary>The settings of a pool. They are read once, at its start.</summary>
public sealed class PoolOptions
{
    private TimeSpan? masterGrace;

    /// <summary>
    /// The first part of the names of the pool's nodes. A worker is called <c>name@host</c>. Further workers on the
    /// same host are called <c>name-2@host</c> and so on. The default is <c>pool</c>.
    /// </summary>
    public string Name { get; set; } = "pool";

    /// <summary>
    /// The file with the hosts for workers. By default this is the first file called <c>.hosts.paxtor</c> or
    /// <c>.hosts.erlang</c> in the working directory, then in the home directory, then beside the program.
    /// </summary>
    /// <remarks>A host that is listed twice gets the workers of both lines, and the slots that they state.</remarks>
    public string? HostsFile { get; set; }

    /// <summary>
    /// The hosts for workers. Null, the default, for the hosts in the file. An empty list starts no workers, for a pool
    /// of attached nodes.
    /// </summary>
    public IReadOnlyList<PoolHost>? Hosts { get; set; }

    /// <summary>
    /// Extra command-line arguments for the workers. Jobs read them from
    /// <see cref="System.Environment.GetCommandLineArgs"/>. The default is none.
    /// </summary>
    public IReadOnlyList<string> Arguments { get; set; } = [];

    /// <summary>
    /// The directory in which the workers start, an absolute path that exists on each host. Null, the default, for the
    /// master's directory on this machine, and for the home directory on others.
    /// </summary>
    public string? WorkingDirectory { get; set; }

    /// <summary>
    /// Environment variables of the workers, by name. They are sent over standard input, so values may be secret. They
    /// are added to the environment that the remote shell gives, or on this machine to the master's. The default is
    /// none.
    /// </summary>
    /// <remarks>
    /// Workers on this machine do not inherit <c>DOTNET_STARTUP_HOOKS</c> or variables that start with <c>PAXTOR</c>.
    /// </remarks>
    public IReadOnlyDictionary<string, string> Environment { get; set; } = new Dictionary<string, string>();

    /// <summary>
    /// The program that runs a command on another host. Its arguments are <see cref="RemoteShellArguments"/>, the host,
    /// and the command. The default is <c>ssh</c>.
    /// </summary>
    /// <remarks>
    /// Each worker's connection stays open, so that the master sees the worker exit at once. A worker keeps running if
    /// only that connection breaks.
    /// </remarks>
    public string RemoteShell { get; set; } = "ssh";

    /// <summary>
    /// The arguments of the remote shell before the host. The default are the options that make ssh fail instead of
    /// asking (<c>-T -o BatchMode=yes -o ConnectTimeout=10</c>), and keep its connection alive while the worker runs
    /// (<c>-o ServerAliveInterval=15</c>).
    /// </summary>
    public IReadOnlyList<string> RemoteShellArguments { get; set; } =
    ["-T", "-o", "BatchMode=yes", "-o", "ConnectTimeout=10", "-o", "ServerAliveInterval=15"];

    /// <summary>
    /// The path of <c>dotnet</c> on the hosts. Null, the default, for the one in the path there, or in the usual
    /// places.
    /// </summary>
    /// <remarks>
    /// Workers need an installed runtime even if the program is self-contained, including those on this machine.
    /// </remarks>
    public string? DotNet { get; set; }

    /// <summary>
    /// The name or address by which workers reach the master. The default is <c>localhost</c> if all workers are on
    /// this machine, and otherwise this machine's host name. A worker that cannot connect to that default tries the
    /// address that its ssh connection comes from.
    /// </summary>
    /// <remarks>
    /// If all workers are on this machine and neither this nor <see cref="Node"/> is set, members authenticate with the
    /// pool's secret but do not encrypt, since only root can read or change loopback traffic. Set it to
    /// <c>127.0.0.1</c> to use TLS there too.
    /// </remarks>
    public string? Host { get; set; }

    /// <summary>
    /// The node of the application's cluster, for <see cref="IPool.AttachAsync"/>. It sends the pool's secret to the
    /// node that is attached. If a node of that cluster has the name of a worker, it is attached, and the worker is not
    /// started. Null, the default, if no node is attached.
    /// </summary>
    public PaxtorNode? Node { get; set; }

    /// <summary>
    /// Shows what jobs print that the master's program starts outside of jobs. The default is standard output.
    /// </summary>
    public TextWriter? Output { get; set; }

    /// <summary>
    /// The directory on the master in which jobs may read, write and delete files (<see cref="JobContext.Files"/>).
    /// Every member of the pool can do so. Null, the default, shares no files. Only if all workers are on this machine,
    /// and neither <see cref="Host"/> nor <see cref="Node"/> is set, it shares the working directory, with a warning.
    /// </summary>
    public string? FilesDirectory { get; set; }

    /// <summary>
    /// The maximum length of a file that a job writes on the master, in bytes. The default is 16 GiB.
    /// </summary>
    public long FileBytesMax { get; set; } = 16L << 30;

    /// <summary>
    /// Whether the master's own node runs jobs: those that its own program starts, and for other members methods that
    /// are marked with <see cref="PoolJobAttribute"/>. A job that ends its process then ends this program. Null, the
    /// default, only if the pool starts without workers; otherwise it runs only the single jobs that its own program
    /// pins to it with <see cref="JobOptions.Node"/>, with a warning.
    /// </summary>
    public bool? MasterTakesJobs { get; set; }

    /// <summary>The time between two load reports of a member whose load changes. The default is 2 s.</summary>
    public TimeSpan ReportInterval { get; set; } = TimeSpan.FromSeconds(2);

    /// <summary>
    /// How long a worker may be without contact with the master before it ends itself, with all its child processes. At
    /// least 1 s. The default is 10 s. A worker that sees that the master's process is gone ends at once. With
    /// <see cref="MasterFailover"/>, it is the time to find the next master: at least 10 s, and 20 s by default.
    /// </summary>
    public TimeSpan MasterGrace
    {
        get => masterGrace ?? TimeSpan.FromSeconds(MasterFailover ? 20 : 10);
        set => masterGrace = value;
    }

    /// <summary>
    /// Whether the pool goes on when its master is lost. Then the pool starts two more processes, which take no jobs:
    /// standbys, on the first two hosts if there are as many. When the master is lost, one of them takes its place.
    /// Running jobs go on, except those that the lost master awaits. The pool then ends when no job runs and no node is
    /// attached. Two of the three processes must work: if two are lost at once, the pool ends. The default is false:
    /// the pool ends with its master.
    /// </summary>
    /// <remarks>
    /// <para>A standby starts workers through the remote shell from its own host, which therefore needs the keys. Lost
    /// standbys are replaced, and those that fail at startup are listed in <see cref="WorkerPool.Report"/>.</para>
    /// <para>A master that was only paused or partitioned stops when it learns that it was deposed, and
    /// <see cref="WorkerPool.Stopped"/> completes. A longer <see cref="MasterGrace"/> tolerates longer pauses, but
    /// slows the failover. Jobs that ran on the lost master fail, and attached nodes stay in the pool.</para>
    /// </remarks>
    public bool MasterFailover { get; set; }

    /// <summary>
    /// The maximum time for the start of one worker. This includes sending the program to its host. The default is 60
    /// s.
    /// </summary>
    /// <remarks>A worker that takes longer is not admitted to the pool, and exits.</remarks>
    public TimeSpan StartTimeout { get; set; } = TimeSpan.FromSeconds(60);

    /// <summary>
    /// Whether <see cref="WorkerPool.StartAsync"/> waits until every worker runs or has failed. The default is true. If
    /// false, it returns 1 s after the first worker has started, or up to 5 s while other hosts that have answered are
    /// still starting. The rest join later, and <see cref="WorkerPool.Report"/> grows.
    /// </summary>
    /// <remarks>
    /// Jobs do not wait for a late worker, even if only it has their <see cref="JobOptions.Labels"/>. With
    /// <see cref="MasterFailover"/>, the start still waits for the standbys.
    /// </remarks>
    public bool WaitForAllWorkers { get; set; } = true;

    /// <summary>Called for each worker whose first start fails or is abandoned, before the pool has stopped.</summary>
    internal Action<PoolStartFailure>? StartFailed { get; set; }

    /// <summary>
    /// The time that a job has to end after its token was cancelled, by its caller or by its
    /// <see cref="JobOptions.Timeout"/>. After it, the programs that the job has started are killed. If the job still
    /// does not end, its worker is replaced when the other jobs there have ended. The default is 5 s.
    /// </summary>
    /// <remarks>
    /// <para>On the master and on attached nodes, only the token is cancelled. A job that ignores it there keeps
    /// running and holds its slots.</para>
    /// <para>A job's child processes are killed on Linux only. In a container that blocks the <c>personality</c> system
    /// call, as Docker does by default, they are killed only if no other job is running on the worker.</para>
    /// </remarks>
    public TimeSpan JobExitTimeout { get; set; } = TimeSpan.FromSeconds(5);
}

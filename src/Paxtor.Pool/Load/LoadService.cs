using Microsoft.Extensions.Logging;
using Paxtor.Foundation.Boundary;
using Paxtor.Pool.Members;
using Paxtor.Processes;

namespace Paxtor.Pool.Load;

/// <summary>
/// Reports the load of this member, and records the loads of all. Each member reports to the master when its load has
/// changed or it has work, at most once in <see cref="PoolLimits.ReportInterval"/>. The master collects what is new for
/// a tenth of that time, and sends it to all members. So every member chooses nodes without using the network.
/// </summary>
internal sealed partial class LoadService : IAsyncDisposable
{
    private const int SharesPerReport = 10;

    private readonly Lock gate = new();
    private readonly PoolNode pool;
    private readonly ILogger log;

    /// <summary>On the master: the reports that came since the last batch was sent.</summary>
    private readonly Dictionary<string, LoadReport> fresh = new(StringComparer.Ordinal);

    private readonly ITimer reportTimer;
    private readonly ITimer shareTimer;
    private LoadReport? lastReported;
    private bool isSharing;
    private bool isClosed;

    /// <param name="pool">The member.</param>
    /// <param name="random">
    /// Draws the id of the run queue, and the seed by which the balancer breaks ties.
    /// </param>
    /// <param name="processors">How many processors the node has for jobs.</param>
    public LoadService(PoolNode pool, Random random, int processors)
    {
        this.pool = pool;
        log = pool.Loggers.CreateLogger("Paxtor.Pool");
        Queue = new RunQueueStatistics(pool.Time, random, processors);
        Balancer = new LoadBalancer(pool.Time, new Random(random.Next()), pool.Name, Queue);
        reportTimer = Detached.CreateTimer(pool.Time, static s => ((LoadService)s!).ReportLocal(), this);
        shareTimer = Detached.CreateTimer(pool.Time, static s => ((LoadService)s!).Share(), this);
        pool.Services.Add(this);
    }

    /// <summary>The run queue of this member. The code that runs jobs records each step there.</summary>
    public RunQueueStatistics Queue { get; }

    /// <summary>Knows the loads of all members, and chooses one for each job.</summary>
    public LoadBalancer Balancer { get; }

    /// <summary>On the master: the number of reports that were news.</summary>
    public long Heard { get; private set; }

    private bool IsMaster => pool.IsMaster;

    /// <summary>Declares the process class of this part.</summary>
    public static void Declare(ProcessOptions options) => options.Add<LoadProcess>();

    /// <summary>Starts to receive and send reports. Called before the node becomes a member.</summary>
    public async Task StartAsync(CancellationToken cancellationToken = default)
    {
        await pool.StartNamedAsync<LoadProcess>(LoadProcess.LocalName, cancellationToken).ConfigureAwait(false);
        pool.MembersChanged += OnMembersChanged;
        SetMembers();
        ReportLocal();
        reportTimer.Change(pool.Limits.ReportInterval, pool.Limits.ReportInterval);
        PoolMetrics.Add(this, pool);
    }

    /// <summary>Returns the node with the least expected load. The call counts as a job that is placed there.</summary>
    /// <exception cref="PoolException">No member takes jobs.</exception>
    public string Choose() =>
        Balancer.Choose()
        ?? throw new PoolException(
            $"No member of pool {pool.PoolName} accepts jobs: it has no workers, and its master does not accept jobs."
                + pool.StartFailures
        );

    /// <summary>Returns all members with their known loads, in the order of joining.</summary>
    public IReadOnlyList<PoolMember> Read() => [.. ReadAll().Select(static m => m.Member)];

    /// <summary>
    /// Does the same as <see cref="Read"/>, and adds the last report of each member, and whether it is drained.
    /// </summary>
    public IReadOnlyList<(PoolMember Member, LoadReport? Report, bool IsDraining)> ReadAll()
    {
        Dictionary<string, MemberLoadView> view = Balancer
            .Read(all: true)
            .ToDictionary(static k => k.Node, StringComparer.Ordinal);
        return
        [
            .. from m in pool.Members
            let load = view.GetValueOrDefault(m.Node)
            let member = new PoolMember(m.Node, KindOf(m), load?.Report?.Ready, load?.RunQueue, load?.ReportedAt)
            select (member, load?.Report, m.IsDraining),
        ];
    }

    /// <summary>Takes the load report of a member, on the master.</summary>
    public void Reported(string node, LoadReport report)
    {
        if (!Balancer.Report(node, report))
            return;
        lock (gate)
        {
            Heard++;
            fresh[node] = report;
            if (isSharing || isClosed)
                return;
            isSharing = true;
            shareTimer.Change(pool.Limits.ReportInterval / SharesPerReport, Timeout.InfiniteTimeSpan);
        }
    }

    /// <summary>Takes the reports of other members, which the master passes on.</summary>
    public void Shared(LoadReportBatch loads)
    {
        foreach ((string node, LoadReport report) in loads.Reports)
            Balancer.Report(node, report);
    }

    public async ValueTask DisposeAsync()
    {
        PoolMetrics.Remove(this);
        pool.MembersChanged -= OnMembersChanged;
        lock (gate)
            isClosed = true;
        await reportTimer.DisposeAsync().ConfigureAwait(false);
        await shareTimer.DisposeAsync().ConfigureAwait(false);
    }

    private PoolMemberKind KindOf(PoolMemberInfo member) =>
        string.Equals(member.Node, pool.Master, StringComparison.Ordinal) ? PoolMemberKind.Master
        : member.Role.IsAttached() ? PoolMemberKind.Attached
        : member.Role == PoolRole.Standby ? PoolMemberKind.Standby
        : PoolMemberKind.Worker;

    private void OnMembersChanged(MembersChange change)
    {
        SetMembers();
        if (!IsMaster)
        {
            if (change.Joined.Any(m => string.Equals(m.Node, pool.Name, StringComparison.Ordinal)))
                ReportLocal();
            return;
        }

        LoadReportBatch all = new([
            .. Balancer
                .Read(all: true)
                .Where(static k => k.Report is not null)
                .Select(static k => new KeyValuePair<string, LoadReport>(k.Node, k.Report!)),
        ]);
        foreach (PoolMemberInfo joined in change.Joined)
            Send(joined.Node, to => to.Share(all));
    }

    private void SetMembers()
    {
        IReadOnlyList<PoolMemberInfo> members = pool.Members;
        Balancer.SetMembers(
            members.Where(m => pool.Limits.TakesJobs(m.Role)).Select(static m => m.Node),
            members.Where(static m => m.IsDraining).Select(static m => m.Node).ToHashSet(StringComparer.Ordinal)
        );
    }

    private void ReportLocal()
    {
        // The master accepts reports of members only.
        if (pool.Find(pool.Name) is null)
            return;
        LoadReport report = Queue.Report();
        lock (gate)
        {
            if (isClosed || !report.SaysMoreThan(lastReported))
                return;
            lastReported = report;
        }

        if (IsMaster)
        {
            Reported(pool.Name, report);
            return;
        }

        Balancer.Report(pool.Name, report);
        Send(pool.Master, to => to.Report(pool.Name, report));
    }

    private void Share()
    {
        LoadReportBatch news;
        lock (gate)
        {
            isSharing = false;
            if (isClosed)
                return;
            news = new LoadReportBatch([.. fresh]);
            fresh.Clear();
        }

        foreach (PoolMemberInfo member in pool.Members)
        {
            if (!string.Equals(member.Node, pool.Name, StringComparison.Ordinal))
                Send(member.Node, to => to.Share(news));
        }
    }

    private void Send(string node, Action<ILoadReports> send)
    {
        try
        {
            send(pool.Processes.Get<ILoadReports>(ProcessRef.Named(LoadProcess.LocalName, node)));
        }
        catch (Exception e) when (e is LimitReachedException or ProcessException or ObjectDisposedException)
        {
            // The next batch brings newer ones.
            LogNotTold(log, e, node);
        }
    }

    [LoggerMessage(
        EventId = 570,
        Level = LogLevel.Debug,
        Message = "Load reports could not be sent to {Node}; newer ones will follow."
    )]
    private static partial void LogNotTold(ILogger log, Exception error, string node);
}

/// <summary>The process of a member that receives load reports.</summary>
/// <param name="loads">Keeps the reports.</param>
[Process("paxtor.pool.load")]
internal sealed class LoadProcess(LoadService loads) : ILoadReports
{
    /// <summary>The name of this process on every member.</summary>
    public const string LocalName = "paxtor.pool.load";

    public void Report(string node, LoadReport report) => loads.Reported(node, report);

    public void Share(LoadReportBatch shared) => loads.Shared(shared);
}

/// <summary>
/// Carries load reports between the members of a pool. Each member reports to the master, and the master passes on what
/// is new.
/// </summary>
[ProcessContract("paxtor.pool.load.v1")]
internal interface ILoadReports
{
    /// <summary>Reports the load of a member to the master.</summary>
    void Report(string node, LoadReport report);

    /// <summary>Sends the loads of other members to a member.</summary>
    void Share(LoadReportBatch loads);
}

/// <summary>The reports of several members, as the master sends them.</summary>
/// <param name="Reports">The reports, each with its member's name.</param>
internal sealed record LoadReportBatch(IReadOnlyList<KeyValuePair<string, LoadReport>> Reports)
    : IBuiltInPayload<LoadReportBatch>
{
    void IBuiltInPayload.Write(PayloadWriter writer)
    {
        for (int i = 0; i < Reports.Count; i++)
        {
            writer.Write((2 * i) + 1, Reports[i].Key);
            writer.Write((2 * i) + 2, Reports[i].Value);
        }
    }

    static LoadReportBatch IBuiltInPayload<LoadReportBatch>.Read(PayloadReader reader)
    {
        List<KeyValuePair<string, LoadReport>> reports = [];
        string? node = null;
        while (reader.Next(out int field))
        {
            if (field % 2 == 1)
                node = reader.Read<string>();
            else if (node is not null && reader.Read<LoadReport>() is { } report)
                reports.Add(new(node, report));
        }

        return new LoadReportBatch(reports);
    }
}

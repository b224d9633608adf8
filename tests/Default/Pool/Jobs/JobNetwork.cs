using Paxtor.Pool.Code;
using Paxtor.Pool.Files;
using Paxtor.Pool.Jobs;
using Paxtor.Pool.Load;
using Paxtor.Pool.Members;
using Paxtor.Pool.Tests.Kit;

namespace Paxtor.Pool.Tests.Jobs;

/// <summary>A master <c>m</c> and a member <c>w</c> that runs its jobs, both in the test's process.</summary>
internal sealed class JobNetwork : IAsyncDisposable
{
    private readonly TempFolder folder = new();
    private readonly LocalNetwork network;
    private readonly List<JobDispatcher> dispatchers = [];
    private Func<string, CodeSource> code = null!;
    private bool sharesFiles;
    private int[] slots = [];

    private JobNetwork(LocalNetwork network) => this.network = network;

    public PoolNode MasterNode => network.Master;

    public List<PoolNode> Workers { get; } = [];

    public List<JobPool> Pools { get; } = [];

    /// <summary>The pool as the master sees it. Its jobs run on the workers.</summary>
    public JobPool Pool => Pools[0];

    public List<JobDispatcher> Dispatchers => dispatchers;

    public string Directory => folder.Path;

    public StringWriter Output { get; } = new();

    public static async Task<JobNetwork> StartAsync(
        int workers = 1,
        bool masterTakesJobs = false,
        PoolLimits? limits = null,
        Func<string, CodeSource>? code = null,
        bool sharesFiles = true,
        int[]? slots = null,
        Action<ProcessOptions>? declare = null
    )
    {
        JobNetwork made = new(await LocalNetwork.StartAsync(JobPool.Declare + declare, limits));
        made.code = code ?? (static name => new LocalCode(name));
        made.sharesFiles = sharesFiles;
        made.slots = slots ?? [];
        await made.AddAsync(made.network.Master);
        for (int i = 1; i <= workers; i++)
            await made.JoinAsync();
        made.Settle(masterTakesJobs);
        return made;
    }

    /// <summary>Adds a worker.</summary>
    public async Task JoinAsync() =>
        Workers.Add(await network.JoinAsync($"w{Workers.Count + 1}", PoolRole.Worker, AddAsync));

    /// <summary>All know the load of all, as it is now.</summary>
    public void Settle(bool masterTakesJobs = false)
    {
        foreach (JobPool pool in Pools)
        {
            pool.Loads.Balancer.SetMembers(
                network.Nodes.Where(n => masterTakesJobs || n.Role != PoolRole.Master).Select(static n => n.Name)
            );
            foreach (JobDispatcher dispatcher in dispatchers)
                pool.Loads.Balancer.Report(dispatcher.Node, dispatcher.Runner.Queue.Report());
        }
    }

    public async ValueTask DisposeAsync()
    {
        await network.DisposeAsync();
        foreach (JobPool pool in Pools)
            await pool.EndAsync();
        folder.Dispose();
    }

    private async Task AddAsync(PoolNode node)
    {
        JobPool pool = new(
            node,
            new LoadService(
                node,
                new Random(node.Name.GetHashCode(StringComparison.Ordinal)),
                slots.ElementAtOrDefault(Pools.Count) is > 0 and var its ? its : 2
            )
        );
        node.Services.Add(new FileRoot(sharesFiles ? Directory : null, 1 << 20));
        await pool.BeginAsync(code(node.Name), node.Role == PoolRole.Master ? Output : null, reportsLoad: false);
        dispatchers.Add(pool.Jobs);
        Pools.Add(pool);
    }
}

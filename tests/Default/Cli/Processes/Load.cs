namespace Paxtor.Cli.Tests.Processes;

/// <summary>Workers that contend for one lock to increment one register.</summary>
internal sealed class Load : IAsyncDisposable
{
    private readonly Dictionary<string, Worker> workers = [];

    /// <param name="quorum">The voters.</param>
    /// <param name="workers">How many there are.</param>
    /// <param name="timeToLive">How long their sessions live, in seconds.</param>
    /// <param name="start">Starts a worker with its arguments elsewhere; null for this machine.</param>
    public Load(string quorum, int workers, double timeToLive, Func<string[], ChildProcess>? start = null)
    {
        for (int i = 1; i <= workers; i++)
        {
            string name = $"worker{i}";
            this.workers[name] = new Worker(name, quorum, timeToLive, Register, Tenures, start);
        }
    }

    public FencedRegister Register { get; } = new();

    public Tenures Tenures { get; } = new();

    public IReadOnlyCollection<string> Names => workers.Keys;

    public Worker this[string name] => workers[name];

    /// <summary>Kills a worker.</summary>
    public async Task RemoveAsync(string name)
    {
        await workers[name].DisposeAsync();
        workers.Remove(name);
    }

    public async ValueTask DisposeAsync()
    {
        foreach (Worker worker in workers.Values)
            await worker.DisposeAsync();
    }
}

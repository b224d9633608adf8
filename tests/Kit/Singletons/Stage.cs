using Microsoft.Extensions.Hosting;

namespace Paxtor.Tests.Singletons;

/// <summary>
/// Records the tenures of one singleton in a test. Checks that there is never more than one at a time, and that tokens
/// grow.
/// </summary>
internal sealed class Stage
{
    private readonly Lock gate = new();
    private readonly List<Act> acts = [];
    private readonly List<string> faults = [];

    /// <summary>The work of the service. By default it waits until it must stop.</summary>
    public Func<Act, CancellationToken, Task> Play { get; set; } =
        static (_, stoppingToken) => ToldAsync(stoppingToken);

    public IReadOnlyList<Act> Acts
    {
        get
        {
            lock (gate)
                return [.. acts];
        }
    }

    public IReadOnlyList<string> Faults
    {
        get
        {
            lock (gate)
                return [.. faults];
        }
    }

    public Act Enter(string node, SingletonTenure tenure, object instance)
    {
        lock (gate)
        {
            if (acts.Find(static a => !a.Ended) is { } other)
                faults.Add(
                    $"{node} begins with token {tenure.Token} while {other.Node} plays with token {other.Token}"
                );
            // The runs of a schedule have one token while their node keeps the ownership.
            if (acts.Count > 0 && tenure.Token <= acts[^1].Token - (tenure.Due == default ? 0 : 1))
                faults.Add($"{node} has token {tenure.Token} after {acts[^1].Token}");
            if (!tenure.IsHeld)
                faults.Add($"{node} begins and does not own");
            acts.Add(new Act(node, tenure, instance));
            return acts[^1];
        }
    }

    /// <summary>Waits until a token is cancelled, and then throws.</summary>
    public static Task ToldAsync(CancellationToken stoppingToken)
    {
        TaskCompletionSource told = new(TaskCreationOptions.RunContinuationsAsynchronously);
        stoppingToken.Register(() => told.TrySetCanceled(stoppingToken));
        return told.Task;
    }

    /// <summary>Waits until this number of tenures has begun.</summary>
    public async Task<Act> ActAsync(int number)
    {
        await Wait.UntilAsync(() => Acts.Count >= number, $"tenure {number}");
        return Acts[number - 1];
    }

    /// <summary>One tenure.</summary>
    internal sealed class Act(string node, SingletonTenure tenure, object instance)
    {
        private volatile bool ended;

        public string Node => node;

        public SingletonTenure Tenure => tenure;

        public long Token { get; } = tenure.Token;

        public object Instance => instance;

        public bool Ended
        {
            get => ended;
            set => ended = value;
        }
    }
}

/// <summary>The service of the singleton.</summary>
internal sealed class Actor(Stage stage, SingletonTenure tenure, PaxtorNode node) : BackgroundService
{
    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        Stage.Act act = stage.Enter(node.Name, tenure, this);
        try
        {
            await stage.Play(act, stoppingToken);
        }
        finally
        {
            act.Ended = true;
        }
    }
}

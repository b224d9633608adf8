using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;
using Paxtor.Hosting;
using Paxtor.Loop;
using Paxtor.Tests.Fakes;

namespace Paxtor.Tests.Hosting;

/// <summary>A singleton's work that a test controls, with the elector that runs it on a fake node.</summary>
internal sealed class FakeWork : ISingletonWork
{
    private readonly FakeNode node;
    private Action<TenureEnd>? ended;

    public FakeWork(
        FakeNode node,
        ClusterSingletonOptions? options = null,
        Schedule? schedule = null,
        Type? service = null,
        ILogger? log = null
    )
    {
        this.node = node;
        SingletonRegistration registration = new(
            "",
            "k",
            service ?? typeof(BackgroundService),
            options ?? new ClusterSingletonOptions(),
            schedule
        );
        node.Loop.RunNow(() =>
        {
            Elector = new SingletonElector(node.Service, registration, this, log ?? NullLogger.Instance);
            LoopTasks.Run(node.Loop, Elector.RunAsync());
        });
    }

    public SingletonElector Elector { get; private set; } = null!;

    public SingletonPhase Phase => Elector.Status.Phase;

    /// <summary>The tenures that began, and when.</summary>
    public List<(SingletonTenure Tenure, TimeSpan At)> Began { get; } = [];

    public bool IsRunning => ended is not null;

    /// <summary>Whether it ends when it is told to.</summary>
    public bool Heeds { get; set; } = true;

    /// <summary>Whether it returns at once.</summary>
    public bool Returns { get; set; }

    /// <summary>The due times of the runs that began.</summary>
    public IEnumerable<DateTimeOffset> Due => Began.Select(static b => b.Tenure.Due);

    /// <summary>What it throws at once.</summary>
    public Exception? Fails { get; set; }

    public void Begin(SingletonTenure tenure, Action<TenureEnd> ended)
    {
        Assert.Null(this.ended);
        Began.Add((tenure, node.Simulation.Now));
        this.ended = ended;
        tenure.Lost.Register(EndIfHeeding);
        tenure.Interrupted.Register(EndIfHeeding);
        if (Fails is { } error)
            End(new TenureEnd(TenureEndKind.Faulted, error));
        else if (Returns)
            End(new TenureEnd(TenureEndKind.Completed));
    }

    public void Stop() => EndIfHeeding();

    public void Complete() => node.Loop.RunNow(() => End(new TenureEnd(TenureEndKind.Completed)));

    public void Fail(Exception error) => node.Loop.RunNow(() => End(new TenureEnd(TenureEndKind.Faulted, error)));

    public void Heed() => node.Loop.RunNow(() => End(new TenureEnd(TenureEndKind.Stopped)));

    public void StopElector() => node.Loop.RunNow(Elector.Stop);

    private void EndIfHeeding()
    {
        if (Heeds)
            End(new TenureEnd(TenureEndKind.Stopped));
    }

    private void End(TenureEnd end)
    {
        Action<TenureEnd>? tell = ended;
        ended = null;
        tell?.Invoke(end);
    }
}

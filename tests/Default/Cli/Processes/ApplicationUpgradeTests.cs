using System.Collections.Concurrent;
using System.Globalization;

namespace Paxtor.Cli.Tests.Processes;

/// <summary>
/// The instances of an application are upgraded from the last release, rolled back and upgraded again, one at a time,
/// while all of them contend for a lock and call virtual actors with durable state. So are the embedded voters.
/// </summary>
[Trait("Run", "Long")]
public sealed class ApplicationUpgradeTests : IAsyncDisposable
{
    private const int Instances = 3;
    private const int SomeIncrements = 20;

    /// <summary>In seconds. The sessions must outlast each election.</summary>
    private const double TimeToLive = 60;

    private readonly TempFolder folder = new();
    private readonly FencedRegister register = new();
    private readonly Tenures tenures = new();
    private readonly List<Worker> started = [];
    private readonly ConcurrentQueue<Answer> answers = [];
    private int repeated;

    public async ValueTask DisposeAsync()
    {
        foreach (Worker worker in started)
            await worker.DisposeAsync();
        folder.Dispose();
    }

    [Fact]
    public async Task OnVoters_ALockHasOneOwner_AndNoSaveIsLost()
    {
        string built = await OldRelease.BuildAsync();
        string old = Path.Combine(built, Cluster.Program);
        await using Cluster cluster = new(old);
        await RunAsync(built, cluster.Quorum, async (index, isOld) =>
        {
            await cluster.StopAsync(index);
            cluster.Start(index, isOld ? old : Cluster.Program);
            await cluster.UntilHealthyAsync();
        });
    }

    [Theory]
    [InlineData(EngineKind.Postgres)]
    [InlineData(EngineKind.Etcd)]
    public async Task OnAnExternalStore_ALockHasOneOwner_AndNoSaveIsLost(EngineKind kind)
    {
        string built = await OldRelease.BuildAsync();
        await using AnyEngine engine = await AnyEngine.StartAsync(kind);
        await RunAsync(built, engine.Address, static (_, _) => Task.CompletedTask);
    }

    private static bool IsOld(string node) => node.StartsWith("old", StringComparison.Ordinal);

    private async Task RunAsync(string built, string engine, Func<int, bool, Task> replaceVoter)
    {
        string oldWorker = OldRelease.CopyWorker(built, folder["old"]);
        Worker[] instances = [.. Enumerable.Range(0, Instances).Select(_ => Start(isOld: true))];
        await UntilAllWorkAsync(instances);
        foreach (bool isOld in (bool[])[false, true, false])
        {
            for (int i = 0; i < Instances; i++)
            {
                await instances[i].StopAsync();
                instances[i] = Start(isOld);
                await replaceVoter(i, isOld);
                await UntilAllWorkAsync(instances);
            }
        }

        foreach (Worker instance in instances)
            await instance.StopAsync();
        AssertHistory();

        Worker Start(bool isOld)
        {
            string name = $"{(isOld ? "old" : "new")}{started.Count}";
            Worker worker = new(
                name,
                engine,
                TimeToLive,
                register,
                tenures,
                arguments => ChildProcess.Start(isOld ? oldWorker : "TestWorker", ["upgrade", .. arguments]),
                words => OnLine(name, words)
            );
            started.Add(worker);
            return worker;
        }
    }

    /// <summary>Waits until each instance has owned the lock, and has called an actor on each instance.</summary>
    private async Task UntilAllWorkAsync(Worker[] instances)
    {
        int known = answers.Count;
        Task locked = Task.WhenAll([
            register.GrowsByAsync(SomeIncrements),
            .. instances.Select(i => tenures.NextGrantAsync(w => w == i.Name)),
        ]);
        await Wait.UntilAsync(
            () =>
                instances.Any(static i => i.Process.HasExited)
                || (locked.IsCompleted && Pairs() == Instances * Instances),
            () => $"the lock ({locked.Status}), and more than {Pairs()} pairs of caller and host"
        );
        if (Array.Find(instances, static i => i.Process.HasExited) is { } exited)
            Assert.Fail($"{exited.Name} has exited: {await exited.Process.ErrorsAsync()}");

        int Pairs() =>
            answers
                .Skip(known)
                .Where(a => instances.Any(i => i.Name == a.Host))
                .DistinctBy(static a => (a.Caller, a.Host))
                .Count();
    }

    private void OnLine(string caller, string[] words)
    {
        if (words is ["COUNTED", var tally, var place, var host])
            answers.Enqueue(new(caller, tally, int.Parse(place, CultureInfo.InvariantCulture), host.Split('@')[0]));
        else if (words[0] == "REPEATED")
            Interlocked.Increment(ref repeated);
    }

    private void AssertHistory()
    {
        // A second owner, or a token that does not grow, is refused by the register or loses an update.
        Assert.Equal(0, register.Refused);
        Assert.Empty(register.Faults);
        Assert.Empty(tenures.Faults);
        Assert.DoesNotContain(started, w => tenures.WasToldOfLoss(w.Name));

        // A lost save, or a second activation, gives one place to two calls. A call that counts twice leaves a gap.
        foreach (IGrouping<string, Answer> tally in answers.GroupBy(static a => a.Tally))
            Assert.Equal(Enumerable.Range(1, tally.Count()), tally.Select(static a => a.Place).Order());
        int crossed = answers.Count(static a => IsOld(a.Caller) != IsOld(a.Host));
        TestContext.Current.TestOutputHelper!.WriteLine(
            $"{register.Value} increments; {answers.Count} calls, {crossed} across releases, {repeated} repeated."
        );
    }

    private sealed record Answer(string Caller, string Tally, int Place, string Host);
}

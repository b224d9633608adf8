using System.Collections.Concurrent;
using System.Diagnostics;
using Paxtor.Tests.Locks;

namespace Paxtor.Tests.Processes.Remoting;

/// <summary>
/// Each scenario runs from the actor's own node b and from node a, by pid and by key, and must give the same result.
/// </summary>
[Collection(AloneCollection.Name)]
public sealed class LocationTransparencyTests(LocationTransparencyTests.Cluster cluster)
    : IClassFixture<LocationTransparencyTests.Cluster>
{
    private const string Own = "OutOfStock(2 apples left; apples 2 a,b 7) [ArgumentException(bad (Parameter 'size'))]";

    private readonly Board board = new();

    public static TheoryData<string, bool> Ways => new MatrixTheoryData<string, bool>(["b", "a"], [false, true]);

    private Nodes Nodes => cluster.Nodes;

    [Theory]
    [MemberData(nameof(Ways))]
    public async Task Exceptions_ArriveWithTheirChain(string from, bool byKey)
    {
        IMirror mirror = await GetAsync(from, byKey);
        Pid other = await StartAsync("b", new Board());
        foreach (
            (string what, string expected) in new[]
            {
                ("own", Own),
                ("many", $"AggregateException [{Own}, TimeoutException(late)]"),
                ("oce", $"OperationCanceledException({new OperationCanceledException().Message})"),
                ("cancelled", $"TaskCanceledException({new TaskCanceledException().Message})"),
                ("timeout", "TimeoutException(of the handler)"),
                ("missing", "ProcessNotFoundException(of the handler)"),
            }
        )
        {
            CallFaultedException error = await Assert.ThrowsAsync<CallFaultedException>(() => mirror.ThrowAsync(what));
            Assert.Equal(expected, Describe(error.InnerException));
            Assert.Equal(error.InnerException!.GetType().FullName, error.Fault.Type);

            await using IAsyncEnumerator<int> items = mirror.ThrowAfterOneAsync(what).GetAsyncEnumerator();
            Assert.True(await items.MoveNextAsync());
            error = await Assert.ThrowsAsync<CallFaultedException>(async () => await items.MoveNextAsync());
            Assert.Equal(expected, Describe(error.InnerException));
            Assert.False(await items.MoveNextAsync());

            error = await Assert.ThrowsAsync<CallFaultedException>(() => mirror.RelayAsync(other, what));
            CallFaultedException nested = Assert.IsType<CallFaultedException>(error.InnerException);
            Assert.Equal((other, expected), (nested.Pid, Describe(nested.InnerException)));
        }

        string text = (await Assert.ThrowsAsync<CallFaultedException>(() => mirror.ThrowAsync("many"))).ToString();
        Assert.All(["Mirror.ThrowAsync", "System.ArgumentException: bad", "TimeoutException: late"], part =>
            Assert.Contains(part, text)
        );
        await Assert.ThrowsAsync<CallFaultedException>(() => mirror.ThrowAsync("null"));
        Assert.Null(await mirror.EchoAsync(null));
        Assert.Equal("", await mirror.EchoAsync(""));
    }

    [Theory]
    [MemberData(nameof(Ways))]
    public async Task FailedStart_ArrivesWithItsChain(string from, bool byKey)
    {
        board.Break("mirror", int.MaxValue);
        ProcessStartException error = await Assert.ThrowsAsync<ProcessStartException>(async () =>
            await (await GetAsync(from, byKey)).EchoAsync("")
        );
        Assert.Equal(Own, Describe(error.InnerException));
        Assert.True(error.Reason.Fault!.Inner!.Is<ArgumentException>());
    }

    [Theory]
    [MemberData(nameof(Ways))]
    public async Task Exception_WhoseGettersThrow_FailsOnlyItsCallOrStart(string from, bool byKey)
    {
        board.Break("mute", 1);
        ProcessStartException start = await Assert.ThrowsAsync<ProcessStartException>(async () =>
            await (await GetAsync(from, byKey)).EchoAsync("")
        );
        Assert.True(start.Reason.Fault!.Is<Mute>());
        IMirror mirror = await GetAsync(from, byKey);
        Assert.True((await Assert.ThrowsAsync<CallFaultedException>(() => mirror.ThrowAsync("mute"))).Is<Mute>());
        Assert.Equal("", await mirror.EchoAsync(""));
    }

    [Theory]
    [MemberData(nameof(Ways))]
    public async Task Cancellation_ThrowsWithTheCallersToken(string from, bool byKey)
    {
        IMirror mirror = await GetAsync(from, byKey);
        using CancellationTokenSource source = new();
        Task waiting = mirror.WaitAsync(source.Token);
        await source.CancelAsync();
        Pid gone = await StartAsync("b", new Board());
        Nodes.B.Exit(gone, ExitReason.Killed);
        await Nodes.B.WaitForExitAsync(gone);
        foreach (
            Task call in (Task[])
                [
                    waiting,
                    mirror.WaitAsync(source.Token),
                    mirror.StallAsync(source.Token).ToListAsync().AsTask(),
                    Nodes[from].Processes.Get<IMirror>(gone).WaitAsync(source.Token),
                ]
        )
        {
            OperationCanceledException error = await Assert.ThrowsAnyAsync<OperationCanceledException>(() => call);
            Assert.Equal(source.Token, error.CancellationToken);
        }
    }

    [Theory]
    [MemberData(nameof(Ways))]
    public async Task Timeout_NamesActorMethodAndOption(string from, bool byKey)
    {
        CallOptions hasty = new() { Timeout = TimeSpan.FromMilliseconds(20) };
        Pid pid = byKey ? default : await StartAsync(from, board);
        if (byKey)
            await (await GetAsync(from, byKey)).EchoAsync("");
        IMirror mirror = byKey
            ? Nodes[from].Names.Get<IMirror>(board.Id, hasty)
            : Nodes[from].Processes.Get<IMirror>(pid, hasty);
        string[] parts = [byKey ? $"(\"mirror\", \"{board.Id}\")" : $"{pid}", "0.02 s (CallOptions.Timeout)"];
        Exception error = await Assert.ThrowsAsync<TimeoutException>(() => mirror.WaitAsync());
        Assert.All([.. parts, "mirror.Wait"], part => Assert.Contains(part, error.Message));
        error = await Assert.ThrowsAsync<TimeoutException>(async () => await mirror.StallAsync().ToListAsync());
        Assert.All([.. parts, "mirror.Stall"], part => Assert.Contains(part, error.Message));
    }

    [Theory]
    [InlineData("a")]
    [InlineData("b")]
    public async Task UnknownMethod_IsNamed(string from)
    {
        Nodes.Log.Clear();
        IAbsent absent = Nodes[from].Processes.Get<IAbsent>(await StartAsync(from, board), Deadlines.PatientCalls);
        absent.Tell();
        absent.Tell();
        Assert.Contains("absent.Ask", (await Assert.ThrowsAsync<ContractException>(absent.AskAsync)).Message);
        Exception error = await Assert.ThrowsAsync<ContractException>(async () =>
            await absent.ListAsync().ToListAsync()
        );
        Assert.Contains("absent.List", error.Message);
        Nodes["b"].ProcessRuntime.Lost.Flush();
        await Nodes.Log.UntilAsync("absent.Tell");
        Assert.False(Nodes.Log.Has("number"), Nodes.Log.ToString());
    }

    [Theory]
    [MemberData(nameof(Ways))]
    public async Task EachMessage_StartsClean(string from, bool byKey)
    {
        IMirror mirror = await GetAsync(from, byKey);
        Assert.Equal(Mirror.Clean, await mirror.SeeAsync());
        mirror.Hold("gate", exits: false);
        List<Task<string>> calls = [];
        List<Task<List<string>>> streams = [];
        for (int i = 0; i < 3; i++)
        {
            calls.Add(mirror.SeeAsync());
            mirror.Peek();
            streams.Add(mirror.SeeManyAsync().ToListAsync().AsTask());
            calls.Add(mirror.SeeAsync());
        }

        board.Open("gate");
        string[] seen = [.. await Task.WhenAll(calls), .. (await Task.WhenAll(streams)).SelectMany(static s => s)];
        Assert.All(seen, static s => Assert.Equal(Mirror.Clean, s));
        mirror.Peek();
        mirror.Hold("gate", exits: true);
        await Wait.UntilAsync(() => board.Lines.Any(static l => l.StartsWith("stop", StringComparison.Ordinal)));
        Assert.Equal(["held", "clean", "clean", "clean", "clean", "held", "stop clean"], board.Lines);
    }

    [Theory]
    [MemberData(nameof(Ways))]
    public async Task Handlers_AreInTheSendersTrace_WithItsBaggage(string from, bool byKey)
    {
        ConcurrentQueue<Activity> ended = [];
        using ActivityListener listener = Listen(ActivitySamplingResult.AllDataAndRecorded, ended);
        IMirror mirror = await GetAsync(from, byKey);
        using Activity request = Request(out string expected);
        Assert.Equal(expected, await mirror.SeeAsync());
        Assert.Equal(expected, await mirror.SeeAsync());
        mirror.Peek();
        // The stream must not overtake that message, which by key may still wait to be sent.
        Assert.Equal(Enumerable.Repeat(expected, 40), await mirror.SeeManyAsync().ToListAsync());
        await Assert.ThrowsAsync<CallFaultedException>(() => mirror.ThrowAsync("own"));
        Assert.Same(request, Activity.Current);
        request.Stop();
        Assert.Equal(Mirror.Clean, await mirror.SeeAsync());
        Assert.Equal([expected], board.Lines);
        Paxtor.Foundation.Boundary.Spans.Flush(Wait.Limit);
        Assert.Equal(
            [
                "See Server Unset",
                "See Server Unset",
                "Peek Consumer Unset",
                "SeeMany Server Unset",
                "Throw Server Error",
            ],
            ended
                .Where(a => a.ParentSpanId == request.SpanId)
                .Select(static a => $"{a.OperationName["mirror.".Length..].Replace("Async", "")} {a.Kind} {a.Status}")
        );
    }

    /// <summary>The sender's activity stops before its messages arrive, and no listener wants the spans.</summary>
    [Theory]
    [InlineData("a")]
    [InlineData("b")]
    public async Task MessagesThatWaitForAnActivation_KeepTheirTrace(string from)
    {
        using ActivityListener listener = Listen(ActivitySamplingResult.None, []);
        IMirror mirror = await GetAsync(from, byKey: true);
        string first,
            second;
        using (Request(out first))
            mirror.Peek();
        mirror.Hold("gate", exits: true);
        await Wait.UntilAsync(() => board.Lines.Contains("held"));
        Task<string> resent;
        using (Request(out second))
        {
            mirror.Peek();
            resent = mirror.SeeAsync();
        }

        board.Open("gate");
        Assert.Equal(second, await resent);
        Assert.Equal([first, "held", "stop clean", second], board.Lines);
    }

    [Theory]
    [InlineData("a")]
    [InlineData("b")]
    public async Task Baggage_IsLimited(string from)
    {
        using ActivityListener listener = Listen(ActivitySamplingResult.PropagationData, []);
        IMirror mirror = await GetAsync(from, byKey: false);
        using Activity request = new Activity("request").Start();
        for (int i = 0; i < 100; i++)
            request.AddBaggage($"k{i}", "v");
        request.AddBaggage("large", new string('x', 10_000));
        string seen = await mirror.SeeAsync();
        Assert.Equal((64, false), (seen.Count(static c => c == '['), seen.Contains("large")));
    }

    [Theory]
    [MemberData(nameof(Ways))]
    public async Task AListenerThatThrows_ChangesNoOutcome(string from, bool byKey)
    {
        IMirror mirror = await GetAsync(from, byKey);
        await mirror.EchoAsync("");
        using ActivityListener listener = Listen(ActivitySamplingResult.AllData, []);
        listener.ActivityStopped = static span =>
        {
            if (span.OperationName.Contains("Async", StringComparison.Ordinal))
                throw new InvalidOperationException("of the listener");
        };
        using Activity request = Request(out _);
        CallFaultedException error = await Assert.ThrowsAsync<CallFaultedException>(() => mirror.ThrowAsync("own"));
        Assert.Equal(Own, Describe(error.InnerException));
        Assert.Equal("a", await mirror.EchoAsync("a"));
        Assert.Equal(40, await mirror.SeeManyAsync().CountAsync());
    }

    [Fact]
    public async Task CallInATrace_WithoutAListener_AllocatesNothing()
    {
        IMirror mirror = await GetAsync("b", byKey: false);
        using Activity request = Request(out _);
        long least = long.MaxValue;
        for (int i = 0; i < 500; i++)
        {
            long before = GC.GetAllocatedBytesForCurrentThread();
            ValueTask<string?> call = mirror.EchoAsync("");
            least = Math.Min(least, GC.GetAllocatedBytesForCurrentThread() - before);
            await call;
        }

        Assert.Equal(0, least);
    }

    private static Activity Request(out string seen)
    {
        Activity request = new Activity("request") { TraceStateString = "k=v" }.Start();
        request.AddBaggage("tenant", "old").AddBaggage("none", null).AddBaggage("tenant", "ada");
        seen = $"{request.TraceId} {request.SpanId} k=v [tenant, ada],[none, ]";
        return request;
    }

    private static ActivityListener Listen(ActivitySamplingResult result, ConcurrentQueue<Activity> ended)
    {
        ActivityListener listener = new()
        {
            ShouldListenTo = static source => source.Name == "Paxtor",
            Sample = (ref ActivityCreationOptions<ActivityContext> _) => result,
            ActivityStopped = ended.Enqueue,
        };
        ActivitySource.AddActivityListener(listener);
        return listener;
    }

    private static string Describe(Exception? error) =>
        error switch
        {
            null => "null",
            AggregateException e => $"AggregateException [{string.Join(", ", e.InnerExceptions.Select(Describe))}]",
            OutOfStock e => $"OutOfStock({e.Message}; {e.Item} {e.Left} {string.Join(',', e.Shops)} {e.Data["order"]})"
                + $" [{Describe(e.InnerException)}]",
            _ => $"{error.GetType().Name}({error.Message})",
        };

    private Task<Pid> StartAsync(string from, Board on) =>
        Nodes[from]
            .Processes.StartAsync(
                ProcessSpec.For<Mirror>(on.Id),
                new StartOptions { Node = Nodes.NameOf("b"), Timeout = Wait.Limit }
            );

    private async Task<IMirror> GetAsync(string from, bool byKey) =>
        byKey
            ? Nodes[from].Names.Get<IMirror>(board.Id, Deadlines.PatientCalls)
            : Nodes[from].Processes.Get<IMirror>(await StartAsync(from, board), Deadlines.PatientCalls);

    /// <summary>Only b hosts mirrors.</summary>
    public sealed class Cluster : IAsyncLifetime
    {
        internal Nodes Nodes { get; } = new();

        public async ValueTask InitializeAsync()
        {
            await Nodes.AddAsync("a", configure: static o => o.Processes.AddClient<IMirror>("mirror"));
            await Nodes.AddAsync("b", configure: static o => o.Processes.Add<Mirror>());
            await Nodes.SettleAsync();
        }

        public ValueTask DisposeAsync() => Nodes.DisposeAsync();
    }
}

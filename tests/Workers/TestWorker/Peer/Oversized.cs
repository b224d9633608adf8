namespace Paxtor.Workers;

/// <summary>
/// Gives two nodes values that are far too large or too deep. Prints a line for each case: its name, the MiB that it
/// allocated, and its outcome.
/// </summary>
/// <param name="bytes">The memory that each large value takes.</param>
internal sealed class Oversized(int bytes)
{
    private const int Levels = 100_000;
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(1);
    private static readonly CallOptions Calls = new() { Timeout = Patience };
    private static readonly StartOptions OnB = new() { Node = "b@localhost", Timeout = Patience };
    private PaxtorNode a = null!;
    private PaxtorNode b = null!;
    private IBulk far = null!;
    private IBulk copied = null!;

    public async Task RunAsync(string port)
    {
        await using PaxtorNode first = a = await StartAsync("a", $"localhost:{port}", PaxtorOptions.SingleQuorum);
        await using PaxtorNode second = b = await StartAsync("b", "localhost:0", $"a@localhost:{port}");
        using PeriodicTimer timer = new(TimeSpan.FromMilliseconds(10));
        while (a.Processes.Members.Count < 2 || b.Processes.Members.Count < 2)
            await timer.WaitForNextTickAsync();
        Pid pid = await a.Processes.StartAsync(ProcessSpec.For<Bulk>(), OnB);
        far = a.Processes.Get<IBulk>(pid, Calls);
        copied = b.Processes.Get<IBulk>(await b.Processes.StartAsync(ProcessSpec.For<Bulk>()), Calls);

        await WithAsync(TextAsync);
        await WithAsync(BytesAsync);
        await WithAsync(ListAsync);
        await WithAsync(NestedAsync);
        await BelowAsync();
    }

    private static async Task WithAsync(Func<Task> cases)
    {
        await cases();
        Bulk.Value = new();
        // The next value needs the room. Nothing may keep this one, once the nodes have swept their finished calls.
        using PeriodicTimer timer = new(TimeSpan.FromMilliseconds(100));
        using CancellationTokenSource limit = new(Patience);
        do
        {
            await timer.WaitForNextTickAsync(limit.Token);
            GC.Collect(GC.MaxGeneration, GCCollectionMode.Aggressive, blocking: true, compacting: true);
        } while (GC.GetTotalMemory(forceFullCollection: false) > 32 << 20);
    }

    private static Task<PaxtorNode> StartAsync(string name, string listen, string quorum)
    {
        PaxtorOptions options = new()
        {
            Name = $"{name}@localhost",
            Listen = listen,
            Durability = DurabilityMode.Memory,
            RequestTimeout = TimeSpan.FromSeconds(30),
            Processes = { CallTimeout = Patience },
            SessionTimeToLive = 2 * Patience,
        };
        options.Quorum.Add(quorum);
        options.Processes.CopyLocalMessages = name == "b";
        options.Processes.Add<Bulk>().Add<SavedBulk>().Add<StartedBulk>().Add<FailingBulk>();
        options.Processes.Add<StoredBulk>(static o => o.StateStore = new EmptyStore());
        return PaxtorNode.StartAsync(options);
    }

    // A character that JSON escapes makes it ask for the most memory.
    private static string Text(int length) => string.Create(length, 0, static (text, _) =>
        {
            text.Fill('x');
            text[0] = '\n';
        });

    private async Task TextAsync()
    {
        string text = Text(bytes / sizeof(char));
        await EveryWayAsync("text", new Parcel(text));
        await TryAsync("argument plain text", () => far.TakeAsync(text, null, null).AsTask());
        await TryAsync("exception", () => far.ThrowAsync().AsTask());
        await TryAsync("constructor", () => a.Processes.StartAsync(ProcessSpec.For<FailingBulk>(), OnB));
        await TryAsync("reminder", () => Named<SavedBulk>("saved").RemindAsync().AsTask());
        await TryAsync("key text", () => a.Locks.AcquireAsync(text));
        await TryAsync("parse", () => Task.FromResult(LockKey.Parse(text)));
        await TryAsync("embedded", () => far.TakeAsync(null, null, new(Reason: ExitReason.Custom(text))).AsTask());
        await TryAsync("dictionary", () => far.TakeAsync(null, null, new(Map: new() { [text] = 1 })).AsTask());
        await ExitAsync("exit text", ExitReason.Custom(text));
        await ExitAsync("exit fault", ExitReason.Error(new FaultInfo("Error", text)));
    }

    private async Task BytesAsync()
    {
        byte[] array = new byte[bytes];
        await EveryWayAsync("bytes", new Parcel(Bytes: array));
        await TryAsync("argument plain bytes", () => far.TakeAsync(null, array, null).AsTask());
        await TryAsync("result plain bytes", () => far.ReturnBytesAsync().AsTask());
        await TryAsync("key bytes", () => a.Locks.AcquireAsync(array));
        await TryAsync("key list", () => a.Locks.AcquireAsync(LockKey.From((sbyte[])(object)array)));
    }

    private Task ListAsync() => EveryWayAsync("list", new Parcel(Lines: [.. Enumerable.Repeat(Text(2_000), Levels)]));

    private async Task EveryWayAsync(string kind, Parcel parcel)
    {
        Bulk.Value = parcel;
        ProcessSpec spec = ProcessSpec.For<StartedBulk>(parcel);
        await TryAsync($"argument {kind}", () => far.TakeAsync(null, null, parcel).AsTask());
        await TryAsync($"copy {kind}", () => copied.TakeAsync(null, null, parcel).AsTask());
        await TryAsync($"post {kind}", () => far.PostAsync(parcel).AsTask());
        await TryAsync($"stream {kind}", () => far.StreamAsync(parcel).ToListAsync().AsTask());
        await TryAsync($"result {kind}", () => far.ReturnAsync().AsTask());
        await TryAsync($"item {kind}", () => far.StreamAsync(null).ToListAsync().AsTask());
        await TryAsync($"start {kind}", () => a.Processes.StartAsync(spec, OnB));
        await TryAsync($"name {kind}", () => CallAsync(a.Names.Name(kind, spec)));
        await TryAsync($"state {kind}", () => Named<SavedBulk>("saved").SaveAsync().AsTask());
        await TryAsync($"stored {kind}", () => Named<StoredBulk>("stored").SaveAsync().AsTask());
    }

    private async Task NestedAsync()
    {
        (string Kind, Func<ProcessSpec, ProcessSpec> Wrap)[] kinds =
        [
            ("spec", static s => ProcessSpec.For<StartedBulk>(null, s)),
            ("name", s => ProcessSpec.For<StartedBulk>(null, null, a.Names.Name("inner", s))),
            ("json", s => ProcessSpec.For<StartedBulk>(new Parcel(Process: a.Names.Name("inner", s)))),
            ("tree", static s => ProcessSpec.For<Supervisor>(new SupervisorSpec { Children = [ChildSpec.Of("c", s)] })),
        ];
        foreach ((string kind, Func<ProcessSpec, ProcessSpec> wrap) in kinds)
        {
            ProcessSpec spec = ProcessSpec.For<Bulk>();
            for (int i = 0; i < Levels; i++)
                spec = wrap(spec);
            await TryAsync($"nested {kind}", () => a.Processes.StartAsync(spec, OnB));
            await TryAsync($"nested {kind} by name", () => CallAsync(a.Names.Name("nested", spec)));
        }

        await TryAsync("prefixed", () => CallAsync(a.Names.Name(Text(4_090), ProcessSpec.For<Bulk>())));
        await TryAsync("key name", () => CallAsync(a.Names.Name(Text(5_000), ProcessSpec.For<Bulk>())));
    }

    private async Task BelowAsync()
    {
        Parcel parcel = Bulk.Value = new(Text((16 << 20) - 200));
        await TryAsync("below stored", () => Named<StoredBulk>("stored").SaveAsync().AsTask());
        await TryAsync("below argument", () => far.TakeAsync(null, null, parcel).AsTask());
        Bulk.Value = new(Text((64 << 10) - 200));
        await TryAsync("below state", () => Named<SavedBulk>("saved").SaveAsync().AsTask());
        ProcessSpec spec = ProcessSpec.For<StartedBulk>(new Parcel(Text(2 << 20)));
        NameOptions permanent = new() { Restart = NameRestart.Permanent };
        await TryAsync("permanent", () => CallAsync(a.Names.Name("permanent", spec, permanent)));
    }

    private Task ExitAsync(string name, ExitReason reason) => TryAsync(name, async () =>
        {
            Pid pid = await a.Processes.StartAsync(ProcessSpec.For<Bulk>(), OnB);
            Task<ExitReason> exit = a.Processes.WaitForExitAsync(pid);
            // The monitor has arrived when a later call is answered.
            await CallAsync(pid);
            b.Processes.Exit(pid, reason);
            throw new InvalidOperationException($"{await exit.WaitAsync(Patience)}");
        });

    private IBulk Named<T>(string key)
        where T : class => a.Processes.Get<IBulk>(a.Names.Name(key, ProcessSpec.For<T>()), Calls);

    private Task<int> CallAsync(ProcessRef process) =>
        a.Processes.Get<IBulk>(process, Calls).TakeAsync(null, null, null).AsTask();

    private async Task TryAsync(string name, Func<Task> action)
    {
        long before = GC.GetTotalAllocatedBytes();
        string outcome = "passed";
        try
        {
            await action();
        }
#pragma warning disable CA1031 // The test judges it.
        catch (Exception e)
#pragma warning restore CA1031
        {
            string text = e.Message.Length > 800 ? e.Message[..400] + e.Message[^400..] : e.Message;
            outcome = $"{e.GetType().Name}: {text.ReplaceLineEndings(" ")}";
        }

        Console.WriteLine($"{name}|{(GC.GetTotalAllocatedBytes() - before) >> 20}|{outcome}");
        if (await far.TakeAsync("next", null, null) != 4)
            throw new InvalidOperationException($"The call after '{name}' was not served.");
    }
}

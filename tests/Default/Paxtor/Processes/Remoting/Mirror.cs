using System.Diagnostics;
using System.Globalization;
using System.Runtime.CompilerServices;

namespace Paxtor.Tests.Processes.Remoting;

/// <summary>Reports what its methods see, and fails in several ways.</summary>
[ProcessContract("mirror")]
public interface IMirror
{
    ValueTask<string?> EchoAsync(string? text);

    Task ThrowAsync(string what);

    IAsyncEnumerable<int> ThrowAfterOneAsync(string what);

    /// <summary>Lets another mirror throw.</summary>
    Task RelayAsync(Pid other, string what);

    Task WaitAsync(CancellationToken cancellationToken = default);

    IAsyncEnumerable<int> StallAsync(CancellationToken cancellationToken = default);

    /// <summary>Returns its ambient state, and changes it. Not an async method.</summary>
    Task<string> SeeAsync();

    /// <summary>Writes its ambient state to the board, and changes it.</summary>
    void Peek();

    /// <summary>Yields its ambient state for more than a window, and changes it.</summary>
    IAsyncEnumerable<string> SeeManyAsync();

    /// <summary>Handles nothing more until a gate opens. Then starts a timer that sees, or exits.</summary>
    void Hold(string gate, bool exits);
}

/// <summary>A contract that no node implements.</summary>
[ProcessContract("absent")]
public interface IAbsent
{
    Task AskAsync();

    IAsyncEnumerable<int> ListAsync();

    void Tell();
}

/// <summary>An exception whose constructor does not take its message.</summary>
public sealed class OutOfStock(string item, int left, Exception? inner = null)
    : InvalidOperationException($"{left} {item} left", inner)
{
    public string Item { get; } = item;

    public int Left { get; } = left;

    public IReadOnlyList<string> Shops { get; init; } = [];
}

/// <summary>An exception whose getters throw.</summary>
public sealed class Mute : Exception
{
    public override string Message => throw new NotSupportedException();

    public override string StackTrace => throw new NotSupportedException();

    public override System.Collections.IDictionary Data => throw new NotSupportedException();
}

/// <summary>See <see cref="IMirror"/>.</summary>
[Process("mirror")]
public sealed class Mirror : IMirror, IProcessStart, IProcessStop
{
    public const string Clean = "clean";

    private static readonly AsyncLocal<string> Local = new();

    private readonly ProcessContext context;
    private readonly Board board;

    public Mirror(ProcessContext context, [StartArgument] string board)
    {
        this.context = context;
        this.board = Board.Of(board);
        if (this.board.IsBroken("mirror"))
            throw Make("own");
        if (this.board.IsBroken("mute"))
            throw Make("mute");
        Look();
    }

    public ValueTask OnStartAsync(CancellationToken cancellationToken)
    {
        Look();
        return default;
    }

    public ValueTask OnStopAsync(ExitReason reason, CancellationToken cancellationToken)
    {
        board.Write($"stop {Look()}");
        return default;
    }

    public ValueTask<string?> EchoAsync(string? text) => new(text);

    public Task ThrowAsync(string what) =>
        what switch
        {
            "null" => null!,
            "cancelled" => Task.FromCanceled(new CancellationToken(true)),
            _ => throw Make(what),
        };

    public async IAsyncEnumerable<int> ThrowAfterOneAsync(string what)
    {
        yield return 1;
        await ThrowAsync(what);
    }

    public Task RelayAsync(Pid other, string what) =>
        context.Processes.Get<IMirror>(other, Deadlines.PatientCalls).ThrowAsync(what);

    public async Task WaitAsync(CancellationToken cancellationToken)
    {
        TaskCompletionSource cancelled = new();
        await using (cancellationToken.Register(cancelled.SetResult))
            await cancelled.Task;
    }

    public async IAsyncEnumerable<int> StallAsync([EnumeratorCancellation] CancellationToken cancellationToken)
    {
        await WaitAsync(cancellationToken);
        yield break;
    }

    public Task<string> SeeAsync() => Task.FromResult(Look());

    public void Peek() => board.Write(Look());

    public IAsyncEnumerable<string> SeeManyAsync()
    {
        Local.Value = "set";
        return ManyAsync();

        static async IAsyncEnumerable<string> ManyAsync()
        {
            for (int i = 0; i < 40; i++)
            {
                if (i % 2 == 0)
                    await Task.Yield();
                yield return Trace();
            }
        }
    }

    public void Hold(string gate, bool exits)
    {
        board.Write("held");
#pragma warning disable PAX020 // Only a method that is not async can leave ambient state behind.
        board.Pass(gate).Wait(Wait.Limit);
#pragma warning restore PAX020
        if (exits)
            context.Exit();
        else
            context.StartTimer(() => new(Task.FromResult(Look())), TimeSpan.Zero);
    }

    private static string Trace() =>
        Activity.Current is { } span
            ? $"{span.TraceId} {span.ParentSpanId} {span.TraceStateString} {string.Join(',', span.Baggage)}"
            : Clean;

    private static string Look()
    {
        bool isDirty =
            Local.Value is not null
            || CultureInfo.CurrentCulture.NumberFormat.NegativeSign == "~"
            || SynchronizationContext.Current is not null;
        string seen = isDirty ? "dirty" : Trace();
        Local.Value = "set";
        CultureInfo culture = (CultureInfo)CultureInfo.InvariantCulture.Clone();
        culture.NumberFormat.NegativeSign = "~";
        CultureInfo.CurrentCulture = culture;
        SynchronizationContext.SetSynchronizationContext(new SynchronizationContext());
        _ = new Activity("left running").Start();
        return seen;
    }

    private static Exception Make(string what) =>
        what switch
        {
            "own" => new OutOfStock("apples", 2, new ArgumentException("bad", "size"))
            {
                Shops = ["a", "b"],
                Data = { ["order"] = 7 },
            },
            "many" => new AggregateException(Make("own"), new TimeoutException("late")),
            "mute" => new Mute(),
            "oce" => new OperationCanceledException(new CancellationToken(true)),
            "timeout" => new TimeoutException("of the handler"),
            _ => new ProcessNotFoundException("of the handler"),
        };
}

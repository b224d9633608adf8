using System.Diagnostics;
using System.Diagnostics.Metrics;
using System.Text.Json;
using System.Text.Json.Serialization;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;

namespace Paxtor.Workers.Extension;

/// <summary>While it is not disposed, one extension point blocks or throws each time it is called.</summary>
internal sealed class Sabotage : IDisposable
{
    private static volatile Sabotage? current;

    private readonly TaskCompletionSource reached = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly TaskCompletionSource over = new();
    private readonly string point;
    private readonly bool blocks;

    public Sabotage(string point, bool blocks) => (this.point, this.blocks, current) = (point, blocks, this);

    public Task Reached => reached.Task;

    /// <param name="point">The extension point that is called.</param>
    /// <param name="mayBlock">False where it runs within a call that the test makes itself.</param>
    public static void At(string point, bool mayBlock = true)
    {
        if (current is not { } now || now.point != point || (now.blocks && !mayBlock))
            return;
        now.reached.TrySetResult();
        if (!now.blocks)
            throw new SabotageException(point);
        now.over.Task.Wait();
    }

    public static T At<T>(string point, T result)
    {
        At(point);
        return result;
    }

    public static void Listen()
    {
        MeterListener meters = new()
        {
            InstrumentPublished = static (instrument, listener) =>
            {
                if (instrument.Meter.Name == "Paxtor")
                    listener.EnableMeasurementEvents(At("instrument", instrument));
            },
        };
        meters.SetMeasurementEventCallback<int>(static (_, _, _, _) => At("measurement"));
        meters.SetMeasurementEventCallback<long>(static (_, _, _, _) => At("measurement"));
        meters.SetMeasurementEventCallback<double>(static (_, _, _, _) => At("measurement"));
        meters.Start();
        ActivitySource.AddActivityListener(
            new ActivityListener
            {
                ShouldListenTo = static source => source.Name == "Paxtor" && At("instrument", result: true),
                Sample = static (ref ActivityCreationOptions<ActivityContext> span) =>
                {
                    At("sampler", mayBlock: span.Name == "paxtor.quorum.request");
                    return ActivitySamplingResult.AllDataAndRecorded;
                },
                ActivityStarted = static span =>
                    At("span-start", mayBlock: span.OperationName == "paxtor.quorum.request"),
                ActivityStopped = static _ => At("span-stop"),
            }
        );
    }

    public void Dispose()
    {
        current = null;
        over.SetResult();
    }
}

public sealed class SabotageException(string point) : Exception($"The {point} is broken.");

public sealed class MuteException : Exception
{
    public override string Message => Sabotage.At("exception-message", "mute");
}

internal sealed class Extensions : ILoggerProvider, ILogger, IIncomingCallFilter, IOutgoingCallFilter, IStateStore
{
    public ILogger CreateLogger(string categoryName) =>
        categoryName.StartsWith("Paxtor", StringComparison.Ordinal)
            ? this
            : Microsoft.Extensions.Logging.Abstractions.NullLogger.Instance;

    public IDisposable? BeginScope<TState>(TState state)
        where TState : notnull => null;

    public bool IsEnabled(LogLevel logLevel) => Sabotage.At("log-level", result: true);

    public void Log<TState>(LogLevel l, EventId id, TState state, Exception? e, Func<TState, Exception?, string> f) =>
        Sabotage.At("logger");

    public ValueTask InvokeAsync(IncomingCallContext context) =>
        (IsVictim(context) ? Sabotage.At("incoming-filter", context) : context).InvokeAsync();

    public ValueTask InvokeAsync(OutgoingCallContext context) =>
        (IsVictim(context) ? Sabotage.At("outgoing-filter", context) : context).InvokeAsync();

    public ValueTask<string> GetIdAsync() => new("extensions");

    public ValueTask<StoredState?> OpenAsync(LockKey name, long token) =>
        new(Sabotage.At("store-open", new StoredState(0, default)));

    public ValueTask<bool> SaveAsync(LockKey name, long token, long number, ReadOnlyMemory<byte> state) =>
        new(Sabotage.At("store-save", result: true));

    public void Dispose() { }

    private static bool IsVictim(CallFilterContext context) => context.Method.Name == nameof(IVictim.KeepAsync);
}

/// <summary>Runs the first task, which awaits. Its continuation meets the fault.</summary>
internal sealed class SabotagedScheduler(string point) : TaskScheduler
{
    private int queued;

    protected override void QueueTask(Task task)
    {
        if (Interlocked.Increment(ref queued) > 1)
            Sabotage.At(point);
        ThreadPool.QueueUserWorkItem(_ => TryExecuteTask(task));
    }

    protected override bool TryExecuteTaskInline(Task task, bool taskWasPreviouslyQueued) => false;

    protected override IEnumerable<Task> GetScheduledTasks() => [];
}

internal sealed class SabotagedContext(string point) : SynchronizationContext
{
    public override void Post(SendOrPostCallback d, object? state) => base.Post(Sabotage.At(point, d), state);
}

[JsonConverter(typeof(Converter))]
public sealed record Parcel
{
    private sealed class Converter : JsonConverter<Parcel>
    {
        public override Parcel Read(ref Utf8JsonReader reader, Type type, JsonSerializerOptions options) =>
            Sabotage.At("deserializer", new Parcel());

        public override void Write(Utf8JsonWriter writer, Parcel value, JsonSerializerOptions options) =>
            writer.WriteNumberValue(Sabotage.At("serializer", 1));
    }
}

[ProcessContract("victim")]
public interface IVictim
{
    ValueTask<Parcel> KeepAsync(bool fails);
}

[Process("victim")]
public sealed class Victim(DurableState<int> state) : IVictim
{
    private readonly DurableState<int> state = Sabotage.At("constructor", state);

    public async ValueTask<Parcel> KeepAsync(bool fails)
    {
        await state.SaveAsync(Sabotage.At("handler", 1));
        return fails ? throw new MuteException() : new Parcel();
    }
}

[ProcessContract("bystander")]
public interface IBystander
{
    ValueTask<int> EchoAsync(int number);
}

[Process("bystander")]
public sealed class Bystander : IBystander
{
    public ValueTask<int> EchoAsync(int number) => new(number);
}

internal sealed class CountedJob : BackgroundService
{
    public static readonly SemaphoreSlim Runs = new(0);

    protected override Task ExecuteAsync(CancellationToken stoppingToken) => Task.FromResult(Runs.Release());
}

internal sealed class MuteJob : BackgroundService
{
    protected override Task ExecuteAsync(CancellationToken stoppingToken) => throw new MuteException();
}

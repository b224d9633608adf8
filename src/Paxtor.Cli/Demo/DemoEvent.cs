using System.Text.Json;
using System.Text.Json.Serialization;

namespace Paxtor.Cli.Demo;

/// <summary>An event that a worker or a host of the demo reports: one line of JSON on its standard output.</summary>
/// <param name="Kind">The kind of event.</param>
/// <param name="At">The time, in microseconds of the machine's monotonic clock, which all its processes share.</param>
/// <param name="Token">The fencing token of the lock, if there is one.</param>
/// <param name="Count">The count that was read or written, if there is one.</param>
/// <param name="Text">More about the event.</param>
internal sealed record DemoEvent(DemoEventKind Kind, long At, long Token = 0, long Count = 0, string Text = "")
{
    public static DemoEvent Parse(string line) =>
        JsonSerializer.Deserialize(line, DemoJson.Default.DemoEvent) ?? throw new JsonException("an event is null");

    /// <summary>Writes an event to standard output. Thread-safe.</summary>
    public static void Write(DemoEventKind kind, long token = 0, long count = 0)
    {
        string line = new DemoEvent(kind, MachineClock.Micros, token, count).Format();
        lock (Console.Out)
        {
            Console.Out.WriteLine(line);
            Console.Out.Flush();
        }
    }

    /// <summary>Reports when other nodes will learn at once if this process ends without notice.</summary>
    public static async Task WhenWitnessedAsync(PaxtorNode node)
    {
        using PeriodicTimer timer = new(TimeSpan.FromMilliseconds(20));
        while (!node.IsWitnessed)
            await timer.WaitForNextTickAsync().ConfigureAwait(false);
        Write(DemoEventKind.Witnessed);
    }

    public string Format() => JsonSerializer.Serialize(this, DemoJson.Default.DemoEvent);
}

/// <summary>The kinds of <see cref="DemoEvent"/>.</summary>
internal enum DemoEventKind
{
    /// <summary>A worker or a host has joined the cluster.</summary>
    Ready,

    /// <summary>Other nodes will learn at once if the process ends without notice.</summary>
    Witnessed,

    /// <summary>A worker owns the lock and has read the count.</summary>
    Acquired,

    /// <summary>A worker owns the lock and, on request, stays in the middle of its update.</summary>
    Stalled,

    /// <summary>A worker has written the count plus one.</summary>
    Wrote,

    /// <summary>A worker is about to release the lock.</summary>
    Releasing,

    /// <summary>A worker got the signal that its lock is lost.</summary>
    Lost,

    /// <summary>The singleton has begun on a host.</summary>
    SingletonBegan,

    /// <summary>The singleton runs on a host, and the clock says that it may.</summary>
    SingletonAlive,

    /// <summary>The named process has started on a host.</summary>
    ProcessStarted,

    /// <summary>The named process handles a call.</summary>
    Served,

    /// <summary>A host got the reply to its call.</summary>
    Answered,

    /// <summary>A host's call was interrupted. It is unknown whether it was handled.</summary>
    Unknown,

    /// <summary>A worker of the pool is about to be killed.</summary>
    Killed,
}

[JsonSourceGenerationOptions(UseStringEnumConverter = true)]
[JsonSerializable(typeof(DemoEvent))]
internal sealed partial class DemoJson : JsonSerializerContext;

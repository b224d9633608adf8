using Paxtor.Foundation.Loop;
using Paxtor.Sessions;

namespace Paxtor.Processes;

/// <summary>A handler of an actor that has run for long.</summary>
/// <param name="Class">The name of the actor's class.</param>
/// <param name="Method">What the node's session tells of it.</param>
internal sealed record SlowHandler(string Class, SlowMethod Method);

/// <summary>Reports the handlers of actors that do not return: in the log, a metric, and the node's session.</summary>
/// <remarks>
/// It looks at all actors now and then, so a message needs no timestamp. An age therefore counts from the first look,
/// and is up to one <see cref="Interval"/> too low.
/// </remarks>
internal sealed class SlowHandlerWatch(ProcessRuntime runtime, EventLoop loop, SessionManager sessions)
{
    public static readonly TimeSpan Interval = TimeSpan.FromSeconds(10);

    private static readonly TimeSpan Limit = TimeSpan.FromSeconds(30);

    /// <summary>The most warnings of one look, since one outage can hold up all actors.</summary>
    private const int MaxWarnings = 10;

    /// <summary>The handlers of the last look. Only one look runs at a time.</summary>
    private Dictionary<(object Runner, int Number), Sighting> seen = [];

    /// <summary>On the loop, which must not wait for a look at a million actors.</summary>
    public void OnTimer(LoopTimer timer)
    {
        if (runtime.Table.Count == 0 && seen.Count == 0)
            timer.ArmTick(Interval);
        else
            runtime.Scheduler.Queue(Look, timer);
    }

    private static string? NameOf(ProcessMessage message, ProcessKind kind) =>
        message switch
        {
            ICallMessage call => call.Method.ToString(),
            OneWayMessage sent => sent.Method.ToString(),
            ClassStart => "its constructor or OnStartAsync",
            ReminderMessage => nameof(IReminderHandler.OnReminderAsync),
            ExitMessage => nameof(IExitHandler.OnExitAsync),
            DownMessage => nameof(IDownHandler.OnDownAsync),
            ProcessTimer => "a timer",
            StreamProducer or ContinuationMessage => "a stream",
            MailboxSentinel when kind.HasEnd => "OnStopAsync or its disposal",
            _ => null,
        };

    private void Look(LoopTimer timer)
    {
        Dictionary<(object, int), Sighting> running = [];
        foreach (ProcessCell cell in runtime.Table.Snapshot(MayRunHandler))
        {
            if (cell.Running is (ProcessMessage message, int number))
                Note(running, (cell, number), cell, message);
            foreach (InterleavedCall call in cell.Interleaver?.Begun() ?? [])
                Note(running, (call, 0), cell, call.Message);
        }

        seen = running;
        Sighting[] slow = [.. running.Values.Where(s => AgeOf(s) >= Limit).OrderBy(static s => s.FirstAt)];
        Warn(slow);
        runtime.SlowHandlers = [.. slow.Select(static s => new SlowHandler(s.Cell.Kind.Name, s.Method))];
        SlowMethod[] named =
        [
            .. slow.Where(static s => s.Cell.ClusterName is not null)
                .DistinctBy(static s => s.Cell)
                .Select(static s => s.Method)
                .Take(SlowMethod.MaxInSession),
        ];
        loop.Post(methods => Publish(methods, timer), named);

        // A body is meant to run for as long as it likes.
        static bool MayRunHandler(ProcessCell cell) =>
            cell.Kind is { IsBody: false, Declaration.IsBuiltIn: false }
            && (cell.Running.Message is not null || cell.Kind.Interleaves);
    }

    private void Note(
        Dictionary<(object, int), Sighting> running,
        (object, int) handler,
        ProcessCell cell,
        ProcessMessage message
    )
    {
        if (seen.TryGetValue(handler, out Sighting? earlier))
            running[handler] = earlier;
        else if (NameOf(message, cell.Kind) is { } name)
            running[handler] = new Sighting(
                cell,
                new SlowMethod(cell.Number, name, loop.Time.GetUtcNow()),
                loop.Time.GetTimestamp()
            );
    }

    private TimeSpan AgeOf(Sighting sighting) => loop.Time.GetElapsedTime(sighting.FirstAt);

    private void Warn(Sighting[] slow)
    {
        Sighting[] unreported = Array.FindAll(slow, static s => !s.IsReported);
        foreach (Sighting sighting in unreported.Take(MaxWarnings))
            ProcessLogMessages.HandlerIsSlow(
                runtime.Log,
                CallErrors.Whom(sighting.Cell),
                sighting.Method.Name,
                (long)AgeOf(sighting).TotalSeconds,
                sighting.Cell.Waiting,
                slow.Length
            );
        foreach (Sighting sighting in unreported)
            sighting.IsReported = true;
    }

    /// <summary>On the loop.</summary>
    private void Publish(SlowMethod[] methods, LoopTimer timer)
    {
        if (runtime.IsAborted)
            return;
        if (!methods.SequenceEqual(sessions.Record.SlowMethods))
            sessions.Record = sessions.Record with { SlowMethods = methods };
        timer.ArmTick(Interval);
    }

    private sealed class Sighting(ProcessCell cell, SlowMethod method, long firstAt)
    {
        public ProcessCell Cell => cell;

        public SlowMethod Method => method;

        /// <summary>The timestamp of the first look that saw it.</summary>
        public long FirstAt => firstAt;

        public bool IsReported { get; set; }
    }
}

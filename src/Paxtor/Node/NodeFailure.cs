using System.Diagnostics;
using Microsoft.Extensions.Logging;
using Paxtor.Foundation;
using Paxtor.Foundation.Loop;

namespace Paxtor.Node;

/// <summary>
/// Ends a node that cannot go on. It logs the reason once, and then calls <see cref="PaxtorOptions.OnFatal"/> or ends
/// the program.
/// </summary>
/// <param name="node">The name of the node.</param>
/// <param name="onFatal">See <see cref="PaxtorOptions.OnFatal"/>.</param>
/// <param name="patience">How long the end may wait for the log, and again for the standard error.</param>
/// <param name="logger">The log.</param>
internal sealed partial class NodeFailure(string node, Action<Exception>? onFatal, TimeSpan patience, ILogger logger)
{
    private Exception? error;

    /// <summary>The failure that ended the node, or null. Thread-safe.</summary>
    public Exception? Error => Volatile.Read(ref error);

    /// <summary>Stops all parts of the node that still work. Called first.</summary>
    public Action? StopAll { get; set; }

    /// <summary>
    /// How long the end of a node may wait for its output: a tenth of the margin. Code that ignored its lost signal had
    /// two fifths of the margin already. It must have ended before the next owner begins, and their clocks may differ.
    /// </summary>
    public static TimeSpan PatienceOf(TimeSpan margin) => margin / 10;

    /// <summary>Ends the node. Only the first call has an effect. Thread-safe.</summary>
    public void Report(Exception cause)
    {
        if (Interlocked.CompareExchange(ref error, cause, null) is not null)
            return;
        if (onFatal is null)
            LastResort.KillAfter(patience * 2);
        StopAll?.Invoke();
        Log(cause);
        if (onFatal is null)
            Environment.FailFast($"The Paxtor node {node} cannot continue: {cause.Message}", cause);
        else if (SerialLoop.IsAnyCurrent)
            // Other nodes of this process may need the loop's thread. If the callback throws, the process aborts.
            new Thread(() => onFatal(cause)) { IsBackground = true, Name = "Paxtor failure" }.UnsafeStart();
        else
            onFatal(cause);
    }

    /// <summary>
    /// Logs the failure on another thread, because a logger may wait for an output that nobody reads. It overtakes
    /// earlier messages that are still queued.
    /// </summary>
    private void Log(Exception cause)
    {
        Thread thread = new(() => LogFatal(GuardedLoggerFactory.Bypass(logger, patience / 2), cause, node))
        {
            IsBackground = true,
            Name = "Paxtor failure log",
        };
        thread.Start();
        thread.Join(patience);
    }

    [LoggerMessage(
        EventId = 205,
        Level = LogLevel.Critical,
        Message = "The node {Node} cannot continue and is terminating."
    )]
    private static partial void LogFatal(ILogger logger, Exception cause, string node);
}

/// <summary>
/// Kills this program if its requested end does not happen. The end writes a message, and may wait for a standard error
/// that nobody reads. Meanwhile, code that ignored the loss of its lock would go on.
/// </summary>
/// <remarks>
/// All nodes of the program share one thread. It starts with the first node, because a program in trouble may not get
/// another thread.
/// </remarks>
internal static class LastResort
{
    private static readonly Process Self = Process.GetCurrentProcess();
    private static readonly SharedThread Thread = new("Paxtor last resort", Run, ThreadPriority.Highest);
    private static readonly ManualResetEvent Never = new(initialState: false);
    private static long delayMilliseconds;

    /// <summary>Starts the thread, unless it runs. It stays only if the node has its loop. Thread-safe.</summary>
    public static void Prepare() => Thread.Wake();

    /// <summary>
    /// Kills this program after a delay, if it still runs. Only the first call has an effect. Thread-safe.
    /// </summary>
    public static void KillAfter(TimeSpan delay)
    {
        Interlocked.CompareExchange(ref delayMilliseconds, Math.Max(1, (long)delay.TotalMilliseconds), 0);
        Thread.Wake();
    }

    private static int Run()
    {
        if (Volatile.Read(ref delayMilliseconds) is > 0 and var delay && !Never.WaitOne((int)delay))
            Self.Kill();
        return Timeout.Infinite;
    }
}

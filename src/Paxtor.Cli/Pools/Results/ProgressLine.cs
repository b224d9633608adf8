namespace Paxtor.Cli.Pools;

/// <summary>Shows a line with the progress at the bottom of the terminal. Thread-safe.</summary>
internal sealed class ProgressLine : IDisposable
{
    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(250);

    private readonly Lock gate;
    private readonly Func<string> describe;
    private readonly ITimer timer;
    private bool isShown;
    private bool isOver;

    private ProgressLine(Lock gate, Func<string> describe)
    {
        this.gate = gate;
        this.describe = describe;
        timer = TimeProvider.System.CreateTimer(_ => Show(), null, Interval, Interval);
    }

    /// <summary>Whether standard error is a terminal.</summary>
    public static bool CanBeShown =>
        !Console.IsErrorRedirected && Environment.GetEnvironmentVariable("TERM") is not (null or "" or "dumb");

    /// <summary>Begins to show a text that is made again and again.</summary>
    /// <param name="gate">Is held while something else is printed, too.</param>
    /// <param name="describe">Makes it.</param>
    /// <returns>Null if standard error is no terminal.</returns>
    public static ProgressLine? TryStart(Lock gate, Func<string> describe) =>
        CanBeShown ? new ProgressLine(gate, describe) : null;

    /// <summary>Clears the line, because something else is printed there. It comes again by itself.</summary>
    public void Clear()
    {
        lock (gate)
        {
            if (isShown)
                Console.Error.Write("\r\e[K");
            isShown = false;
        }
    }

    public void Dispose()
    {
        timer.Dispose();
        lock (gate)
        {
            Clear();
            isOver = true;
        }
    }

    private void Show()
    {
        lock (gate)
        {
            if (isOver)
                return;
            string text = describe();
            // Some terminals do not say how wide they are.
            int width = Console.WindowWidth is > 1 and var columns ? columns - 1 : 79;
            Console.Error.Write($"\r{(text.Length > width ? text[..width] : text)}\e[K");
            isShown = true;
        }
    }
}

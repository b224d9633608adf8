namespace Paxtor.Processes;

/// <summary>Counts what the processes of a node do.</summary>
internal sealed class ProcessMetrics
{
    private const int Stripes = 16;

    /// <summary>Each counter has its own cache line. The first line has none: it holds the array's length.</summary>
    private const int Padding = 8;

    private readonly long[] exited = new long[Enum.GetValues<ExitKind>().Length];
    private readonly long[] handled = new long[(Stripes + 1) * Padding];
    private long refused;

    /// <summary>The number of messages that full mailboxes refused.</summary>
    public long MailboxRefusals => Volatile.Read(ref refused);

    /// <summary>The number of messages that processes have handled.</summary>
    public long Handled
    {
        get
        {
            long sum = 0;
            for (int i = 1; i <= Stripes; i++)
                sum += Volatile.Read(ref handled[i * Padding]);
            return sum;
        }
    }

    /// <summary>The number of processes that have ended with a kind of exit reason.</summary>
    public long ExitedAs(ExitKind kind) => Volatile.Read(ref exited[(int)kind]);

    public void Refused() => Interlocked.Increment(ref refused);

    public void Exited(ExitKind kind) => Interlocked.Increment(ref exited[(int)kind]);

    /// <summary>
    /// Counts the messages of a turn. It is called once for each turn, and each thread uses another counter.
    /// </summary>
    public void Turn(int messages) =>
        Interlocked.Add(ref handled[((Environment.CurrentManagedThreadId & (Stripes - 1)) + 1) * Padding], messages);
}

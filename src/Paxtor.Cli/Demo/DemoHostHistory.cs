namespace Paxtor.Cli.Demo;

/// <summary>
/// The history of the <see cref="NameDemo"/>: the events of its hosts, in the order of the clock they share.
/// </summary>
internal sealed class DemoHostHistory
{
    private readonly List<(string Host, long At, Ticket Ticket)> answers = [];

    public HashSet<string> Ready { get; } = new(StringComparer.Ordinal);

    /// <summary>The hosts whose end others will learn at once.</summary>
    public HashSet<string> Witnessed { get; } = new(StringComparer.Ordinal);

    public List<ServiceRun> Singleton { get; } = [];

    public List<ServiceRun> Process { get; } = [];

    /// <summary>Calls that were interrupted because their process was killed.</summary>
    public int Unknown { get; private set; }

    public IReadOnlyCollection<Ticket> Tickets => [.. answers.Select(static a => a.Ticket)];

    /// <summary>Returns how many tickets with a token a host got.</summary>
    public int AnsweredTo(string host, long token) => answers.Count(a => a.Host == host && a.Ticket.Token == token);

    /// <summary>Returns the time of the first reply after a moment, or null.</summary>
    public long? FirstAnswerAfter(long at) => answers.Where(a => a.At > at).Min(static a => (long?)a.At);

    /// <summary>Records the next event.</summary>
    /// <returns>The run that begins with it, or null.</returns>
    public ServiceRun? Add(string host, DemoEvent e)
    {
        switch (e.Kind)
        {
            case DemoEventKind.Ready:
                Ready.Add(host);
                return null;
            case DemoEventKind.Witnessed:
                Witnessed.Add(host);
                return null;
            case DemoEventKind.SingletonBegan:
                return Begin(Singleton, host, e);
            case DemoEventKind.ProcessStarted:
                return Begin(Process, host, e);
            case DemoEventKind.SingletonAlive:
                Last(Singleton, e).LastAt = e.At;
                return null;
            case DemoEventKind.Served:
                ServiceRun run = Last(Process, e);
                run.LastAt = e.At;
                run.First = run.First == 0 ? e.Count : run.First;
                run.CountedInOrder &= run.Given == 0 || e.Count == run.Given + 1;
                run.Given = e.Count;
                return null;
            case DemoEventKind.Answered:
                answers.Add((host, e.At, new Ticket(e.Token, e.Count)));
                return null;
            case DemoEventKind.Unknown:
                Unknown++;
                return null;
            default:
                throw new InvalidOperationException($"{host} reported {e.Kind}, which is not an event of a host.");
        }
    }

    private static ServiceRun Begin(List<ServiceRun> runs, string host, DemoEvent e)
    {
        ServiceRun run = new(host, e.Token, e.At);
        runs.Add(run);
        return run;
    }

    private static ServiceRun Last(List<ServiceRun> runs, DemoEvent e) =>
        runs.FindLast(s => s.Token == e.Token)
        ?? throw new InvalidOperationException(
            $"{e.Kind} was reported with the token {e.Token}, with which no run began."
        );
}

/// <summary>One run of the named process, or of the singleton.</summary>
internal sealed class ServiceRun(string host, long token, long begunAt)
{
    public string Host { get; } = host;

    public long Token { get; } = token;

    /// <summary>The start, in microseconds of <see cref="MachineClock"/>.</summary>
    public long BegunAt { get; } = begunAt;

    /// <summary>The last time at which it reported that it runs.</summary>
    public long LastAt { get; set; } = begunAt;

    /// <summary>The number of its first ticket; 0 when it has given none.</summary>
    public long First { get; set; }

    /// <summary>The number of its last ticket; 0 when it has given none.</summary>
    public long Given { get; set; }

    /// <summary>Whether each ticket had the number after the one before.</summary>
    public bool CountedInOrder { get; set; } = true;
}

using Paxtor.Bench.Peers;

namespace Paxtor.Bench.Headline;

/// <summary>The settings, the peers and the rows of one run of the suite <c>headline</c>.</summary>
internal sealed class HeadlineRun(BenchOptions options)
{
    private readonly List<HeadlineRow> rows = [];
    private readonly List<string> missing = [];
    private readonly HashSet<Peer> found = [];

    public BenchOptions Options => options;

    /// <summary>How long one system is measured in one round.</summary>
    public TimeSpan Slice => options.Duration / options.Rounds;

    public IReadOnlyList<HeadlineRow> Rows => rows;

    /// <summary>For each peer that cannot be measured, the cause and the remedy.</summary>
    public IReadOnlyList<string> Missing => missing;

    /// <summary>The program with the .NET actor frameworks, if a row needs it.</summary>
    public ActorPeers? Actors { get; private set; }

    /// <summary>Finds or builds the peers of the chosen rows, so that a missing one is reported at once.</summary>
    public async Task FindPeersAsync()
    {
        Peer[] wanted = [.. Peer.All.Where(p => p.Parts.Any(options.IsChosen) && IsSelected(p))];
        string? unbuilt = null;
        if (wanted.Any(static p => p.IsActorFramework))
        {
            try
            {
                Actors = await ActorPeers.BuildAsync();
            }
            catch (PeerMissingException e)
            {
                unbuilt = e.Message;
            }
        }

        foreach (Peer peer in wanted)
        {
            if ((peer.IsActorFramework ? unbuilt : peer.Lack) is not { } lack)
                found.Add(peer);
            else if (!missing.Contains(lack))
                missing.Add(lack);
        }

        foreach (string line in missing)
            Console.Error.WriteLine(line);
    }

    public bool Has(Peer peer) => found.Contains(peer);

    public bool IsSelected(Peer peer) => options.Systems?.Contains(peer.Word) ?? true;

    /// <summary>Adds a row, and shows it, since the table comes minutes later.</summary>
    public void Add(string what, IEnumerable<double> ours, string peer, IEnumerable<double> theirs)
    {
        rows.Add(new HeadlineRow(what, [.. ours], peer, [.. theirs]));
        Console.Error.WriteLine(rows[^1].Line());
    }

    /// <summary>Adds a row from the rounds of Paxtor and, if it was measured, of one peer.</summary>
    public void Add<T>(string what, string peer, T[][] rounds, Func<T, double> value) =>
        Add(what, rounds[0].Select(value), peer, rounds.Skip(1).SelectMany(r => r.Select(value)));

    public static string Callers(int count) => count == 1 ? "1 caller" : $"{count} callers";
}

using Paxtor.Foundation.Loop;
using Paxtor.Foundation.Time;
using Paxtor.Processes;

namespace Paxtor.Names;

/// <summary>
/// Counts the named processes of each node, as far as this node knows. Each node reports its count with its replies,
/// and requests sent to it since then are added. A node on which starts of a class fail is left out for a while. It
/// hosts few names, so it would otherwise get every new one.
/// </summary>
/// <remarks>Publishing the counts in the store instead would cost a transaction for each activation.</remarks>
[OnLoop]
internal sealed class HostedNameCounts(NameService service)
{
    /// <summary>The time for which a node is left out after a failure. It doubles with each further failure.</summary>
    private static readonly Backoff Exclusion = Backoff.FromSeconds(1, 64);

    /// <summary>The number of failures in a row from which on a node counts as broken for a class.</summary>
    private const int BrokenFrom = 3;

    private readonly Dictionary<string, int> known = new(StringComparer.Ordinal);

    /// <summary>
    /// By node and class: the number of failed starts in a row, and the timestamp until which the node is left out.
    /// </summary>
    private readonly Dictionary<(string Node, string Class), (int Failures, long Until)> failing = [];

    public int Of(string node) => node == service.Node ? service.Host.Count : known.GetValueOrDefault(node);

    public void Asked(string node)
    {
        if (node != service.Node)
            known[node] = known.GetValueOrDefault(node) + 1;
    }

    /// <summary>Records the reply of a node to the start of a name of this class.</summary>
    public void Record(string node, string className, StartNameReply reply)
    {
        if (reply.Pid.Node == node)
            failing.Remove((node, className));
        if (node != service.Node)
            known[node] = reply.Names;
    }

    /// <summary>Records that a process of this class did not start on a node, or that the node did not reply.</summary>
    public void RecordFailure(string node, string className)
    {
        foreach (
            (string Node, string Class) other in failing.Keys.Where(k => service.Members.Find(k.Node) is null).ToArray()
        )
            failing.Remove(other);
        int failures = failing.GetValueOrDefault((node, className)).Failures;
        long pause = service.Loop.Time.ToTimestamp(Exclusion.Delay(failures));
        failing[(node, className)] = (failures + 1, service.Loop.Time.GetTimestamp() + pause);
    }

    /// <summary>Whether starts of a class failed lately on a node.</summary>
    public bool IsFailing(string node, string className) =>
        failing.GetValueOrDefault((node, className)).Until > service.Loop.Time.GetTimestamp();

    /// <summary>
    /// Returns the nodes that can have names of a class. Those that keep out names are among them only if there is no
    /// other, or if starts fail again and again on all others.
    /// </summary>
    /// <param name="className">The class.</param>
    /// <param name="without">The nodes to leave out.</param>
    /// <param name="isCapable">Whether a node has a suitable version of the class.</param>
    /// <param name="offersOwn">Whether this node is among them even if it tells the others to keep out.</param>
    public List<NameCandidate> Candidates(
        string className,
        ICollection<string> without,
        Predicate<Member> isCapable,
        bool offersOwn = false
    )
    {
        List<NameCandidate> offered = [];
        List<NameCandidate> all = [];
        bool hasOpenNode = false;
        foreach (Member member in service.Members.Hosts)
        {
            if (!member.Declares(className) || without.Contains(member.Name) || !isCapable(member))
                continue;
            NameCandidate candidate = new(member.Public, Of(member.Name));
            all.Add(candidate);
            if (!member.KeepsOutNames || (offersOwn && member.Name == service.Node))
                offered.Add(candidate);
            hasOpenNode = hasOpenNode || (!member.KeepsOutNames && !IsBroken(member.Name, className));
        }

        return hasOpenNode ? offered : all;
    }

    /// <summary>Whether so many starts of a class in a row have failed on a node that the node is the cause.</summary>
    private bool IsBroken(string node, string className) =>
        failing.GetValueOrDefault((node, className)).Failures >= BrokenFrom && IsFailing(node, className);

    /// <summary>
    /// Returns the emptier of two candidates that are chosen by chance. The emptiest of all would get every new name
    /// until it has as many as the others, and new names are the busiest. Nodes on which starts of the class failed
    /// lately are left out, unless all did.
    /// </summary>
    public NameCandidate Choose(IReadOnlyList<NameCandidate> candidates, string className)
    {
        if (failing.Count > 0)
        {
            NameCandidate[] sound = [.. candidates.Where(c => !IsFailing(c.Member.Name, className))];
            if (sound.Length > 0)
                candidates = sound;
        }

        if (candidates.Count == 1)
            return candidates[0];
        int first = service.Loop.Random.Next(candidates.Count);
        int second = (first + 1 + service.Loop.Random.Next(candidates.Count - 1)) % candidates.Count;
        return candidates[second].Names < candidates[first].Names ? candidates[second] : candidates[first];
    }
}

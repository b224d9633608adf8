using Paxtor.Foundation.Loop;
using Paxtor.Processes;

namespace Paxtor.Names;

/// <summary>Decides when to tell callers that no node has the version of a class that they need.</summary>
[OnLoop]
internal sealed class MissingVersions(NameService service)
{
    /// <summary>The time for which a node that has just joined may be missing from the member list.</summary>
    private static readonly TimeSpan Grace = TimeSpan.FromMilliseconds(500);

    /// <summary>
    /// The timestamp at which each need was first unmet, as of <see cref="seen"/>. If each lookup waited by itself, a
    /// queue of one-way messages would hold up the valid ones behind them until they time out.
    /// </summary>
    private readonly Dictionary<(string Class, ulong Method, int StateVersion), long> since = [];
    private IReadOnlyCollection<Member>? seen;

    /// <summary>Whether it is certain that no node has a method and reads a version of the state.</summary>
    public bool IsCertain(string className, ContractMethod? method, int stateVersion)
    {
        if (!service.Store.HasQuorum || MayJoin(className, method, stateVersion))
            return false;
        IReadOnlyCollection<Member> members = service.Members.All;
        if (!ReferenceEquals(seen, members))
            since.Clear();
        seen = members;
        var need = (className, method?.Id ?? 0, stateVersion);
        since.TryAdd(need, service.Loop.Time.GetTimestamp());
        return service.Loop.Time.GetElapsedTime(since[need]) >= Grace;
    }

    /// <summary>Whether this node is capable, and only waits for its session.</summary>
    private bool MayJoin(string className, ContractMethod? method, int stateVersion) =>
        service.Members.Find(service.Node) is null
        && service.Runtime.Declarations.Find(className) is { } declared
        && declared.Info.StateVersion >= stateVersion
        && (method is null || declared.Methods.ContainsKey(method.Id));
}

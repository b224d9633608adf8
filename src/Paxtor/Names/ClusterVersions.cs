using Paxtor.Processes;
using Paxtor.Sessions;

namespace Paxtor.Names;

/// <summary>
/// Says which nodes can run an actor while they have different versions of its class. On the loop, except for members
/// that say otherwise.
/// </summary>
/// <remarks>
/// A node that advertises no version of a class counts as capable, unless <see cref="MethodProbes"/> has found that it
/// is not. It runs an older release of Paxtor, or has more methods than it may advertise.
/// </remarks>
internal sealed class ClusterVersions
{
    private readonly NameService service;
    private readonly Dictionary<string, ClassVersion> own;

    /// <summary>By class: the members whose version is a part of another member's, as of <see cref="seen"/>.</summary>
    private readonly Dictionary<string, HashSet<string>> lesser = new(StringComparer.Ordinal);
    private IReadOnlyCollection<Member>? seen;

    public ClusterVersions(NameService service)
    {
        this.service = service;
        ProcessDeclarations declarations = service.Runtime.Declarations;
        ContractDefinition[] contracts = [.. declarations.All.SelectMany(static d => d.Contracts).Distinct()];
        own = declarations.All.ToDictionary(static d => d.Name, d => Describe(d, contracts), StringComparer.Ordinal);
        Probes = new MethodProbes(service);
    }

    public MethodProbes Probes { get; }

    /// <summary>Whether a version of a class has a method, or is not known. Thread-safe, and allocates nothing.</summary>
    /// <param name="version">The version.</param>
    /// <param name="method">The method.</param>
    /// <param name="hasContract">Set if the same holds for all methods of the contract.</param>
    public static bool Has<TContract>(ClassVersion? version, ContractMethod method, ref bool hasContract)
        where TContract : class
    {
        if (version is not null && !ReferenceEquals(version.KnownContract, typeof(TContract)))
        {
            IReadOnlyList<ContractMethod> all = ContractCatalog.Get<TContract>().Methods;
            for (int i = 0; i < all.Count; i++)
            {
                if (!version.Has(ClassVersion.NumberOf(all[i].Id)))
                    return version.Has(ClassVersion.NumberOf(method.Id));
            }

            version.KnownContract = typeof(TContract);
        }

        return hasContract = true;
    }

    /// <summary>Returns the versions for this node's session record, and logs the classes that do not fit.</summary>
    public ClassVersion[] Advertise()
    {
        if (!service.Runtime.Declarations.HostsNames)
            return [];
        (string Class, ClassVersion Version)[] all =
        [
            .. own.Select(static v => (v.Key, v.Value)).OrderBy(static v => (v.Value.Bytes, v.Value.Id)),
        ];
        int count = 0;
        for (int bytes = 0; count < all.Length; count++)
        {
            bytes += all[count].Version.Bytes;
            if (bytes > ClassVersion.MaxAdvertisedBytes)
                break;
        }

        if (count < all.Length)
            VersionLogMessages.NotAdvertised(
                service.Log,
                ClassVersion.MaxAdvertisedBytes,
                VersionErrors.List([.. all[count..].Select(static v => v.Class)])
            );
        return [.. all[..count].Select(static v => v.Version)];
    }

    /// <summary>Returns the version of a class on a member; null when it is not known. Thread-safe.</summary>
    public ClassVersion? Of(Member? member, string className) =>
        member?.Name == service.Node ? own.GetValueOrDefault(className) : member?.VersionOf(className);

    /// <summary>Returns a method's number if a node advertises its class and has it, else 0.</summary>
    public uint IfAdvertised(string node, string className, uint method) =>
        Of(service.Members.Find(node), className)?.Has(method) == true ? method : 0;

    /// <summary>Whether this node declares a class without a method. Thread-safe.</summary>
    public bool LacksHere(string className, uint method) =>
        method != 0 && own.TryGetValue(className, out ClassVersion? version) && !version.Has(method);

    /// <summary>Whether this node declares a class without a contract. Thread-safe.</summary>
    public bool LacksHere(string className, Type contract) =>
        service.Runtime.Declarations.Find(className) is { } declared && !contract.IsAssignableFrom(declared.Type);

    /// <summary>Whether a member is known to reject a call of this node. Null stands for no call.</summary>
    /// <remarks>A local call needs the caller's own interface, and not only a method of the same name.</remarks>
    public bool Lacks(Member member, string className, ContractMethod? method) =>
        method is not null
        && (
            member.Name == service.Node
                ? LacksHere(className, method.GetType().GenericTypeArguments[0])
                : Lacks(member, className, ClassVersion.NumberOf(method.Id))
        );

    /// <summary>Whether a member's class is known to lack a method. 0 stands for no method.</summary>
    public bool Lacks(Member member, string className, uint method) =>
        method != 0 && (Of(member, className) is { } version ? !version.Has(method) : Probes.Lacks(member, method));

    /// <summary>Returns the newest state that a member can read, as far as is known.</summary>
    public int StateVersionOf(Member? member, string className) =>
        Of(member, className) is { } version ? Math.Max(0, version.StateVersion) : int.MaxValue;

    /// <summary>Whether a member has all methods that a class has on this node, as far as is known.</summary>
    public bool HasOwnMethods(Member member, string className) =>
        Of(member, className)?.HasAllOf(own[className]) ?? !Probes.LacksAny(member, own[className]);

    /// <summary>Whether a node may get an actor of this node although nothing makes the actor leave.</summary>
    public bool IsAsGood(string node, HostedName name) =>
        service.Members.Find(node) is { } member
        && HasOwnMethods(member, name.Request.Class)
        // It could not come back from a node that knows nothing of versions.
        && (!name.Request.HasMovedForMethod || Of(member, name.Request.Class) is not null);

    /// <summary>Returns the best nodes for the next activation of an actor that has left this node.</summary>
    /// <param name="request">The request that started the actor.</param>
    /// <param name="stateVersion">The version of its state.</param>
    /// <param name="mail">The methods of the messages that it has left.</param>
    /// <param name="without">The nodes to leave out.</param>
    public List<NameCandidate> Successors(
        StartNameRequest request,
        int stateVersion,
        IEnumerable<uint> mail,
        ICollection<string> without
    )
    {
        string type = request.Class;
        uint required = LacksHere(type, request.Method) ? request.Method : 0;
        List<NameCandidate> candidates = service.HostedCounts.Candidates(type, without, m =>
            StateVersionOf(m, type) >= stateVersion
            && (required == 0 || Of(m, type)?.Has(required) == true)
        );
        foreach (uint method in mail.Append(request.Method))
            Prefer(candidates, m => !Lacks(m, type, method));

        // A node that has joined later runs the version that is being deployed. If an update that removes a method
        // avoided those, the last old node would get all actors of the cluster.
        long joined = service.Members.Find(service.Node)?.Revision ?? long.MaxValue;
        Prefer(candidates, m => m.Revision > joined || HasOwnMethods(m, type));
        return candidates;
    }

    /// <summary>
    /// Returns this node's place among those that start an actor without a call; see <see cref="RendezvousHash.Rank"/>.
    /// What the actor needs is not known then. So a node comes late if another one has all that it has, and more.
    /// </summary>
    public int? Rank(LockKey key, string className, IReadOnlyList<string> failedOn) =>
        own.ContainsKey(className)
            ? RendezvousHash.Rank(key, className, service.Node, service.Members.All, failedOn, Lesser(className))
            : null;

    private static ClassVersion Describe(ProcessDeclaration declaration, ContractDefinition[] contracts)
    {
        // Not only its own contracts: by variance it also serves those that other classes declare.
        IEnumerable<uint> methods = contracts
            .Where(c => c.Contract.IsAssignableFrom(declaration.Type))
            .SelectMany(static c => c.Methods)
            .Select(static m => ClassVersion.NumberOf(m.Id));
        if (typeof(IReminderHandler).IsAssignableFrom(declaration.Type))
            methods = methods.Append(ClassVersion.ReminderMethod);
        return new ClassVersion(
            ClassId.Of(declaration.Name),
            declaration.Info.StateVersion,
            [.. methods.Distinct().Order()]
        );
    }

    /// <summary>Keeps only the better candidates, if there are any.</summary>
    private void Prefer(List<NameCandidate> candidates, Func<Member, bool> isBetter)
    {
        if (candidates.Exists(IsBetter))
            candidates.RemoveAll(c => !IsBetter(c));

        bool IsBetter(NameCandidate candidate) => isBetter(service.Members.Find(candidate.Member.Name)!);
    }

    private HashSet<string> Lesser(string className)
    {
        IReadOnlyCollection<Member> members = service.Members.All;
        if (!ReferenceEquals(seen, members))
            lesser.Clear();
        seen = members;
        if (lesser.TryGetValue(className, out HashSet<string>? known))
            return known;
        IGrouping<ClassVersion, string>[] versions =
        [
            .. members
                .Select(m => (m.Name, Version: m.VersionOf(className)))
                .Where(static m => m.Version is not null)
                .GroupBy(static m => m.Version!, static m => m.Name),
        ];
        return lesser[className] =
        [
            .. versions
                .Where(v => versions.Any(o => o != v && o.Key.StateVersion >= v.Key.StateVersion && o.Key.HasAllOf(v.Key)))
                .SelectMany(static v => v),
        ];
    }
}

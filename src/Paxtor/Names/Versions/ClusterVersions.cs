using Paxtor.Foundation.Loop;
using Paxtor.Processes;
using Paxtor.Sessions;

namespace Paxtor.Names;

/// <summary>Says which nodes can run an actor while they have different versions of its class.</summary>
/// <remarks>
/// A node that advertises no version of a class, because it has more methods than fit, counts as capable.
/// </remarks>
[OnLoop]
internal sealed class ClusterVersions
{
    private readonly NameService service;
    private readonly Dictionary<string, ClassVersion> own;

    /// <summary>The members that <see cref="Rank"/> orders, as of <see cref="seen"/>.</summary>
    private readonly Dictionary<(string Class, uint Method), (Member[] All, HashSet<string> Lesser)> starters = [];
    private IReadOnlyCollection<Member>? seen;

    public ClusterVersions(NameService service)
    {
        this.service = service;
        ProcessDeclarations declarations = service.Runtime.Declarations;
        ContractDefinition[] contracts = [.. declarations.All.SelectMany(static d => d.Contracts).Distinct()];
        own = declarations.All.ToDictionary(static d => d.Name, d => Describe(d, contracts), StringComparer.Ordinal);
    }

    /// <summary>Whether a version of a class has a method, or is not known. For warm calls, on any thread.</summary>
    /// <param name="version">The version.</param>
    /// <param name="method">The method.</param>
    /// <param name="hasContract">Set if the same holds for all methods of the contract.</param>
    public static bool Has<TContract>(ClassVersion? version, ContractMethod method, ref bool hasContract)
        where TContract : class
    {
        if (version is null || version.WholeContract == typeof(TContract))
            return hasContract = true;
        if (version.PartialContract != typeof(TContract))
        {
            if (HasAll(version, ContractCatalog.Get<TContract>()))
                version.WholeContract = typeof(TContract);
            else
                version.PartialContract = typeof(TContract);
        }

        return version.Has(ClassVersion.NumberOf(method.Id));
    }

    /// <summary>Returns the versions for this node's session record, and logs the classes that do not fit.</summary>
    public ClassVersion[] Advertise()
    {
        if (!service.Runtime.Declarations.HostsNames)
            return [];
        ClassVersion[] advertised = ClassVersion.ThatFit(own.Values);
        if (advertised.Length < own.Count)
            VersionLogMessages.NotAdvertised(
                service.Log,
                ClassVersion.MaxAdvertisedBytes,
                VersionErrors.List([.. own.Keys.Where(c => !advertised.Contains(own[c])).Order(StringComparer.Ordinal)])
            );
        return advertised;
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
        method != 0 && Of(member, className)?.Has(method) == false;

    /// <summary>Whether a member can read a version of the state, as far as is known.</summary>
    public bool Reads(Member? member, string className, int stateVersion) =>
        stateVersion <= 0 || Of(member, className) is not { } version || version.StateVersion >= stateVersion;

    /// <summary>Whether a member has all methods that a class has on this node, as far as is known.</summary>
    public bool HasOwnMethods(Member member, string className) =>
        Of(member, className)?.HasAllOf(own[className]) ?? true;

    /// <summary>Whether a node may get an actor of this node although nothing makes the actor leave.</summary>
    public bool IsAsGood(string node, Activation name) =>
        service.Members.Find(node) is { } member
        && HasOwnMethods(member, name.Request.Class)
        // It could not come back from a node that advertises no version.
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
            Reads(m, type, stateVersion) && (required == 0 || Of(m, type)?.Has(required) == true)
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
    /// <param name="key">The name.</param>
    /// <param name="className">Its class.</param>
    /// <param name="method">A method without which a node gets no place, unless all lack it; or 0.</param>
    /// <param name="failedOn">The nodes on which its starts have failed.</param>
    public int? Rank(LockKey key, string className, uint method, IReadOnlyList<string> failedOn)
    {
        if (!own.ContainsKey(className))
            return null;
        IReadOnlyCollection<Member> members = service.Members.Hosts;
        if (!ReferenceEquals(seen, members))
            starters.Clear();
        seen = members;
        if (!starters.TryGetValue((className, method), out (Member[] All, HashSet<string> Lesser) found))
        {
            Member[] hosts = [.. members.Where(m => m.Declares(className))];
            if (hosts.Any(m => !Lacks(m, className, method)))
                hosts = [.. hosts.Where(m => !Lacks(m, className, method))];
            starters.Add((className, method), found = (hosts, Lesser(hosts, className)));
        }

        return RendezvousHash.Rank(key, className, service.Node, found.All, failedOn, found.Lesser);
    }

    private static bool HasAll(ClassVersion version, ContractDefinition contract)
    {
        for (int i = 0; i < contract.Methods.Count; i++)
        {
            if (!version.Has(ClassVersion.NumberOf(contract.Methods[i].Id)))
                return false;
        }

        return true;
    }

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

    /// <summary>Returns the members whose version of a class is a part of another member's.</summary>
    private static HashSet<string> Lesser(Member[] members, string className)
    {
        IGrouping<ClassVersion, string>[] versions =
        [
            .. members
                .Select(m => (m.Name, Version: m.VersionOf(className)))
                .Where(static m => m.Version is not null)
                .GroupBy(static m => m.Version!, static m => m.Name),
        ];
        return
        [
            .. versions
                .Where(v =>
                    versions.Any(o => o != v && o.Key.StateVersion >= v.Key.StateVersion && o.Key.HasAllOf(v.Key))
                )
                .SelectMany(static v => v),
        ];
    }
}

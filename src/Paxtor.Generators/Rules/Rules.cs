using System.Linq;
using Microsoft.CodeAnalysis;

namespace Paxtor.Generators;

/// <summary>
/// The diagnostics of the analyzers. docs/processes-analyzers.md describes each, and how to repair the code.
/// </summary>
internal static class Rules
{
    private const string Contracts = "Paxtor.Contracts";
    private const string Processes = "Paxtor.Processes";
    private const string Locks = "Paxtor.Locks";
    private const string State = "Paxtor.State";

    public static readonly DiagnosticDescriptor ByReference = Error(
        "PAX001",
        "Contract parameter is passed by reference",
        "The parameter '{0}' of {1} is passed by reference, which cannot cross nodes: pass a value",
        Contracts
    );

    public static readonly DiagnosticDescriptor Result = Error(
        "PAX002",
        "Contract method has an unsupported return type",
        "{0} returns {1}: return Task, ValueTask, one of these with a result, IAsyncEnumerable<T>, or void for a "
            + "one-way method",
        Contracts
    );

    public static readonly DiagnosticDescriptor Member = Error(
        "PAX003",
        "Contract has an unsupported member",
        "{0} is {1}, but a contract can only have public or internal instance methods: declare such a method instead",
        Contracts
    );

    public static readonly DiagnosticDescriptor GenericMethod = Error(
        "PAX004",
        "Contract method is generic",
        "{0} is generic: make the contract generic, or write one method for each type",
        Contracts
    );

    public static readonly DiagnosticDescriptor Inaccessible = Error(
        "PAX005",
        "Contract is inaccessible to generated code",
        "{0} is {1}: make it and its containing types public or internal",
        Contracts
    );

    public static readonly DiagnosticDescriptor OneWayResult = Error(
        "PAX006",
        "One-way method returns a result",
        "{0} is marked with [OneWay] and has a result, which is never sent: remove the attribute or the result",
        Contracts
    );

    public static readonly DiagnosticDescriptor Tokens = Error(
        "PAX007",
        "Contract method takes multiple cancellation tokens",
        "{0} takes multiple cancellation tokens: keep only one",
        Contracts
    );

    public static readonly DiagnosticDescriptor Payload = Warning(
        "PAX008",
        "Type cannot be sent between nodes",
        "{0} → {1}",
        Contracts
    );

    public static readonly DiagnosticDescriptor Overloads = Info(
        "PAX009",
        "Overloads have no explicit wire names",
        "{0} is an overload: give each overload a wire name with [ContractMethod], otherwise its wire name changes "
            + "with the parameters of the overloads",
        Contracts
    );

    public static readonly DiagnosticDescriptor SameMethodName = Error(
        "PAX010",
        "Two contract methods have the same wire name",
        "{0} and {1} have the same wire name '{2}': rename one of them with [ContractMethod]",
        Contracts
    );

    public static readonly DiagnosticDescriptor SameContractName = new(
        "PAX011",
        "Two contracts have the same wire name",
        "{0} and {1} have the same wire name '{2}': rename one of them with [ProcessContract]",
        Contracts,
        DiagnosticSeverity.Error,
        isEnabledByDefault: true,
        helpLinkUri: Link("PAX011"),
        customTags: WellKnownDiagnosticTags.CompilationEnd
    );

    public static readonly DiagnosticDescriptor NoContract = Error(
        "PAX012",
        "Type is not a contract",
        "{0} is not a contract: {1}",
        Contracts
    );

    public static readonly DiagnosticDescriptor NoProxy = Error(
        "PAX013",
        "Contract has no generated proxy",
        "{0} has no generated proxy, and a trimmed or Native AOT program cannot make one at run time: declare it in a "
            + "C# project that references the package Paxtor, or set PublishAot and PublishTrimmed to false",
        Contracts
    );

    public static readonly DiagnosticDescriptor Blocking = Warning(
        "PAX020",
        "Actor blocks its thread",
        "{0} blocks a thread while {1} handles a message: await instead",
        Processes
    );

    public static readonly DiagnosticDescriptor LeavesProcess = Warning(
        "PAX021",
        "Async iterator resumes outside its actor",
        "ConfigureAwait(false) in {0} lets it run concurrently with the actor's other messages: remove it",
        Processes
    );

    public static readonly DiagnosticDescriptor Constructors = Warning(
        "PAX022",
        "Actor class has multiple public constructors",
        "{0} has {1} public constructors: keep only one, or mark one with [ActivatorUtilitiesConstructor]",
        Processes
    );

    public static readonly DiagnosticDescriptor StartArgument = Warning(
        "PAX023",
        "Start argument cannot be sent between nodes",
        "The start argument '{0}' of {1} → {2}",
        Processes
    );

    public static readonly DiagnosticDescriptor BodyAndContract = Error(
        "PAX024",
        "IProcessBody class implements a contract",
        "{0} is an IProcessBody, which receives no messages, but implements the contract {1}: remove one of them",
        Processes
    );

    public static readonly DiagnosticDescriptor OwnProxy = Warning(
        "PAX025",
        "Actor calls itself through a proxy",
        "{0} gets a proxy to itself: an awaited call through it fails with a CallCycleException; "
            + "call the method directly, or use SelfAs for a reference to pass to others",
        Processes
    );

    public static readonly DiagnosticDescriptor PassesThis = Warning(
        "PAX026",
        "Actor passes itself instead of a reference",
        "'this' cannot be sent to another node, and calls to it bypass the mailbox: "
            + "pass SelfAs<{0}>() of the actor's ProcessContext",
        Processes
    );

    public static readonly DiagnosticDescriptor ComparesProxies = Warning(
        "PAX027",
        "Actor references are compared by identity",
        "The operator compares the proxy objects, which can differ for the same actor: use Equals",
        Processes
    );

    public static readonly DiagnosticDescriptor InjectedDbContext = Info(
        "PAX029",
        "DbContext lives as long as its actor",
        "{0} lives as long as the actor {1}, and keeps returning the old values of the rows that it tracks: "
            + "inject IDbContextFactory<{0}>, and create a context in each method",
        Processes
    );

    public static readonly DiagnosticDescriptor NeverReleased = Warning(
        "PAX030",
        "Lock is never released",
        "The handle returned by {0} is never disposed, so the lock is never released: "
            + "use 'await using LockHandle held = …'",
        Locks
    );

    public static readonly DiagnosticDescriptor UnusedToken = Info(
        "PAX031",
        "Write under a lock does not use the fencing token",
        "{0} does not receive the lock's fencing token, so a former owner can overwrite newer data: "
            + "use {1}, see docs/guides/fences.md",
        Locks
    );

    public static readonly DiagnosticDescriptor NotAwaited = Warning(
        "PAX032",
        "Task is used in place of its handle",
        "{0} is not awaited, so the code runs without its lock or resource, and leaks it: use 'await using (await …)'",
        Locks
    );

    public static readonly DiagnosticDescriptor ChangeableState = Warning(
        "PAX040",
        "Durable state is mutable",
        "The state of {0} can be modified without being saved, because {1}: use records and immutable collections",
        State
    );

    public static readonly DiagnosticDescriptor ForgottenSave = Warning(
        "PAX041",
        "State save is not awaited",
        "{0} is not awaited: await or return it, because the change is not durable until the call completes",
        State
    );

    public static readonly DiagnosticDescriptor NamelessState = Warning(
        "PAX042",
        "Actor class with durable state has no stable name",
        "{0} has {1}, which would be orphaned if the class were renamed: give it a stable name with [Process(\"…\")]",
        State
    );

    public static readonly DiagnosticDescriptor LostData = new(
        "PAX043",
        "State or message holds data that the serializer does not restore",
        "{0}, so {1}: {2}",
        State,
        DiagnosticSeverity.Warning,
        isEnabledByDefault: true,
        helpLinkUri: Link("PAX043"),
        customTags: WellKnownDiagnosticTags.CompilationEnd
    );

    public static readonly DiagnosticDescriptor StateType = new(
        "PAX044",
        "Durable state type cannot be stored",
        "The state of {0} → {1}",
        State,
        DiagnosticSeverity.Warning,
        isEnabledByDefault: true,
        helpLinkUri: Link("PAX044"),
        customTags: WellKnownDiagnosticTags.CompilationEnd
    );

    public static readonly DiagnosticDescriptor InterleavedSave = Info(
        "PAX045",
        "Save fails under concurrent calls",
        "{1} is fully interleaved, so {0} throws whenever another call is saving: use UpdateAsync(old => next)",
        State
    );

    public static readonly DiagnosticDescriptor ReadOnlySave = Info(
        "PAX046",
        "Read-only method saves state",
        "{0} throws, because {1} is a stream or an [AlwaysInterleave] method: save in another method",
        State
    );

    private static string Link(string id) => "docs/processes-analyzers.md#" + id.ToLowerInvariant();

    private static DiagnosticDescriptor Error(string id, string title, string message, string category) =>
        Make(id, title, message, category, DiagnosticSeverity.Error);

    private static DiagnosticDescriptor Warning(string id, string title, string message, string category) =>
        Make(id, title, message, category, DiagnosticSeverity.Warning);

    private static DiagnosticDescriptor Info(string id, string title, string message, string category) =>
        Make(id, title, message, category, DiagnosticSeverity.Info);

    private static DiagnosticDescriptor Make(
        string id,
        string title,
        string message,
        string category,
        DiagnosticSeverity severity
    ) => new(id, title, message, category, severity, isEnabledByDefault: true, helpLinkUri: Link(id));
}

/// <summary>A violation of a rule.</summary>
/// <param name="Rule">The rule.</param>
/// <param name="Where">The symbol that violates it.</param>
/// <param name="Arguments">The arguments of the message.</param>
internal sealed record Violation(DiagnosticDescriptor Rule, ISymbol Where, params string[] Arguments)
{
    /// <summary>
    /// Creates the diagnostic. It is at the symbol, or at the other one if the symbol is not in the source.
    /// </summary>
    public Diagnostic ToDiagnostic(ISymbol otherwise) =>
        Diagnostic.Create(
            Rule,
            Where.Locations.Concat(otherwise.Locations).FirstOrDefault(static l => l.IsInSource),
            Arguments
        );
}

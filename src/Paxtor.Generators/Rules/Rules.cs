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
        "A parameter of a contract is passed by reference",
        "The parameter '{0}' of {1} is passed by reference, which cannot cross nodes: pass a value",
        Contracts
    );

    public static readonly DiagnosticDescriptor Result = Error(
        "PAX002",
        "A method of a contract returns what cannot be awaited",
        "{0} returns {1}: return Task, ValueTask, one of these with a result, IAsyncEnumerable<T>, or void for a method that is only sent",
        Contracts
    );

    public static readonly DiagnosticDescriptor Member = Error(
        "PAX003",
        "A contract has a member that is no method",
        "{0} is {1}, and a contract has only methods: write a method instead",
        Contracts
    );

    public static readonly DiagnosticDescriptor GenericMethod = Error(
        "PAX004",
        "A method of a contract is generic",
        "{0} is generic: make the contract generic, or write one method for each type",
        Contracts
    );

    public static readonly DiagnosticDescriptor Inaccessible = Error(
        "PAX005",
        "A contract cannot be seen by generated code",
        "{0} is {1}: make it and the types around it public or internal",
        Contracts
    );

    public static readonly DiagnosticDescriptor OneWayResult = Error(
        "PAX006",
        "A one-way method has a result",
        "{0} is marked with [OneWay] and has a result, which is never sent: remove the attribute or the result",
        Contracts
    );

    public static readonly DiagnosticDescriptor Tokens = Error(
        "PAX007",
        "A method of a contract takes several cancellation tokens",
        "{0} takes several cancellation tokens: leave one",
        Contracts
    );

    public static readonly DiagnosticDescriptor Payload = Warning(
        "PAX008",
        "A type cannot be sent",
        "{0} → {1}",
        Contracts
    );

    public static readonly DiagnosticDescriptor Overloads = Info(
        "PAX009",
        "Overloads have no names of their own",
        "{0} is an overload: give each of them a name between nodes by [ContractMethod], otherwise its name changes with the parameters of the overloads",
        Contracts
    );

    public static readonly DiagnosticDescriptor SameMethodName = Error(
        "PAX010",
        "Two methods of a contract have one name between nodes",
        "{0} and {1} have one name between nodes, '{2}': give one of them another by [ContractMethod]",
        Contracts
    );

    public static readonly DiagnosticDescriptor SameContractName = new(
        "PAX011",
        "Two contracts have one name between nodes",
        "{0} and {1} have one name between nodes, '{2}': give one of them another by [ProcessContract]",
        Contracts,
        DiagnosticSeverity.Error,
        isEnabledByDefault: true,
        helpLinkUri: Link("PAX011"),
        customTags: WellKnownDiagnosticTags.CompilationEnd
    );

    public static readonly DiagnosticDescriptor NoContract = Error(
        "PAX012",
        "A type is used as a contract and is none",
        "{0} is not a contract: {1}",
        Contracts
    );

    public static readonly DiagnosticDescriptor Blocking = Warning(
        "PAX020",
        "A process blocks its thread",
        "{0} blocks a thread while {1} handles a message: await instead",
        Processes
    );

    public static readonly DiagnosticDescriptor LeavesProcess = Warning(
        "PAX021",
        "An iterator of a process goes on outside of the process",
        "ConfigureAwait(false) in the stream {0}: it would run beside other messages of the process; remove it",
        Processes
    );

    public static readonly DiagnosticDescriptor Constructors = Warning(
        "PAX022",
        "A process class has several public constructors",
        "{0} has {1} public constructors: leave one, or mark one with [ActivatorUtilitiesConstructor]",
        Processes
    );

    public static readonly DiagnosticDescriptor StartArgument = Warning(
        "PAX023",
        "A start argument cannot be sent",
        "The start argument '{0}' of {1} → {2}",
        Processes
    );

    public static readonly DiagnosticDescriptor BodyAndContract = Error(
        "PAX024",
        "A process body implements a contract",
        "{0} is an IProcessBody, which reads no messages, and implements the contract {1}: remove one of them",
        Processes
    );

    public static readonly DiagnosticDescriptor OwnProxy = Warning(
        "PAX025",
        "A process calls itself",
        "{0} gets a proxy of itself: a call through it waits behind the message that makes it, until its time-out; call the method",
        Processes
    );

    public static readonly DiagnosticDescriptor NeverReleased = Warning(
        "PAX030",
        "A lock is never released",
        "Nothing disposes of the handle that {0} returns, so the lock is never released: 'await using LockHandle held = …'",
        Locks
    );

    public static readonly DiagnosticDescriptor UnusedToken = Info(
        "PAX031",
        "A lock guards a write, and its token is not used",
        "{0} does not get the fencing token of the lock, so a former owner can overwrite later data: use {1}, see docs/fences.md",
        Locks
    );

    public static readonly DiagnosticDescriptor ChangeableState = Warning(
        "PAX040",
        "A durable state can be changed in place",
        "The state of {0} can be changed without a save, because {1}: use records and immutable collections",
        State
    );

    public static readonly DiagnosticDescriptor ForgottenSave = Warning(
        "PAX041",
        "A save is not awaited",
        "Nothing awaits {0}: await it, or return it, because it is not saved before it has completed",
        State
    );

    public static readonly DiagnosticDescriptor NamelessState = Warning(
        "PAX042",
        "A process with a durable state has no name",
        "{0} has {1}, which must be found again when the class is renamed: give it a name, [Process(\"…\")]",
        State
    );

    public static readonly DiagnosticDescriptor LostData = new(
        "PAX043",
        "A state or message holds data that the serializer does not restore",
        "{0}, so {1}: {2}",
        State,
        DiagnosticSeverity.Warning,
        isEnabledByDefault: true,
        helpLinkUri: Link("PAX043"),
        customTags: WellKnownDiagnosticTags.CompilationEnd
    );

    public static readonly DiagnosticDescriptor StateType = new(
        "PAX044",
        "The type of a durable state cannot be stored",
        "The state of {0} → {1}",
        State,
        DiagnosticSeverity.Warning,
        isEnabledByDefault: true,
        helpLinkUri: Link("PAX044"),
        customTags: WellKnownDiagnosticTags.CompilationEnd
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

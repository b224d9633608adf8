using System;
using System.Collections.Concurrent;
using System.Collections.Generic;
using System.Collections.Immutable;
using System.Linq;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.Operations;

namespace Paxtor.Generators;

/// <summary>
/// Collects what code does with the members of states and messages, and finds the hidden ones that get data. In doubt
/// a member counts as harmless: the runtime still checks it, while a wrong warning breaks a build.
/// </summary>
internal sealed class MemberUses(PayloadGraph graph)
{
    private readonly ConcurrentBag<Use> uses = [];
    private readonly ConcurrentBag<(ISymbol Caller, ISymbol Callee)> calls = [];
    private readonly ConcurrentBag<ISymbol> calledOnDemand = [];
    private readonly HashSet<ISymbol> payloadTypes = new(
        graph.Types.SelectMany(PayloadRules.WithBases).Select(static t => t.OriginalDefinition),
        SymbolEqualityComparer.Default
    );
    private ILookup<ISymbol, Use>? usesByMember;
    private ILookup<ISymbol, ISymbol>? callees;
    private HashSet<ISymbol>? restoring;

    private enum Effect
    {
        Reads,

        /// <summary>Gives a new object an empty value.</summary>
        StartsBlank,

        /// <summary>Gives a new object a value that does not depend on other members.</summary>
        StartsFilled,

        /// <summary>Initializes it from the parameters of the primary constructor.</summary>
        Derives,
        Fills,
        FillsWithConstant,
        Removes,

        /// <summary>Computes it on demand or resets it, so it may be a cache, or empty whenever it is stored.</summary>
        Transient,
    }

    private ILookup<ISymbol, Use> UsesByMember =>
        usesByMember ??= uses.ToLookup<Use, ISymbol>(static u => u.Member, SymbolEqualityComparer.Default);

    // The code that runs while a value is read.
    private HashSet<ISymbol> Restoring => restoring ??= Reachable(Code(RunsOnRead));

    /// <summary>Records the code of a method or initializer. Thread-safe.</summary>
    public void Add(ISymbol owner, ImmutableArray<IOperation> blocks)
    {
        // Without hidden members, only the code that may restore a state matters. This skips most of a project.
        if (graph.Hidden.Count == 0 && !owner.IsStatic && !payloadTypes.Contains(owner.ContainingType))
            return;
        owner = (owner as IMethodSymbol)?.PartialDefinitionPart ?? owner;
        if (owner is IMethodSymbol { OverriddenMethod: { } overridden } own)
            AddCall(overridden.OriginalDefinition, own);
        // Code that has looked at its own object and branched may be filling a cache.
        bool hasLooked = false;
        bool hasBranched = false;
        HashSet<ISymbol> met = new(SymbolEqualityComparer.Default);
        foreach (IOperation operation in blocks.SelectMany(static b => b.DescendantsAndSelf()))
        {
            bool isOnDemand = hasLooked && hasBranched;
            hasBranched |= IsBranch(operation);
            switch (operation)
            {
                case IFieldInitializerOperation initializer:
                    AddInitializer(initializer.InitializedFields, initializer.Value);
                    break;
                case IPropertyInitializerOperation initializer:
                    AddInitializer(initializer.InitializedProperties, initializer.Value);
                    break;
                case IInvocationOperation { TargetMethod: var method } call:
                    AddCall(owner, method);
                    bool isHelper = method.Parameters.IsEmpty || method.DeclaredAccessibility != Accessibility.Public;
                    if (isOnDemand && isHelper && IsThis(call.Instance))
                        calledOnDemand.Add(method.OriginalDefinition);
                    hasLooked |= IsThis(call.Instance) && !method.ReturnsVoid;
                    break;
                case IObjectCreationOperation creation:
                    AddCall(owner, creation.Constructor);
                    break;
                case IMethodReferenceOperation reference:
                    AddCall(owner, reference.Method);
                    break;
                case IMemberReferenceOperation reference when Values.Member(reference) is { } member:
                    AddCall(owner, (member as IPropertySymbol)?.GetMethod);
                    AddCall(owner, (member as IPropertySymbol)?.SetMethod);
                    if (IsWatched(member))
                    {
                        bool wasTested = !met.Add(member) && hasBranched;
                        bool isGuarded =
                            reference.Instance is IInstanceReferenceOperation
                                ? isOnDemand && IsThis(reference.Instance)
                                : wasTested;
                        uses.Add(new(member, owner, EffectOf(reference, owner, isGuarded)));
                    }

                    hasLooked |= IsThis(reference.Instance);
                    break;
                default:
                    break;
            }
        }
    }

    /// <summary>Returns the hidden members that get data. Call it after all code was added.</summary>
    public IEnumerable<Diagnostic> FindLost()
    {
        if (graph.Hidden.Count == 0)
            return [];
        HashSet<ISymbol> caching = Reachable(Code(static (_, m) => IsQuery(m)).Concat(calledOnDemand));
        return graph.Hidden.Where(h => !IsRestored(h.Key) && GetsData(h.Key, caching)).Select(static h => h.Value);
    }

    /// <summary>
    /// Whether a member has just what the serializer puts into it: no initializer, constructor, setter or callback
    /// adds anything. Call it after all code was added.
    /// </summary>
    public bool IsPlain(ISymbol member) =>
        !IsRestored(member) && UsesByMember[member].All(static u => u.Effect != Effect.StartsFilled);

    private bool IsRestored(ISymbol member) =>
        UsesByMember[member]
            .Any(u =>
                u.Effect == Effect.Derives
                || (u.Effect is not (Effect.StartsBlank or Effect.StartsFilled) && Restoring.Contains(u.Owner))
            );

    private bool GetsData(ISymbol member, HashSet<ISymbol> caching)
    {
        Use[] all = [.. UsesByMember[member]];
        // A constant may be the value that it starts with.
        bool startsFilled = all.Any(static u => u.Effect == Effect.StartsFilled);
        Use[] fills =
        [
            .. all.Where(u => u.Effect == Effect.Fills || (u.Effect == Effect.FillsWithConstant && !startsFilled)),
        ];
        return all.All(static u => u.Effect != Effect.Transient)
            && !fills.Any(u => caching.Contains(u.Owner))
            // A method that adds and removes, such as depth++ and depth--, may leave nothing behind.
            && fills.Any(fill =>
                !all.Any(u => u.Effect == Effect.Removes && SymbolEqualityComparer.Default.Equals(u.Owner, fill.Owner))
            );
    }

    private bool IsWatched(ISymbol member) => graph.Hidden.ContainsKey(member) || graph.StateMembers.Contains(member);

    private void AddCall(ISymbol caller, IMethodSymbol? callee)
    {
        if (callee is not null && graph.IsOurs(callee))
            calls.Add((caller, callee.OriginalDefinition));
    }

    private void AddInitializer(IEnumerable<ISymbol> members, IOperation value)
    {
        foreach (ISymbol member in members.Where(m => IsWatched(m) && !StateValues.IsPositional(m)))
        {
            Effect effect =
                value.DescendantsAndSelf().Any(static o => o is IParameterReferenceOperation) ? Effect.Derives
                : Values.IsBlank(value) ? Effect.StartsBlank
                : Effect.StartsFilled;
            uses.Add(new(member, member, effect));
        }
    }

    private static Effect EffectOf(IMemberReferenceOperation reference, ISymbol owner, bool isOnDemand)
    {
        IOperation target = reference;
        if (
            target.Parent is IArrayElementReferenceOperation or IPropertyReferenceOperation { Property.IsIndexer: true }
            && target.Parent.ChildOperations.First() == target
        )
            target = target.Parent;
        Effect effect = target.Parent switch
        {
            ISimpleAssignmentOperation a when a.Target == reference => EffectOf(a, owner, isOnDemand),
            ISimpleAssignmentOperation a when a.Target == target => Values.IsBlank(a.Value)
                ? Effect.Removes
                : Effect.Fills,
            ICoalesceAssignmentOperation a when a.Target == target => Effect.Transient,
            ICompoundAssignmentOperation a when a.Target == target => a.OperatorKind == BinaryOperatorKind.Subtract
                ? Effect.Removes
                : Effect.Fills,
            IIncrementOrDecrementOperation step => step.Kind == OperationKind.Decrement ? Effect.Removes : Effect.Fills,
            IInvocationOperation call when target == reference => EffectOf(call.TargetMethod),
            IArgumentOperation { Parameter.RefKind: RefKind.Ref or RefKind.Out } => Effect.Transient,
            ITupleOperation { Parent: IDeconstructionAssignmentOperation a } when a.Target == target.Parent =>
                Effect.Transient,
            _ => Effect.Reads,
        };
        return isOnDemand && effect == Effect.Fills ? Effect.Reads : effect;
    }

    private static Effect EffectOf(ISimpleAssignmentOperation assignment, ISymbol owner, bool isOnDemand)
    {
        ISymbol member = Values.Member(assignment.Target)!;
        IOperation value = Values.Plain(assignment.Value);
        if (Values.IsBlank(value))
        {
            bool isNew =
                owner is IMethodSymbol { MethodKind: MethodKind.Constructor }
                || assignment.Parent?.Parent is IObjectCreationOperation;
            return isNew ? Effect.StartsBlank : Effect.Transient;
        }

        // total = total ?? Compute()
        bool keepsItself = IsBranch(value) && value.ChildOperations.Any(o => Values.IsCopy(o, member));
        return isOnDemand || keepsItself ? Effect.Transient
            : Values.IsCopy(value, member) ? Effect.Reads
            : value.ConstantValue.HasValue ? Effect.FillsWithConstant
            : Effect.Fills;
    }

    // The methods of immutable collections have the same names, and change nothing.
    private static Effect EffectOf(IMethodSymbol method) =>
        !PayloadRules.IsLibrary(method.ContainingType)
        || method.ContainingNamespace.Name == "Immutable"
        || !(PayloadRules.IsCollection(method.ContainingType) || method.ContainingType.Name == "StringBuilder")
            ? Effect.Reads
            : method.Name switch
            {
                "Add" or "AddRange" or "AddFirst" or "AddLast" or "AddOrUpdate" or "TryAdd" => Effect.Fills,
                "Append" or "AppendLine" or "Enqueue" or "Insert" or "Push" or "UnionWith" => Effect.Fills,
                "Dequeue" or "Pop" or "Remove" or "RemoveAt" or "RemoveLast" => Effect.Removes,
                "TryDequeue" or "TryPop" or "TryRemove" => Effect.Removes,
                "Clear" => Effect.Transient,
                _ => Effect.Reads,
            };

    private static bool IsThis(IOperation? instance) =>
        instance is IInstanceReferenceOperation { ReferenceKind: InstanceReferenceKind.ContainingTypeInstance };

    // A check that throws validates; it does not decide whether to compute.
    private static bool IsBranch(IOperation operation) =>
        operation switch
        {
            IConditionalOperation { WhenTrue: var then } => (
                (then as IBlockOperation)?.Operations.LastOrDefault() ?? then
            )
                is not IThrowOperation,
            ICoalesceOperation coalesce => Values.Plain(coalesce.WhenNull) is not IThrowOperation,
            _ => operation
                is ISwitchOperation
                    or ISwitchExpressionOperation
                    or IWhileLoopOperation
                    or IForLoopOperation,
        };

    private static bool IsQuery(ISymbol member) =>
        member
            is IMethodSymbol { MethodKind: MethodKind.PropertyGet }
                or { Name: "GetHashCode" or "ToString" or "Equals" };

    private static bool RunsOnRead(INamedTypeSymbol type, ISymbol member) =>
        member switch
        {
            IMethodSymbol { MethodKind: MethodKind.Constructor } => !SymbolEqualityComparer.Default.Equals(
                member.ContainingType,
                type
            ) || SymbolEqualityComparer.Default.Equals(member, PayloadRules.Constructor(type)),
            IMethodSymbol { MethodKind: MethodKind.PropertySet } => true,
            IMethodSymbol { MethodKind: MethodKind.Ordinary or MethodKind.ExplicitInterfaceImplementation } method =>
                method.Name.IndexOf("OnDeserializ", StringComparison.Ordinal) >= 0
                    || (
                        PayloadRules.IsCollection(type)
                        && (method.IsOverride || method.Name.EndsWith("Add", StringComparison.Ordinal))
                    ),
            // The initializers.
            _ => member is IFieldSymbol or IPropertySymbol,
        };

    private IEnumerable<ISymbol> Code(Func<INamedTypeSymbol, ISymbol, bool> filter) =>
        graph.Types.SelectMany(type =>
            PayloadRules
                .WithBases(type)
                .Where(graph.IsOurs)
                .SelectMany(static t => t.OriginalDefinition.GetMembers())
                .Where(m => !m.IsStatic && filter(type, m))
        );

    private HashSet<ISymbol> Reachable(IEnumerable<ISymbol> roots)
    {
        callees ??= calls.ToLookup<(ISymbol Caller, ISymbol Callee), ISymbol, ISymbol>(
            static c => c.Caller,
            static c => c.Callee,
            SymbolEqualityComparer.Default
        );
        HashSet<ISymbol> reached = new(roots, SymbolEqualityComparer.Default);
        for (Stack<ISymbol> open = new(reached); open.Count > 0; )
        {
            foreach (ISymbol callee in callees[open.Pop()].Where(reached.Add))
                open.Push(callee);
        }

        return reached;
    }

    private sealed record Use(ISymbol Member, ISymbol Owner, Effect Effect);
}

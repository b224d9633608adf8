using System;
using System.Collections.Concurrent;
using System.Collections.Generic;
using System.Linq;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp.Syntax;
using Microsoft.CodeAnalysis.Operations;

namespace Paxtor.Generators;

/// <summary>
/// Finds values that are created where they are put into a state, and that would come back as something else. Messages
/// are left out, because their types often serve values that are never sent.
/// </summary>
internal sealed class StateValues(PayloadGraph graph)
{
    private const string Failure = "saving the state fails";

    private readonly ConcurrentBag<(ISymbol? Member, Diagnostic Diagnostic)> found = [];

    /// <summary>Whether the compiler made a property from a parameter of a record.</summary>
    public static bool IsPositional(ISymbol member) =>
        member.DeclaringSyntaxReferences.FirstOrDefault()?.GetSyntax() is ParameterSyntax;

    /// <summary>Checks an assignment or argument. Thread-safe.</summary>
    public void Add(IOperation operation)
    {
        switch (operation)
        {
            case ISimpleAssignmentOperation assignment:
                Check(Values.Member(assignment.Target), assignment.Target.Type, assignment.Value);
                break;
            case IArgumentOperation { Parameter: { ContainingSymbol.Name: "SaveAsync" } parameter } argument:
                if (StateRules.IsState(parameter.ContainingType))
                    CheckDerived(null, parameter.Type, Values.Plain(argument.Value));
                break;
            case IArgumentOperation { Parent: IObjectCreationOperation, Parameter: { } parameter } argument:
                if (parameter.ContainingType.IsRecord && IsPrimary(parameter.ContainingSymbol))
                {
                    ISymbol? member = parameter.ContainingType.GetMembers(parameter.Name).FirstOrDefault(IsPositional);
                    Check(member?.OriginalDefinition, parameter.Type, argument.Value);
                }

                break;
            default:
                break;
        }
    }

    /// <summary>Returns the values that no code of the state restores. Call it after all code was added.</summary>
    public IEnumerable<Diagnostic> FindLost(MemberUses uses) =>
        found.Where(f => f.Member is null || uses.IsPlain(f.Member)).Select(static f => f.Diagnostic);

    private static bool IsPrimary(ISymbol constructor) =>
        constructor.DeclaringSyntaxReferences.FirstOrDefault()?.GetSyntax() is RecordDeclarationSyntax;

    private void Check(ISymbol? member, ITypeSymbol? declared, IOperation value)
    {
        if (member is null || declared is null || !graph.StateMembers.Contains(member))
            return;
        value = Values.Plain(value);
        CheckDerived(member, declared, value);
        if (Values.IsKeyed(declared) && Comparer(value) is { } comparer)
        {
            Report(
                member,
                comparer,
                $"The serializer does not restore the comparer of {JsonMembers.Name(member)}",
                "declare the property with an initializer that has this comparer, or apply it in the constructor"
            );
        }
    }

    private void CheckDerived(ISymbol? member, ITypeSymbol declared, IOperation value)
    {
        if (
            value is IObjectCreationOperation { Type: { } actual }
            && graph.StateTypes.Contains(declared.OriginalDefinition)
            && PayloadRules.WithBases(actual.BaseType).Contains(declared, SymbolEqualityComparer.Default)
        )
        {
            Report(
                member,
                value,
                $"This {PayloadRules.Short(actual)} would be read back as {declared.Name}",
                $"mark {declared.Name} with [JsonDerivedType(typeof({PayloadRules.Short(actual)}), \"…\")]"
            );
        }
    }

    private void Report(ISymbol? member, IOperation where, string problem, string remedy) =>
        found.Add((member, Diagnostic.Create(Rules.LostData, where.Syntax.GetLocation(), problem, Failure, remedy)));

    // Only those that ignore case: another one may be equivalent to the default of the collection.
    private static IOperation? Comparer(IOperation value)
    {
        while (value is IInvocationOperation { TargetMethod.Name: "Add" or "SetItem", Instance: { } instance })
            value = instance;
        if (value.Type is not INamedTypeSymbol type || !Values.IsKeyed(type) || !PayloadRules.IsLibrary(type))
            return null;
        IEnumerable<IArgumentOperation> arguments = value switch
        {
            IObjectCreationOperation creation => creation.Arguments,
            IInvocationOperation call when PayloadRules.IsLibrary(call.TargetMethod.ContainingType) => call.Arguments,
            _ => [],
        };
        return arguments
            .Where(static a => a.Parameter?.Name is "comparer" or "keyComparer" or "equalityComparer")
            .Select(static a => Values.Plain(a.Value))
            .FirstOrDefault(static v =>
                v is IPropertyReferenceOperation { Property: { ContainingType.Name: "StringComparer" } property }
                && property.Name.EndsWith("IgnoreCase", StringComparison.Ordinal)
            );
    }
}

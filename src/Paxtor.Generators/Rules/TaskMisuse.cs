using System.Collections.Generic;
using System.Linq;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.Operations;

namespace Paxtor.Generators;

/// <summary>Finds code that takes a task for the handle that it yields. That compiles: tasks are disposable.</summary>
internal sealed class TaskMisuse(IMethodSymbol method)
{
    private readonly HashSet<ISymbol> locals = new(SymbolEqualityComparer.Default);
    private readonly HashSet<IOperation> mistakes = [];

    /// <summary>Returns PAX032 or null. Its additional locations are the uses and variables to fix.</summary>
    public static Diagnostic? Find(IInvocationOperation call)
    {
        if (call.Type is not INamedTypeSymbol { Name: "Task", TypeArguments.Length: 1 } task)
            return null;
        ITypeSymbol result = task.TypeArguments[0];
        TaskMisuse found = new(call.TargetMethod);
        bool yieldsHandle =
            (IsOwn(call.TargetMethod) || (IsOwn(result) && call.TargetMethod.ContainingType.Name != "Task"))
            && (result.Name == "LockResult" || result.AllInterfaces.Any(static i => i.Name is "IAsyncDisposable"));
        if (!yieldsHandle || !found.IsNeverAwaited(call) || found.mistakes.Count == 0)
            return null;
        IEnumerable<Location> places = found
            .mistakes.Select(static m => m.Syntax.GetLocation())
            .Concat(found.locals.SelectMany(static l => l.Locations));
        return Diagnostic.Create(Rules.NotAwaited, call.Syntax.GetLocation(), places, call.TargetMethod.Name);
    }

    private static bool IsOwn(ISymbol symbol) => symbol.ContainingNamespace?.ToString() == "Paxtor";

    /// <summary>Follows the task, and notes the mistakes. False if any use may wait for it or pass it on.</summary>
    private bool IsNeverAwaited(IOperation task) =>
        task.Parent switch
        {
            IUsingOperation
            or IInvocationOperation { TargetMethod.Name: "Dispose" }
            or IConditionalAccessOperation { WhenNotNull: IInvocationOperation { TargetMethod.Name: "Dispose" } } =>
                Note(task.Parent),
            IConversionOperation or IConditionalOperation or IInvocationOperation { TargetMethod.Name: "WaitAsync" } =>
                IsNeverAwaited(task.Parent),
            IConditionalAccessOperation access => access.WhenNotNull == task && IsNeverAwaited(access),
            IVariableInitializerOperation { Parent: IVariableDeclaratorOperation local } => Follow(local.Symbol, task)
                && Note(LockAnalyzer.UsingOf(local)),
            ISimpleAssignmentOperation { Target: ILocalReferenceOperation { Local.IsRef: false } to } assignment =>
                Follow(to.Local, task) && IsNeverAwaited(assignment),
            IIsPatternOperation { Pattern: IRecursivePatternOperation { PropertySubpatterns: { Length: 0 } } any } =>
                Follow(any.DeclaredSymbol, task) && NoteTest(task),
            _ => task.Parent is IExpressionStatementOperation || (LockAnalyzer.IsCompared(task) && NoteTest(task)),
        };

    private bool Follow(ISymbol? local, IOperation near) =>
        local is null || !locals.Add(local) || LockAnalyzer.UsesOf(local, near).All(IsNeverAwaited);

    // Other methods may well return no task.
    private bool NoteTest(IOperation task) =>
        Note(IsOwn(method) && method.Name is "TryAcquireAsync" or "TryAcquireAllAsync" ? task.Parent : null);

    private bool Note(IOperation? mistake)
    {
        if (mistake is not null)
            mistakes.Add(mistake);
        return true;
    }
}

using System;
using System.Collections.Generic;
using System.Collections.Immutable;
using System.Linq;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.Diagnostics;
using Microsoft.CodeAnalysis.Operations;

namespace Paxtor.Generators;

/// <summary>Reports writes under a lock that do not get its fencing token.</summary>
[DiagnosticAnalyzer(LanguageNames.CSharp)]
public sealed class FenceAnalyzer : DiagnosticAnalyzer
{
    private const string Handle = "Paxtor.LockHandle";

    /// <summary>The members of a handle that pass on neither the token nor the handle.</summary>
    private static readonly HashSet<string> OtherMembers = new(StringComparer.Ordinal)
    {
        "Key",
        "Keys",
        "Mode",
        "Pid",
        "Lost",
        "IsHeld",
        "ThrowIfLost",
        "UpgradeAsync",
        "TryUpgradeAsync",
        "DisposeAsync",
        "ConfigureAwait",
    };

    /// <inheritdoc/>
    public override ImmutableArray<DiagnosticDescriptor> SupportedDiagnostics { get; } = [Rules.UnusedToken];

    /// <inheritdoc/>
    public override void Initialize(AnalysisContext context)
    {
        context.ConfigureGeneratedCodeAnalysis(GeneratedCodeAnalysisFlags.None);
        context.EnableConcurrentExecution();
        context.RegisterOperationAction(Invocation, OperationKind.Invocation);
    }

    private static void Invocation(OperationAnalysisContext context)
    {
        IInvocationOperation call = (IInvocationOperation)context.Operation;
        if (LockRequests.ReceiverOf(call) is null || EndsNode(call))
            return;
        IOperation? write = null;
        foreach (IOperation operation in Guarded(call))
        {
            if (IsHandle(operation) && !IsOnlyAsked(operation))
                return;
            if (write is null && Guard(operation) is not null)
                write = operation;
        }

        if (write is not null)
            context.ReportDiagnostic(
                Diagnostic.Create(Rules.UnusedToken, write.Syntax.GetLocation(), Name(write), Guard(write))
            );
    }

    /// <summary>
    /// Whether the node ends itself when code goes on after the loss. This is the protection of resources that cannot
    /// check a token.
    /// </summary>
    private static bool EndsNode(IInvocationOperation request) =>
        request
            .Descendants()
            .Any(static o =>
                o is IFieldReferenceOperation { Field: { Name: "FailFast" } field }
                && KnownTypes.Is(field.ContainingType, "Paxtor.OnLost")
            );

    /// <summary>
    /// Returns what runs while the lock is held, in the order of the text. Empty if the handle is not kept in a local
    /// variable or a using statement.
    /// </summary>
    private static IEnumerable<IOperation> Guarded(IInvocationOperation request)
    {
        IOperation value = request;
        while (
            value.Parent is IAwaitOperation or IConversionOperation or ICoalesceOperation
            || LockRequests.IsPassedOn(value)
        )
            value = value.Parent!;
        if (
            !KnownTypes.Is(value.Type, Handle) || value.Parent is not (IVariableInitializerOperation or IUsingOperation)
        )
            return [];
        for (IOperation? at = value.Parent; at is not null; at = at.Parent)
        {
            if (at is IUsingOperation statement)
                return statement.Body.Descendants();
            if (at is IBlockOperation block)
                return block
                    .Descendants()
                    .SkipWhile(o => o.Syntax.SpanStart < request.Syntax.Span.End)
                    .TakeWhile(static o => !IsRelease(o));
        }

        return [];
    }

    private static bool IsRelease(IOperation operation) =>
        operation is IInvocationOperation { TargetMethod.Name: "DisposeAsync" } call
        && KnownTypes.Is(call.TargetMethod.ContainingType, Handle);

    private static bool IsHandle(IOperation operation) =>
        operation
            is ILocalReferenceOperation
                or IParameterReferenceOperation
                or IFieldReferenceOperation
                or IPropertyReferenceOperation
                or IConditionalAccessInstanceOperation
        && KnownTypes.Is(operation.Type, Handle);

    /// <summary>Whether the code only compares a handle, or uses a member that does not pass on the token.</summary>
    private static bool IsOnlyAsked(IOperation handle)
    {
        while (handle.Parent is IConversionOperation or IArgumentOperation)
            handle = handle.Parent;
        return handle.Parent switch
        {
            IPropertyReferenceOperation member => OtherMembers.Contains(member.Property.Name),
            IInvocationOperation member => OtherMembers.Contains(member.TargetMethod.Name),
            IConditionalAccessOperation or IUsingOperation => true,
            _ => LockAnalyzer.IsCompared(handle),
        };
    }

    /// <summary>Returns the guard for a write to the outside. Null if the operation is none.</summary>
    private static string? Guard(IOperation operation) =>
        operation switch
        {
            IInvocationOperation call => Guard(call.TargetMethod),
            // SendAsync alone does not tell whether a request writes.
            IObjectCreationOperation request
                when KnownTypes.Is(request.Type, "System.Net.Http.HttpRequestMessage") && IsWrite(request) =>
                "client.SendAsync(request, held)",
            _ => null,
        };

    private static bool IsWrite(IObjectCreationOperation request) =>
        request.Arguments.FirstOrDefault()?.Value
            is IPropertyReferenceOperation { Property.Name: "Post" or "Put" or "Patch" or "Delete" };

    private static string? Guard(IMethodSymbol method) =>
        method.Name switch
        {
            "SaveChanges" or "SaveChangesAsync" when Derives(method, "Microsoft.EntityFrameworkCore.DbContext") =>
                $"{method.Name}(held)",
            "ExecuteNonQuery"
            or "ExecuteNonQueryAsync"
                when Derives(method, "System.Data.Common.DbCommand")
                    || Derives(method, "System.Data.Common.DbBatch")
                    || Derives(method, "System.Data.IDbCommand") => "ExecuteNonQueryAsync(held)",
            "ExecuteUpdate"
            or "ExecuteUpdateAsync"
            or "ExecuteDelete"
            or "ExecuteDeleteAsync"
                when TypeNames
                    .Of(method.ContainingType)
                    .StartsWith("Microsoft.EntityFrameworkCore.", StringComparison.Ordinal) =>
                "transaction.GuardAsync(held)",
            "PostAsync"
            or "PutAsync"
            or "PatchAsync"
            or "DeleteAsync" when Derives(method, "System.Net.Http.HttpClient") => $"client.{method.Name}(…, held)",
            "PostAsJsonAsync"
            or "PutAsJsonAsync"
            or "PatchAsJsonAsync" when Derives(method, "System.Net.Http.Json.HttpClientJsonExtensions") =>
                $"client.{method.Name.Replace("AsJson", "")}(uri, JsonContent.Create(…), held)",
            _ when IsFileWrite(method) => method.Name.StartsWith("WriteAllText", StringComparison.Ordinal)
                ? "FencedFile.WriteAllTextAsync(…, held)"
                : "FencedFile.WriteAsync(…, held)",
            _ => null,
        };

    private static bool IsFileWrite(IMethodSymbol method) =>
        (
            method.Name.StartsWith("Write", StringComparison.Ordinal)
            || method.Name.StartsWith("Append", StringComparison.Ordinal)
        ) && KnownTypes.Is(method.ContainingType, "System.IO.File");

    private static bool Derives(IMethodSymbol method, string type) => KnownTypes.Derives(method.ContainingType, type);

    /// <summary>Returns the name of a write for the message, such as <c>File.WriteAllText</c>.</summary>
    private static string Name(IOperation write) =>
        write is IInvocationOperation { TargetMethod: var method }
            ? $"{method.ContainingType.Name}.{method.Name}"
            : "The request";
}

using System.Diagnostics.CodeAnalysis;
using System.Globalization;
using System.Reflection;
using Paxtor.Foundation.Text;
using Paxtor.State;

namespace Paxtor.Processes;

/// <summary>Reads the attributes that set how the methods of a contract are called.</summary>
[UnconditionalSuppressMessage("Trimming", "IL2026", Justification = Kept)]
[UnconditionalSuppressMessage("Trimming", "IL2070", Justification = Kept)]
internal static class CallAttributes
{
    private const string Kept = "The generated definition of a contract keeps its methods.";

    /// <summary>Copies the attributes into a new definition.</summary>
    /// <exception cref="ContractException">An attribute cannot be used.</exception>
    public static ContractDefinition Apply(ContractDefinition definition)
    {
        Type contract = definition.Contract;
        definition.Options = TimeoutOf(contract);
        if (
            !ContractInfo
                .All(contract)
                .Exists(static m => Find(m) is not null || TimeoutOf(m.DeclaringType!) is not null)
        )
            return definition;
        foreach (ContractMethodInfo info in ContractInfo.MethodsOf(contract))
        {
            ContractMethod method = definition.Methods.First(m => m.Name == info.Name);
            Type declaring = info.Info.DeclaringType!;
            method.Options = TimeoutOf(info.Info) ?? (declaring == contract ? null : TimeoutOf(declaring));
            method.IsReentrant = info.Info.IsDefined(typeof(ReentrantAttribute), inherit: false);
            method.Interleaves = info.Info.IsDefined(typeof(AlwaysInterleaveAttribute), inherit: false);
            definition.HasMethodTimeouts |= method.Options is not null;
            if (method.Interleaves && info.Kind != MethodKind.Call)
                throw new ContractException(
                    $"{NameOf(info.Info)} is marked [AlwaysInterleave], but is a one-way method or a stream. Only "
                        + "calls can interleave: return a task without [OneWay], or remove the attribute."
                );
        }

        return definition;
    }

    /// <summary>Refuses the attributes on the methods of a class, where they would have no effect.</summary>
    /// <exception cref="ContractException">There is one.</exception>
    public static void CheckClass(Type type)
    {
        foreach (
            MethodInfo method in type.GetMethods(BindingFlags.Instance | BindingFlags.Public | BindingFlags.NonPublic)
        )
        {
            if (Find(method) is { } attribute)
                throw new ContractException(
                    $"{NameOf(method)} is marked [{attribute}], which has no effect on a method of a class. Move the "
                        + "attribute to the method of the contract (the interface)."
                );
        }
    }

    /// <summary>Finds the method of the interface.</summary>
    /// <exception cref="ContractException">The program was trimmed without it.</exception>
    public static MethodInfo InfoOf(Type contract, ContractMethod method) =>
        method.Info ??= ContractInfo.MethodsOf(contract).FirstOrDefault(m => m.Name == method.Name)?.Info
            ?? throw new ContractException(
                $"The metadata of {method} was trimmed. Rebuild the contract's project with this version of Paxtor."
            );

    private static string? Find(MethodInfo method) =>
        method.IsDefined(typeof(CallTimeoutAttribute), inherit: false) ? "CallTimeout"
        : method.IsDefined(typeof(ReentrantAttribute), inherit: false) ? "Reentrant"
        : method.IsDefined(typeof(AlwaysInterleaveAttribute), inherit: false) ? "AlwaysInterleave"
        : null;

    private static CallOptions? TimeoutOf(MemberInfo member)
    {
        if (member.GetCustomAttribute<CallTimeoutAttribute>(inherit: false) is not { } attribute)
            return null;
        string text = attribute.Timeout?.Trim() ?? "";
        if (text.Equals("infinite", StringComparison.OrdinalIgnoreCase))
            return new CallOptions { Timeout = Timeout.InfiniteTimeSpan, Source = TimeoutSource.Attribute };
        // .NET would read "30" as days, and "00:30" as minutes.
        TimeSpan? timeout =
            text.AsSpan().Count(':') == 2 && TimeSpan.TryParse(text, CultureInfo.InvariantCulture, out TimeSpan time)
                ? time
                : DurationText.Read(text);
        return timeout > TimeSpan.Zero
            ? new CallOptions { Timeout = timeout.Value, Source = TimeoutSource.Attribute }
            : throw new ContractException(
                $"{NameOf(member)} has [CallTimeout(\"{text}\")]: expected a time above zero with a unit, such as 30s, "
                    + "500ms or 1m30s, or as 00:00:30, or \"infinite\"."
                    + TypedText.Hint(text)
            );
    }

    private static string NameOf(MemberInfo member) =>
        member is Type ? member.Name : $"{member.DeclaringType!.Name}.{member.Name}";
}

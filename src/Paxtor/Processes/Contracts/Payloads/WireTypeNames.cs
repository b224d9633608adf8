namespace Paxtor.Processes;

/// <summary>
/// Makes the name that a type has on the wire: its full name, without the assembly. The source generator makes the same
/// one. Type arguments are in angle brackets, and nested types follow a dot:
/// <c>Shop.Store&lt;System.Int32&gt;.IOrders</c>.
/// </summary>
internal static class WireTypeNames
{
    public static string Of(Type type) =>
        type.IsArray ? $"{Of(type.GetElementType()!)}[{new string(',', type.GetArrayRank() - 1)}]"
        : type.IsGenericParameter || type.IsByRef || type.IsPointer ? type.Name
        : OfNamed(type, type.GetGenericArguments());

    // The arguments of a nested type begin with those of the types around it, which reflection shows only as open.
    private static string OfNamed(Type type, Type[] arguments)
    {
        int inherited = type.DeclaringType?.GetGenericArguments().Length ?? 0;
        Type[] own = [.. arguments.Take(type.GetGenericArguments().Length).Skip(inherited)];
        string? prefix = type.DeclaringType is { } outer ? OfNamed(outer, arguments) : type.Namespace;
        return (string.IsNullOrEmpty(prefix) ? "" : prefix + ".")
            + type.Name.Split('`')[0]
            + (own.Length == 0 ? "" : $"<{string.Join(',', own.Select(Of))}>");
    }
}

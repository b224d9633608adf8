using System.Diagnostics.CodeAnalysis;
using System.Reflection;
using System.Reflection.Emit;

namespace Paxtor.Serialization;

/// <summary>
/// Recognizes a field that only caches what the other members say, as in <c>total ??= Lines.Sum()</c>. A copy lacks it
/// and has lost nothing. In doubt a field is data: then a save is refused, and <c>[JsonIgnore]</c> settles it.
/// </summary>
internal static class LazyCache
{
    [RequiresUnreferencedCode("Reads the code of all methods.")]
    public static bool Is(FieldInfo field)
    {
        if (field.IsInitOnly)
            return false;
        bool isFilled = false;
        foreach (MethodInfo method in field.DeclaringType!.GetMethods(DataField.Declared))
        {
            List<Instruction> code = MethodCode.Of(method);
            int store = code.FindIndex(i => i.Stores(field));
            if (store < 0 || code[store - 1].Code == OpCodes.Ldnull)
                continue;
            if (!IsQuery(method, field) || !Fills(code[..store], field))
                return false;
            isFilled = true;
        }

        return isFilled;
    }

    /// <summary>Whether a method looks like a query, unlike <c>void Close()</c> or <c>bool TryClose()</c>.</summary>
    private static bool IsQuery(MethodInfo method, FieldInfo field)
    {
        if (field.FieldType.IsValueType && Nullable.GetUnderlyingType(field.FieldType) is null)
            return method.Name == nameof(GetHashCode);
        return method.IsPrivate
            || method.ReturnType != typeof(void)
                && method.ReturnType != field.DeclaringType
                && (method.ReturnType != typeof(bool) || method.IsSpecialName || method.GetParameters().Length > 0);
    }

    /// <summary>Whether the code before a store tests the field, and computes it from other members.</summary>
    private static bool Fills(List<Instruction> code, FieldInfo field)
    {
        int load = code.FindIndex(i => i.Loads(field));
        int test = load < 0 ? -1 : code.FindIndex(load, static i => i.Code.FlowControl == FlowControl.Cond_Branch);
        if (test < 0 || code[test..].Exists(static i => i.LoadsParameter))
            return false;
        // The value follows the last condition, unless a loop has built it in a local. A lambda has a condition too.
        bool isLocal = code.FindLast(static i => !i.Is("stloc") && !i.Is("dup")).Is("ldloc");
        int begin = test;
        for (int at = test; at < code.Count && !isLocal; at++)
        {
            if (code[at].Code.FlowControl == FlowControl.Cond_Branch && code[at - 2].Code != OpCodes.Ldsfld)
                begin = at;
        }

        return code[begin..]
            .Exists(i => !i.Uses(field) && i.Member?.DeclaringType?.IsAssignableFrom(field.DeclaringType) == true);
    }
}

using System.Buffers.Binary;
using System.Diagnostics.CodeAnalysis;
using System.Reflection;
using System.Reflection.Emit;
using Paxtor.Trimming;

namespace Paxtor.Serialization;

/// <summary>Reads the IL of a method, the only place that says which field a hand-written property uses.</summary>
internal static class MethodCode
{
    private static readonly Dictionary<short, OpCode> Codes = typeof(OpCodes)
        .GetFields(BindingFlags.Public | BindingFlags.Static)
        .Select(static f => (OpCode)f.GetValue(null)!)
        .ToDictionary(static c => c.Value);

    /// <summary>Returns the instructions; none for a method without a body, or if code cannot be read.</summary>
    public static List<Instruction> Of(MethodBase? method)
    {
        List<Instruction> all = [];
        if (!ProgramCode.IsDynamic)
            return all;
        byte[] il = method?.GetMethodBody()?.GetILAsByteArray() ?? [];
        for (int at = 0; at < il.Length; )
        {
            OpCode code = Codes[il[at] == 0xFE ? BinaryPrimitives.ReadInt16BigEndian(il.AsSpan(at)) : il[at]];
            at += code.Size;
            bool hasMember = code.OperandType is OperandType.InlineField or OperandType.InlineMethod;
            all.Add(new Instruction(code, hasMember ? Resolve(method!, Int32(il, at)) : null));
            at += code.OperandType switch
            {
                OperandType.InlineNone => 0,
                OperandType.ShortInlineBrTarget or OperandType.ShortInlineI or OperandType.ShortInlineVar => 1,
                OperandType.InlineVar => 2,
                OperandType.InlineI8 or OperandType.InlineR => 8,
                OperandType.InlineSwitch => 4 + (4 * Int32(il, at)),
                _ => 4,
            };
        }

        return all;
    }

    private static int Int32(byte[] il, int at) => BinaryPrimitives.ReadInt32LittleEndian(il.AsSpan(at));

    [RequiresUnreferencedCode("Trimming changes the tokens.")]
    private static MemberInfo? Resolve(MethodBase method, int token)
    {
        try
        {
            return method.Module.ResolveMember(
                token,
                method.DeclaringType!.GetGenericArguments(),
                method.IsGenericMethod ? method.GetGenericArguments() : null
            );
        }
        catch (Exception e) when (e is IOException or TypeLoadException or MissingMemberException or ArgumentException)
        {
            // A member of an assembly that is not deployed. It is no field of the type, which is all that callers ask.
            return null;
        }
    }
}

/// <summary>An IL instruction.</summary>
/// <param name="Code">The operation.</param>
/// <param name="Member">The field or method that it uses; null for none.</param>
internal readonly record struct Instruction(OpCode Code, MemberInfo? Member)
{
    /// <summary>Whether it loads a parameter of an instance method.</summary>
    public bool LoadsParameter => Is("ldarg") && Code != OpCodes.Ldarg_0;

    /// <summary>Whether it sets a field, or calls a setter or the constructor of the base class.</summary>
    public bool EndsStatement =>
        Code == OpCodes.Stfld
        || Is("call")
            && (Member is ConstructorInfo || Member?.Name.StartsWith("set_", StringComparison.Ordinal) == true);

    public bool Uses(FieldInfo field) => Member?.HasSameMetadataDefinitionAs(field) == true;

    public bool Loads(FieldInfo field) => Code != OpCodes.Stfld && Uses(field);

    public bool Stores(FieldInfo field) => Code == OpCodes.Stfld && Uses(field);

    public bool Is(string prefix) => Code.Name!.StartsWith(prefix, StringComparison.Ordinal);
}

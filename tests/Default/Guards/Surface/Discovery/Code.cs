using System.Reflection;
using System.Reflection.Emit;
using System.Text.RegularExpressions;
using Paxtor.Cli.Printing;

namespace Paxtor.Surface.Tests.Discovery;

/// <summary>
/// Reads the compiled product, for names that nothing lists at run time. Comments, help texts and unused constants do
/// not count: a literal must be loaded by a method, and must match as a whole.
/// </summary>
internal static class Code
{
    public const BindingFlags Declared =
        BindingFlags.DeclaredOnly
        | BindingFlags.Public
        | BindingFlags.NonPublic
        | BindingFlags.Static
        | BindingFlags.Instance;

    private static readonly Dictionary<short, OperandType> Operands = typeof(OpCodes)
        .GetFields()
        .Select(f => (OpCode)f.GetValue(null)!)
        .ToDictionary(o => o.Value, o => o.OperandType);

    /// <summary>The outermost types of the command, and of all of Paxtor's assemblies that it uses.</summary>
    public static readonly Type[] Types =
    [
        .. AssembliesOf(typeof(ExitCodes).Assembly).Distinct().SelectMany(a => a.GetTypes()).Where(t => !t.IsNested),
    ];

    private static readonly ILookup<Type, string> LiteralsByType = Types
        .SelectMany(t => WithNested(t).SelectMany(MethodsOf).SelectMany(LiteralsOf), (t, text) => (t, text))
        .ToLookup(l => l.t, l => l.text);

    public static IEnumerable<string> Literals(IEnumerable<Type> types, string pattern)
    {
        Regex whole = new($@"\A(?:{pattern})\z");
        return types.SelectMany(t => LiteralsByType[t]).Where(text => whole.IsMatch(text)).Distinct();
    }

    public static IEnumerable<MethodBase> MethodsOf(Type type) => type.GetMembers(Declared).OfType<MethodBase>();

    public static IEnumerable<Type> WithNested(Type type) =>
        type.GetNestedTypes(Declared).SelectMany(WithNested).Prepend(type);

    private static IEnumerable<Assembly> AssembliesOf(Assembly assembly) =>
        assembly
            .GetReferencedAssemblies()
            .Where(name => name.Name!.StartsWith("Paxtor", StringComparison.Ordinal))
            .SelectMany(name => AssembliesOf(Assembly.Load(name)))
            .Prepend(assembly);

    private static List<string> LiteralsOf(MethodBase method)
    {
        List<string> literals = [];
        byte[] il = method.GetMethodBody()?.GetILAsByteArray() ?? [];
        for (int at = 0; at < il.Length; )
        {
            int first = il[at++];
            OperandType operand = Operands[(short)(first == 0xFE ? 0xFE00 | il[at++] : first)];
            if (operand == OperandType.InlineString)
                literals.Add(method.Module.ResolveString(BitConverter.ToInt32(il, at)));
            at += operand switch
            {
                OperandType.InlineNone => 0,
                OperandType.ShortInlineBrTarget or OperandType.ShortInlineI or OperandType.ShortInlineVar => 1,
                OperandType.InlineVar => 2,
                OperandType.InlineI8 or OperandType.InlineR => 8,
                OperandType.InlineSwitch => 4 + (4 * BitConverter.ToInt32(il, at)),
                _ => 4,
            };
        }

        return literals;
    }
}

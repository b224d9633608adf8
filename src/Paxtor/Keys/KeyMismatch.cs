using System.Numerics;
using Paxtor.Foundation.Text;

namespace Paxtor;

/// <summary>A key, or a part of one, that is not a value of the requested type.</summary>
/// <param name="Part">The key or part.</param>
/// <param name="Type">The type that it should have.</param>
/// <param name="Reason">Why it does not fit. Null if it is another kind of value.</param>
/// <param name="Cause">The exception that the type's own code threw, or null.</param>
internal sealed record KeyMismatch(LockKey Part, Type Type, string? Reason, Exception? Cause)
{
    private const int ShownChars = 200;

    /// <summary>Returns the text of a key for a message.</summary>
    public static string Show(LockKey key)
    {
        string text = key.ToString();
        return VisibleText.Line(text.Length > ShownChars ? $"{text[..ShownChars]}…" : text);
    }

    /// <summary>Returns the name of a type as in C#, without its namespace.</summary>
    public static string Show(Type type)
    {
        if (type.IsSZArray)
            return $"{Show(type.GetElementType()!)}[]";
        if (type.GenericTypeArguments.Length == 0)
            return type.Name;
        string arguments = string.Join(", ", type.GenericTypeArguments.Select(Show));
        return type.IsValueType && KeyEncoder.IsTuple(type)
            ? $"({arguments})"
            : $"{type.Name.Split('`')[0]}<{arguments}>";
    }

    /// <summary>Returns the explanation, to follow "is not of type T:".</summary>
    /// <param name="whole">The key that was read.</param>
    public string Explain(LockKey whole) =>
        Part == whole ? Reason ?? Kind : $"its part {Show(Part)} is not of type {Show(Type)}, because {Reason ?? Kind}";

    private string Kind =>
        (KeyKind)Part.Encoded[0] switch
        {
            KeyKind.False or KeyKind.True => "it is a bool",
            KeyKind.Integer when KeyScalars.Read(new LockKey(KeyEncoder.Encode(BigInteger.Zero)), Type) is not null =>
                "it is out of range",
            KeyKind.Integer => "it is an integer",
            KeyKind.Decimal => "it is a decimal",
            KeyKind.Float => "it is a double",
            KeyKind.Char => "it is a char",
            KeyKind.String => "it is a string",
            KeyKind.Bytes => "it is a byte array",
            KeyKind.Guid => "it is a Guid",
            KeyKind.Instant => "it is a point in time",
            KeyKind.WallClock => "it is a DateTime without a time zone",
            KeyKind.Date => "it is a DateOnly",
            KeyKind.TimeOfDay => "it is a TimeOnly",
            KeyKind.Duration => "it is a TimeSpan",
            KeyKind.Tuple => "it is a tuple",
            KeyKind.List => "it is a list",
            _ => $"it was made from a type with [PaxtorKey(\"{VisibleText.Line(KeyText.RecordName(Part.Encoded))}\")]",
        };
}

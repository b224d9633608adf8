using System.Numerics;
using System.Reflection;
using Paxtor.Foundation;
using Paxtor.Trimming;

namespace Paxtor.Processes;

/// <summary>
/// A parameter of a process class's constructor that is marked with <see cref="StartArgumentAttribute"/>.
/// </summary>
/// <param name="Info">The parameter.</param>
/// <param name="Field">The position among the start parameters, from 1.</param>
internal sealed record StartParameter(ParameterInfo Info, int Field)
{
    public Type Type => Info.ParameterType;

    public bool IsOptional => Info.HasDefaultValue;

    public object? Default => DefaultValues.Of(Info, Codec);

    public ArgumentCodec Codec { get; } = ArgumentCodec.For(Info.ParameterType);

    /// <summary>
    /// Returns whether a value can be passed, as it is or by a numeric conversion without loss, such as an <c>int</c>
    /// for a <c>long</c>.
    /// </summary>
    public bool TryFit(object? value, out object? fitting)
    {
        fitting = value;
        Type plain = Nullable.GetUnderlyingType(Type) ?? Type;
        if (value is null)
            return !Type.IsValueType || plain != Type;
        if (plain.IsInstanceOfType(value))
            return true;
        if (plain.IsEnum || value is Enum || !Widens(Type.GetTypeCode(value.GetType()), Type.GetTypeCode(plain)))
            return false;
        fitting = Convert.ChangeType(value, plain);
        return true;
    }

    /// <summary>Reads the value of the parameter from a key, as <see cref="LockKey.As"/> does.</summary>
    /// <returns>Null if the key fits.</returns>
    public KeyMismatch? Read(LockKey key, out object? value)
    {
        KeyDecoder decoder = new();
        return decoder.TryRead(key, Type, out value) || (value = ConvertNumber(key)) is not null
            ? null
            : decoder.Mismatch;
    }

    /// <summary>
    /// Converts a number of another kind, which only a start argument accepts, since stored actors have such keys.
    /// </summary>
    private object? ConvertNumber(LockKey key) =>
        (KeyText.Scalar(key.Encoded), Type.GetTypeCode(Nullable.GetUnderlyingType(Type) ?? Type)) switch
        {
            (BigInteger integer, TypeCode.Double) => (object)(double)integer,
            (BigInteger integer, TypeCode.Single) => (float)integer,
            (BigInteger integer, TypeCode.Boolean) => !integer.IsZero,
            (double real, TypeCode.Single) => (float)real,
            _ => null,
        };

    // The codes of integers ascend by size from SByte to UInt64, each signed one before the unsigned.
    private static bool Widens(TypeCode from, TypeCode to) =>
        from >= TypeCode.SByte
        && from < to
        && to switch
        {
            TypeCode.Int16 or TypeCode.Int32 or TypeCode.Int64 => true,
            TypeCode.UInt16 or TypeCode.UInt32 or TypeCode.UInt64 => from
                is TypeCode.Byte
                    or TypeCode.UInt16
                    or TypeCode.UInt32,
            TypeCode.Single => from <= TypeCode.UInt16,
            TypeCode.Double => from is <= TypeCode.UInt32 or TypeCode.Single,
            TypeCode.Decimal => from <= TypeCode.UInt64,
            _ => false,
        };
}

/// <summary>Reads and writes values of a type that is known only at run time.</summary>
internal abstract class ArgumentCodec
{
    private static readonly WeakCache<Type, ArgumentCodec> Codecs = new();

    public static ArgumentCodec For(Type type) =>
        Codecs.GetOrAdd(type, static t => Instances.Of<ArgumentCodec>(typeof(ArgumentCodec<>), [t]));

    /// <summary>The value of a parameter without a default value whose argument is missing.</summary>
    public abstract object? Default { get; }

    public abstract void Write(ref PayloadWriter writer, int field, object? value);

    public abstract object? Read(ref PayloadReader reader);
}

/// <inheritdoc/>
/// <typeparam name="T">The type.</typeparam>
internal sealed class ArgumentCodec<T> : ArgumentCodec
{
    public override object? Default => default(T);

    public override void Write(ref PayloadWriter writer, int field, object? value) => writer.Write(field, (T)value!);

    public override object? Read(ref PayloadReader reader) => reader.Read<T>();
}

/// <summary>Finds the default values of parameters, in the types of the parameters.</summary>
internal static class DefaultValues
{
    /// <summary>Returns the default value of a parameter, or of its type when the parameter has none.</summary>
    public static object? Of(ParameterInfo parameter, ArgumentCodec codec)
    {
        // Null also stands for the default value of a struct.
        if (!parameter.HasDefaultValue || parameter.DefaultValue is not { } value)
            return codec.Default;
        // The value of an enumeration may be a plain number.
        Type plain = Nullable.GetUnderlyingType(parameter.ParameterType) ?? parameter.ParameterType;
        return plain.IsEnum ? Enum.ToObject(plain, value) : value;
    }
}

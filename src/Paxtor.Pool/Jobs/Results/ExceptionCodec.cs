using System.Reflection;
using Paxtor.Foundation.Wire;
using Paxtor.Processes;
using static Paxtor.Foundation.DotNetPrivate.PrivateMembers;
using static Paxtor.Processes.ExceptionTypes;

namespace Paxtor.Pool.Jobs;

/// <summary>
/// Writes the exception of a job with its own values, and makes it again for the caller. The caller's side trusts
/// nothing: it makes only exceptions whose type its program knows, and it runs no constructor and no property of them.
/// An exception that does not fit comes as a <see cref="FaultInfo"/> alone.
/// </summary>
internal static class ExceptionCodec
{
    private const int FirstValue = 6;

    /// <summary>Larger exceptions are not sent. Their outcome might not fit into a message.</summary>
    private const int BytesMax = 256 * 1024;

    /// <summary>Writes an exception.</summary>
    /// <param name="exception">The exception.</param>
    /// <param name="fault">The same exception. Its type, its stacks and its inner exceptions are sent with it.</param>
    /// <param name="serializer">Writes the values.</param>
    /// <returns>Nothing if the exception, or one of its inner exceptions, has a value that cannot be sent.</returns>
    public static ReadOnlyMemory<byte> Write(Exception exception, FaultInfo fault, IPayloadSerializer serializer)
    {
        ProtoWriter writer = new(128) { LimitBytes = BytesMax };
        try
        {
            return TryWrite(writer, exception, fault, serializer) && !writer.IsOverLimit
                ? writer.Written.ToArray()
                : default;
        }
#pragma warning disable CA1031 // Code of the application runs here. Its exception is reported anyway, as a FaultInfo.
        catch (Exception)
#pragma warning restore CA1031
        {
            return default;
        }
    }

    /// <summary>Makes an exception again.</summary>
    /// <param name="bytes">The bytes that <see cref="Write"/> wrote.</param>
    /// <param name="fault">The same exception.</param>
    /// <param name="program">
    /// The assembly of the job's method. The type must be in an assembly that is loaded with it, or to which it refers.
    /// </param>
    /// <param name="serializer">Reads the values.</param>
    /// <returns>Null if the type is unknown or has other fields here, or if a value does not fit.</returns>
    public static Exception? Read(
        ReadOnlyMemory<byte> bytes,
        FaultInfo fault,
        Assembly program,
        IPayloadSerializer serializer
    )
    {
        try
        {
            return bytes.Length is 0 or > BytesMax ? null : Make(bytes.Span, fault, program, serializer);
        }
#pragma warning disable CA1031 // The caller gets the FaultInfo.
        catch (Exception)
#pragma warning restore CA1031
        {
            return null;
        }
    }

    private static bool TryWrite(
        ProtoWriter writer,
        Exception exception,
        FaultInfo fault,
        IPayloadSerializer serializer
    )
    {
        Type type = exception.GetType();
        // The fault of a call to a process is the exception of its handler.
        if (type.FullName != fault.Type || type.IsGenericType)
            return false;
        FieldInfo[] fields = FieldsOf(type);
        PayloadWriter payload = new(writer, serializer);
        payload.Write(JobExceptionProto.AssemblyField, type.Assembly.GetName().Name);
        payload.Write(JobExceptionProto.MessageField, MessageOf(exception));
        payload.Write(JobExceptionProto.HresultField, exception.HResult);
        if (exception.InnerException is { } inner)
        {
            int mark = writer.BeginMessage(JobExceptionProto.InnerField);
            if (fault.Inner is null || !TryWrite(writer, inner, fault.Inner, serializer))
                return false;
            writer.EndMessage(mark);
        }

        payload.Write(JobExceptionProto.ShapeField, ShapeOf(fields));
        for (int i = 0; i < fields.Length; i++)
        {
            if (fields[i].GetValue(exception) is not { } value)
                continue;
            serializer.Check(fields[i].FieldType);
            ArgumentCodec.For(fields[i].FieldType).Write(ref payload, FirstValue + i, value);
        }

        return true;
    }

    private static Exception? Make(
        ReadOnlySpan<byte> bytes,
        FaultInfo fault,
        Assembly program,
        IPayloadSerializer serializer
    )
    {
        PayloadReader reader = new(bytes, serializer);
        string assembly = reader.Find(JobExceptionProto.AssemblyField, "");
        if (Find(FindAssembly(assembly, program), fault.Type) is not { } type)
            return null;
        FieldInfo[] fields = FieldsOf(type);
        if (reader.Find<string?>(JobExceptionProto.ShapeField) != ShapeOf(fields))
            return null;
        Exception made = MakeBlank(type, fault.StackTrace);
        MessageOf(made) = reader.Find<string?>(JobExceptionProto.MessageField);
        made.HResult = reader.Find<int>(JobExceptionProto.HresultField);
        if (reader.Find<byte[]?>(JobExceptionProto.InnerField) is { } sent)
        {
            // Its depth is that of the fault, which is limited.
            if (fault.Inner is null || Make(sent, fault.Inner, program, serializer) is not { } inner)
                return null;
            InnerOf(made) = inner;
        }

        while (reader.Next(out int field))
        {
            if (field < FirstValue)
            {
                reader.Skip();
                continue;
            }

            FieldInfo target = fields[field - FirstValue];
            serializer.Check(target.FieldType);
            target.SetValue(made, ArgumentCodec.For(target.FieldType).Read(ref reader));
        }

        return made;
    }

    private static string ShapeOf(FieldInfo[] fields) => string.Join<FieldInfo>(';', fields);
}

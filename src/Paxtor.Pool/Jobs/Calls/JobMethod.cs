using System.Collections.Concurrent;
using System.Reflection;
using Paxtor.Foundation.Wire;
using Paxtor.Pool.Values;
using Paxtor.Processes;

namespace Paxtor.Pool.Jobs;

/// <summary>
/// A method that can be a job. Writes, reads and makes calls of it. There is one object for each method and kind of
/// receiver, both on the node that asks and on the member that runs the job.
/// </summary>
internal sealed class JobMethod
{
    private static readonly ConcurrentDictionary<(MethodInfo, Type?, ReceiverKind), JobMethod> Known = new();
    private readonly MethodInvoker invoker;
    private readonly ArgumentCodec?[] arguments;
    private readonly ArgumentCodec? receiverCodec;
    private readonly ArgumentCodec? resultCodec;
    private volatile Passed? passed;
    private bool[]? readOnly;

    private JobMethod(MethodInfo method, Type? receiverType, ReceiverKind receiver)
    {
        Method = method;
        ReceiverType = receiverType;
        Receiver = receiver;
        Parameters = method.GetParameters();
        Name = NameOf(method, Parameters);
        Result = ResultShape.Of(method.ReturnType);
        invoker = MethodInvoker.Create(method);
        arguments =
        [
            .. Parameters.Select(static p =>
                p.ParameterType == typeof(CancellationToken) ? null : ArgumentCodec.For(p.ParameterType)
            ),
        ];
        receiverCodec = receiver == ReceiverKind.Value ? ArgumentCodec.For(receiverType!) : null;
        resultCodec = Result.Type is { } type ? ArgumentCodec.For(type) : null;
        ProtoWriter writer = new(256);
        MethodReferenceCodec.WriteMethod(writer, method, receiverType, receiver);
        Descriptor = writer.Written.ToArray();
        // The sender may choose only the values of the arguments. It may choose no types, and no object on which the
        // method is called.
        IsMarked =
            method.IsDefined(typeof(PoolJobAttribute), inherit: false)
            && !method.IsGenericMethod
            && !method.DeclaringType!.IsGenericType
            && (
                method.IsStatic
                    ? receiver == ReceiverKind.None
                    : receiver == ReceiverKind.Service && receiverType == method.DeclaringType
            );
    }

    public MethodInfo Method { get; }

    public ParameterInfo[] Parameters { get; }

    public ReceiverKind Receiver { get; }

    /// <summary>The type of the receiver, as it is sent or requested from the services.</summary>
    public Type? ReceiverType { get; }

    public ResultShape Result { get; }

    /// <summary>The name for people: <c>Frames.Render(Int32)</c>.</summary>
    public string Name { get; }

    /// <summary>The method's identity between members.</summary>
    public byte[] Descriptor { get; }

    /// <summary>
    /// Whether the master and attached nodes run it for other members: see <see cref="PoolJobAttribute"/>.
    /// </summary>
    public bool IsMarked { get; }

    /// <param name="method">The method, without open type parameters.</param>
    /// <param name="receiverType">The type on which it is called. Null for a static method.</param>
    /// <param name="receiver">How the worker gets the receiver.</param>
    public static JobMethod Of(MethodInfo method, Type? receiverType, ReceiverKind receiver) =>
        Known.GetOrAdd((method, receiverType, receiver), static key => new JobMethod(key.Item1, key.Item2, key.Item3));

    /// <summary>Checks that the serializer can write all types that are sent. Repeated checks are cheap.</summary>
    /// <param name="serializer">The serializer.</param>
    /// <param name="services">The positions of arguments that are not sent. Null for none.</param>
    /// <exception cref="JobCaptureException">A type cannot be sent.</exception>
    public void Check(IPayloadSerializer serializer, int[]? services)
    {
        if (
            passed is { } before
            && ReferenceEquals(before.Serializer, serializer)
            && (services ?? []).AsSpan().SequenceEqual(before.Services ?? [])
        )
            return;
        if (Receiver == ReceiverKind.Value)
        {
            Check(
                serializer,
                ReceiverType!,
                $"{Name} is called on an object of {WireTypeNames.Of(ReceiverType!)}, which would have to be sent to the worker, but ",
                $" Make the method static, or let the worker's services provide the object: JobContext.Service<{ReceiverType!.Name}>()."
            );
        }

        foreach (ParameterInfo parameter in Parameters)
        {
            if (
                parameter.ParameterType != typeof(CancellationToken)
                && (services is null || Array.IndexOf(services, parameter.Position) < 0)
            )
                Check(
                    serializer,
                    parameter.ParameterType,
                    $"The argument for '{parameter.Name}' of {Name} cannot be sent: ",
                    ""
                );
        }

        if (Result.Type is { } result)
            Check(serializer, result, $"The result of {Name} cannot be sent back: ", "");
        passed = new Passed(serializer, services);
    }

    /// <summary>Writes a call.</summary>
    /// <param name="job">The call.</param>
    /// <param name="serializer">The serializer.</param>
    /// <param name="isShared">Whether the result is the <see cref="CapturedJob.Shared"/> part of many calls.</param>
    /// <exception cref="JobCaptureException">A value cannot be written.</exception>
    public EncodedCall Encode(CapturedJob job, IPayloadSerializer serializer, bool isShared = false)
    {
        CallWriter call = new(isShared);
        if (job.Shared is { } shared)
        {
            call.Writer.Raw(shared.Bytes);
        }
        else
        {
            call.Writer.BytesAlways(JobCallProto.MethodField, Descriptor);
            foreach (int position in job.Services ?? [])
                call.Writer.UInt64Always(JobCallProto.ServicesField, (ulong)position);
            if (receiverCodec is not null)
            {
                int before = call.Writer.Length;
                int receiver = call.Writer.BeginMessage(JobCallProto.ReceiverField);
                Write(call.Writer, 1, receiverCodec, job.Receiver, serializer, "the object it is called on");
                if (!call.TakeOut(before, receiver, isReceiver: true))
                    call.Writer.EndMessage(receiver);
            }
        }

        int mark = call.Writer.BeginMessage(JobCallProto.ArgumentsField);
        for (int i = 0; i < arguments.Length; i++)
        {
            if (
                arguments[i] is not { } codec
                || ReferenceEquals(job.Arguments[i], CapturedJob.Elsewhere)
                || (job.Services is not null && Array.IndexOf(job.Services, i) >= 0)
            )
                continue;
            int start = call.Writer.Length;
            Write(call.Writer, i + 1, codec, job.Arguments[i], serializer, $"the argument for '{Parameters[i].Name}'");
            call.TakeOut(start, start);
        }

        call.Writer.EndMessage(mark);
        return call.End(job.Shared);
    }

    /// <summary>Reads the receiver of a call, if it was sent.</summary>
    /// <exception cref="WireFormatException">The bytes are malformed.</exception>
    public object? ReadReceiver(ReadOnlySpan<byte> bytes, IPayloadSerializer serializer)
    {
        PayloadReader reader = new(bytes, serializer);
        return receiverCodec is not null && reader.Next(out _) ? receiverCodec.Read(ref reader) : null;
    }

    /// <summary>Reads arguments of a call.</summary>
    /// <param name="bytes">The arguments.</param>
    /// <param name="serializer">The serializer.</param>
    /// <param name="values">Receives the values, by their positions.</param>
    /// <exception cref="WireFormatException">The bytes are malformed.</exception>
    public void ReadArguments(ReadOnlySpan<byte> bytes, IPayloadSerializer serializer, object?[] values)
    {
        PayloadReader reader = new(bytes, serializer);
        while (reader.Next(out int field))
        {
            if (field <= arguments.Length && arguments[field - 1] is { } codec)
                values[field - 1] = codec.Read(ref reader);
            else
                reader.Skip();
        }
    }

    /// <summary>Reads the receiver of a call that was fetched.</summary>
    /// <exception cref="WireFormatException">The bytes are malformed.</exception>
    public object? ReadReceiver(ReceivedValue value, IPayloadSerializer serializer) =>
        receiverCodec is null
            ? throw new WireFormatException("a job has a target object, but its method takes none")
            : value.Read(receiverCodec, serializer, ReadOnlyTypes.Contains(ReceiverType!));

    /// <summary>Reads an argument that was fetched.</summary>
    /// <inheritdoc cref="ReadArguments"/>
    public void ReadArgument(ReceivedValue value, IPayloadSerializer serializer, object?[] values)
    {
        int i = value.Field - 1;
        if ((uint)i >= (uint)arguments.Length || arguments[i] is not { } codec)
            throw new WireFormatException("a job has an argument that matches no parameter of its method");
        readOnly ??= [.. Parameters.Select(ReadOnlyTypes.Contains)];
        values[i] = value.Read(codec, serializer, readOnly[i]);
    }

    /// <summary>Makes the call. Exceptions are not wrapped.</summary>
    public object? Invoke(object? receiver, object?[] values) => invoker.Invoke(receiver, values.AsSpan());

    /// <summary>Writes a result.</summary>
    /// <exception cref="Exception">The serializer cannot write the value.</exception>
    public ReadOnlyMemory<byte> EncodeResult(object? value, IPayloadSerializer serializer)
    {
        if (resultCodec is null)
            return default;
        ProtoWriter writer = new(128);
        PayloadWriter payload = new(writer, serializer);
        resultCodec.Write(ref payload, 1, value);
        // A large result keeps the buffer, so that it is not copied.
        if (writer.Length > LargeValue.InlineBytesMax)
            return writer.WrittenMemory;
        return writer.Written.ToArray();
    }

    /// <summary>Reads a result.</summary>
    /// <exception cref="WireFormatException">The bytes are malformed.</exception>
    public object? DecodeResult(ReadOnlySpan<byte> bytes, IPayloadSerializer serializer)
    {
        if (resultCodec is null)
            return Result.Nothing;
        PayloadReader reader = new(bytes, serializer);
        try
        {
            return reader.Next(out _) ? resultCodec.Read(ref reader) : null;
        }
        catch (OutOfMemoryException)
        {
            throw ValueMemory.Exhausted($"The job {Name} ran, but its result of {bytes.Length} bytes");
        }
    }

    /// <summary>Returns the error for an unmarked method when only members are left that run marked methods.</summary>
    public JobCodeException NotMarked() =>
        new(
            $"{Name} runs on workers only. To let the master and attached nodes run it for other members, mark it with [PoolJob]. It must be static or called on a service, and not generic."
        );

    public override string ToString() => Name;

    private static void Check(IPayloadSerializer serializer, Type type, string before, string after)
    {
        try
        {
            serializer.Check(type);
        }
        catch (Exception e)
            when (e is ContractException or NotSupportedException or InvalidOperationException or ArgumentException)
        {
            throw new JobCaptureException($"{before}{e.Message}{after}", e);
        }
    }

    // The last successful check. Few methods are called with a service at one place and a value at another.
    private sealed record Passed(IPayloadSerializer Serializer, int[]? Services);

    private void Write(
        ProtoWriter writer,
        int field,
        ArgumentCodec codec,
        object? value,
        IPayloadSerializer serializer,
        string what
    )
    {
        try
        {
            PayloadWriter payload = new(writer, serializer);
            codec.Write(ref payload, field, value);
        }
        catch (OutOfMemoryException)
        {
            throw ValueMemory.Exhausted($"The job {Name} was not sent: {what}");
        }
        catch (Exception e)
        {
            throw new JobCaptureException(
                $"The job {Name} was not sent: {what} could not be serialized: {e.Message}",
                e
            );
        }
    }

    private static string NameOf(MethodInfo method, ParameterInfo[] parameters)
    {
        string generic = method.IsGenericMethod
            ? $"<{string.Join(", ", method.GetGenericArguments().Select(static t => t.Name))}>"
            : "";
        return $"{method.DeclaringType?.Name}.{method.Name}{generic}({string.Join(", ", parameters.Select(static p => p.ParameterType.Name))})";
    }
}

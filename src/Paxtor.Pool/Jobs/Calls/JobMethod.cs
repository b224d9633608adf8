using System.Collections.Concurrent;
using System.Reflection;
using System.Runtime.Loader;
using System.Text.Unicode;
using Paxtor.Foundation.Wire;
using Paxtor.Pool.Code;
using Paxtor.Pool.Values;
using Paxtor.Processes;
using Paxtor.Serialization;

namespace Paxtor.Pool.Jobs;

/// <summary>
/// A method that can be a job. Writes, reads and makes calls of it. There is one object for each method and kind of
/// receiver, both on the node that asks and on the member that runs the job.
/// </summary>
internal sealed class JobMethod
{
    private const string SerializerHint = "A pool takes its serializer from PoolOptions.SerializerFactory.";
    private static readonly ConcurrentDictionary<Key, JobMethod> Known = new();
    private readonly MethodInvoker invoker;
    private readonly ArgumentCodec?[] arguments;
    private readonly ArgumentCodec? receiverCodec;
    private readonly ArgumentCodec? resultCodec;
    private volatile Passed? passed;
    private bool[]? readOnly;

    private JobMethod(MethodInfo method, Type? receiverType, ReceiverKind receiver, Type[] serviceTypes)
    {
        ServiceTypes = serviceTypes;
        Method = method;
        ReceiverType = receiverType;
        Receiver = receiver;
        ShippedContext =
            AssemblyLoadContext.GetLoadContext((receiverType ?? method.DeclaringType!).Assembly) as CodeContext;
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
        MethodReferenceCodec.WriteMethod(writer, this);
        Descriptor = writer.Written.ToArray();
        // The sender may choose only the values of the arguments. It may choose no types, and no object on which the
        // method is called.
        IsMarked =
            method.IsDefined(typeof(PoolJobAttribute), inherit: false)
            && !method.IsGenericMethod
            && serviceTypes is []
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

    /// <summary>
    /// The types to resolve for the arguments that are services, in order. Empty if each is that of its parameter.
    /// </summary>
    public Type[] ServiceTypes { get; }

    /// <summary>The load context of the method if its code has come from the master. Otherwise null.</summary>
    public CodeContext? ShippedContext { get; }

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
    /// <param name="serviceTypes">See <see cref="ServiceTypes"/>.</param>
    public static JobMethod Of(
        MethodInfo method,
        Type? receiverType,
        ReceiverKind receiver,
        params Type[] serviceTypes
    ) =>
        Known.GetOrAdd(new Key(method, receiverType, receiver, serviceTypes), static key => new JobMethod(
            key.Method,
            key.ReceiverType,
            key.Receiver,
            key.ServiceTypes
        ));

    /// <summary>Checks that the serializer can write all types that are sent. Repeated checks are cheap.</summary>
    /// <param name="serializer">The serializer.</param>
    /// <param name="services">The positions of arguments that are not sent.</param>
    /// <exception cref="JobCaptureException">A type cannot be sent.</exception>
    public void Check(IPayloadSerializer serializer, int[] services)
    {
        if (
            passed is { } before
            && ReferenceEquals(before.Serializer, serializer)
            && services.AsSpan().SequenceEqual(before.Services)
        )
            return;
        if (Receiver == ReceiverKind.Value)
        {
            Check(
                serializer,
                ReceiverType!,
                $"{Name} is called on an object of {WireTypeNames.Of(ReceiverType!)}, which would have to be sent to the worker, but ",
                " Make the method static, or let the worker's services provide the object: "
                    + $"JobContext.Service<{Method.DeclaringType!.Name}>()."
            );
        }

        foreach (ParameterInfo parameter in Parameters)
        {
            if (parameter.ParameterType != typeof(CancellationToken) && Array.IndexOf(services, parameter.Position) < 0)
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

    /// <summary>Writes a value of a call.</summary>
    /// <param name="writer">Receives it as a field.</param>
    /// <param name="position">0 for the receiver, and from 1 for the arguments.</param>
    /// <param name="value">The value.</param>
    /// <param name="serializer">The serializer.</param>
    /// <exception cref="JobCaptureException">It cannot be written.</exception>
    public void WriteValue(ProtoWriter writer, int position, object? value, IPayloadSerializer serializer)
    {
        ArgumentCodec codec = position == 0 ? receiverCodec! : arguments[position - 1]!;
        try
        {
            RefuseBrokenText(value);
            PayloadWriter payload = new(writer, serializer);
            codec.Write(ref payload, Math.Max(position, 1), value);
        }
        catch (OutOfMemoryException)
        {
            throw ValueMemory.Exhausted($"The job {Name} was not sent: {NameOfValue(position)}");
        }
        catch (Exception e)
        {
            throw new JobCaptureException(
                $"The job {Name} was not sent: {NameOfValue(position)} could not be serialized: {e.Message}",
                e
            );
        }
    }

    /// <summary>Names the value at a position, for messages.</summary>
    public string NameOfValue(int position) =>
        position == 0 ? "the object it is called on" : $"the argument for '{Parameters[position - 1].Name}'";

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

    /// <summary>Returns the type to resolve for an argument.</summary>
    /// <param name="service">Its index among the call's services.</param>
    /// <param name="parameter">Its index among all arguments.</param>
    public Type ServiceTypeOf(int service, int parameter) =>
        service < ServiceTypes.Length ? ServiceTypes[service] : Parameters[parameter].ParameterType;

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
        RefuseBrokenText(value);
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
            $"{Name} runs on workers only. To let the master and attached nodes run it for other members, mark it with "
                + "[PoolJob]. It must be static or called on a service, and not generic. A service among its arguments "
                + "must be requested by the type of its parameter."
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
            throw new JobCaptureException($"{before}{e.Message}{after} {SerializerHint}", e);
        }
    }

    // The last successful check. Few methods are called with a service at one place and a value at another.
    private sealed record Passed(IPayloadSerializer Serializer, int[] Services);

    private readonly record struct Key(
        MethodInfo Method,
        Type? ReceiverType,
        ReceiverKind Receiver,
        Type[] ServiceTypes
    )
    {
        public bool Equals(Key other) =>
            (Method, ReceiverType, Receiver) == (other.Method, other.ReceiverType, other.Receiver)
            && ServiceTypes.AsSpan().SequenceEqual(other.ServiceTypes);

        public override int GetHashCode() => HashCode.Combine(Method, ReceiverType);
    }

    /// <summary>A string does not pass the serializer, which checks those inside other values.</summary>
    private static void RefuseBrokenText(object? value)
    {
        if (value is string text && !Utf16.IsValid(text))
            throw new ContractException($"It {ValueComparer.BrokenText}.");
    }

    private static string NameOf(MethodInfo method, ParameterInfo[] parameters)
    {
        string generic = method.IsGenericMethod
            ? $"<{string.Join(", ", method.GetGenericArguments().Select(static t => t.Name))}>"
            : "";
        return $"{method.DeclaringType?.Name}.{method.Name}{generic}({string.Join(", ", parameters.Select(static p => p.ParameterType.Name))})";
    }
}

using System.Reflection;
using System.Runtime.CompilerServices;
using Paxtor.Pool.Code;
using Paxtor.Pool.Members;
using Paxtor.Processes;

namespace Paxtor.Pool.Jobs;

/// <summary>
/// Creates the serializer for the values of jobs. An object cannot be sent before there is a serializer, so members
/// get a reference to the method of <see cref="PoolOptions.SerializerFactory"/>, and call it themselves.
/// </summary>
internal static class PoolSerializer
{
    /// <summary>Returns the reference to a factory. Null for none.</summary>
    /// <exception cref="PoolException">The factory needs more than its code.</exception>
    public static byte[]? ReferenceTo(Func<IPayloadSerializer>? factory)
    {
        if (factory is null)
            return null;
        return IsSelfContained(factory)
            ? JobMethod.Of(factory.Method, null, ReceiverKind.None).Descriptor
            : throw new PoolException(
                "PoolOptions.SerializerFactory uses variables of this process, but each worker must be able to call "
                    + "it: use a static method, or a static lambda that creates the options."
            );
    }

    /// <param name="member">This member.</param>
    /// <param name="code">Its code, which is ready.</param>
    /// <exception cref="JobCodeException">This member lacks the factory, or it fails.</exception>
    public static IPayloadSerializer Create(PoolNode member, CodeSource code)
    {
        IPayloadSerializer plain = member.Limits.Serializer is { } reference
            ? Call(reference, member.Name, code)
            : member.Node.ProcessRuntime.Declarations.PlainSerializer;
        return new DeclaringSerializer(plain, verifies: null, member.Node.ProcessRuntime.Declarations)
        {
            IsExact = true,
        };
    }

    private static bool IsSelfContained(Func<IPayloadSerializer> factory)
    {
        if (!factory.HasSingleTarget || factory.Method.DeclaringType is not { } declaring)
            return false;
        // A lambda is an instance method of a class whose fields are the variables that it captures.
        return factory.Target is null
            || factory.Target.GetType() == declaring
                && declaring.BaseType == typeof(object)
                && declaring.GetFields(BindingFlags.Instance | BindingFlags.Public | BindingFlags.NonPublic) is [];
    }

    private static IPayloadSerializer Call(byte[] reference, string node, CodeSource code)
    {
        try
        {
            JobMethod factory = MethodReferenceCodec.ReadMethod(reference, code);
            MethodInfo method = factory.Method;
            // Any node of its cluster can tell an attached node which method to call.
            if (factory.Parameters is not [] || !method.ReturnType.IsAssignableTo(typeof(IPayloadSerializer)))
                throw new InvalidOperationException($"{factory} does not create a serializer.");
            object? target = method.IsStatic ? null : RuntimeHelpers.GetUninitializedObject(method.DeclaringType!);
            return (IPayloadSerializer?)factory.Invoke(target, [])
                ?? throw new InvalidOperationException("It has returned null.");
        }
        catch (Exception e) when (e is not (JobCodeException or OutOfMemoryException))
        {
            throw new JobCodeException($"PoolOptions.SerializerFactory has failed on {node}: {e.Message}", e);
        }
    }
}

using System.Diagnostics.CodeAnalysis;
using System.Reflection;
using System.Runtime.ExceptionServices;
using Paxtor.Serialization;
using Paxtor.Trimming;

namespace Paxtor.State;

/// <summary>Reads stored states, also those that were saved as an older type.</summary>
internal abstract class StateReader
{
    /// <exception cref="ContractException">The native program has no code for the type.</exception>
    public static StateReader For(Type type) => Instances.Of<StateReader>(typeof(StateReader<>), [type]);

    /// <summary>Makes the <see cref="DurableState{T}"/> of an owner, with its stored value.</summary>
    /// <exception cref="Exception">The serializer cannot read the bytes, or a constructor throws.</exception>
    public abstract object Open(IStateOwner owner, StateSerializer serializer);

    /// <exception cref="Exception">The serializer cannot read the bytes, or a constructor throws.</exception>
    public abstract object ReadObject(
        IPayloadSerializer serializer,
        ReadOnlySpan<byte> state,
        int version,
        UnreadMembers unread
    );

    /// <summary>Checks that a state type and its older ones can be stored.</summary>
    /// <exception cref="ContractException">They cannot.</exception>
    public static void Check(IPayloadSerializer serializer, Type type, int version, bool isOfSingleton = false)
    {
        serializer.Check(type);
        _ = For(type);
        if (type.GetCustomAttribute<StateFromAttribute>(inherit: false) is not { } from)
            return;
        if (from.LastVersion >= version)
        {
            string setting = isOfSingleton
                ? $"ClusterSingletonOptions.StateVersion to {from.LastVersion + 1}"
                : $"[Process(\"…\", StateVersion = {from.LastVersion + 1})]";
            throw new ContractException(
                $"States up to version {from.LastVersion} are read as {from.Type.Name}, but the version of the class "
                    + $"is {version}: set {setting}."
            );
        }

        if (FindFrom(type, from.Type) is null)
            throw new ContractException(
                $"{type.Name} has [StateFrom(typeof({from.Type.Name}))], so it requires the method public static "
                    + $"{type.Name} From({from.Type.Name} old)."
            );
        Check(serializer, from.Type, from.LastVersion);
    }

    // Not a constructor: with two public ones, System.Text.Json cannot read a record.
    [UnconditionalSuppressMessage("Trimming", "IL2070", Justification = "Generated code keeps it, or Check throws.")]
    protected static MethodInfo? FindFrom(Type type, Type old) =>
        type.GetMethod("From", BindingFlags.Public | BindingFlags.Static, [old]) is { } method
        && method.ReturnType == type
            ? method
            : null;
}

/// <inheritdoc/>
/// <typeparam name="T">The type of the state.</typeparam>
internal sealed class StateReader<T> : StateReader
{
    private static readonly StateFromAttribute? From = typeof(T).GetCustomAttribute<StateFromAttribute>(inherit: false);

    /// <summary>Reads a state.</summary>
    /// <param name="serializer">The serializer.</param>
    /// <param name="state">The state as it is stored.</param>
    /// <param name="version">The version with which it was saved.</param>
    /// <param name="unread">Receives everything that is stored and was not read.</param>
    public static T Read(IPayloadSerializer serializer, ReadOnlySpan<byte> state, int version, UnreadMembers unread)
    {
        if (From is not { } from || version > from.LastVersion)
        {
            JsonStateReader? json = (serializer as IJsonSerializer)?.States;
            T? read = json is null ? serializer.Deserialize<T>(state) : json.Read<T>(state, unread);
            return read ?? throw new ContractException("The stored state is null.");
        }

        object value = For(from.Type).ReadObject(serializer, state, version, unread);
        try
        {
            return (T)FindFrom(typeof(T), from.Type)!.Invoke(null, [value])!;
        }
        catch (TargetInvocationException e) when (e.InnerException is { } thrown)
        {
            ExceptionDispatchInfo.Throw(thrown);
            throw;
        }
    }

    public override object Open(IStateOwner owner, StateSerializer serializer) =>
        new DurableState<T>(owner, serializer);

    public override object ReadObject(
        IPayloadSerializer serializer,
        ReadOnlySpan<byte> state,
        int version,
        UnreadMembers unread
    ) => Read(serializer, state, version, unread)!;
}

using Paxtor.Coordination;
using Paxtor.Foundation.Wire;
using Paxtor.State;

namespace Paxtor.Node;

/// <summary>The stored record of who runs a queue, a singleton or an actor class.</summary>
/// <param name="Applications">The projects that share it, such as a web application and its worker.</param>
/// <param name="Class">The class that runs it.</param>
/// <param name="SimpleClass">That class without its namespace.</param>
internal sealed record WorkOwner(string[] Applications, string Class, string SimpleClass)
{
    private const int MaxApplications = 32;

    public static StoreKey KeyOf(DeclaredWork work) =>
        StateKeys.WorkOwners.Append([(byte)work.Kind, .. work.Key.Encoded]);

    /// <summary>Returns the <see cref="DeclaredWork.Key"/> in the key of a record, or null if it is no such key.</summary>
    public static LockKey? ReadKey(StoreKey key) =>
        key.Span.StartsWith(StateKeys.WorkOwners.Span) && key.Length > StateKeys.WorkOwners.Length
            ? LockKey.Read(key.Span[(StateKeys.WorkOwners.Length + 1)..])
            : null;

    /// <summary>Without a namespace, only the assembly tells the classes of two applications apart.</summary>
    public static WorkOwner Of(string application, Type type)
    {
        Type[] parts = [type, .. type.GenericTypeArguments];
        string? assembly = Array.Find(parts, static part => part.Namespace is null)?.Assembly.GetName().Name;
        return new WorkOwner(
            [application],
            assembly is null ? type.ToString() : $"{type} in {assembly}",
            string.Join(' ', parts.Select(static part => part.Name))
        );
    }

    /// <exception cref="WireFormatException">The bytes are no such record.</exception>
    public static WorkOwner Decode(ReadOnlySpan<byte> data)
    {
        WorkOwnerProto read = WorkOwnerProto.Read(data);
        return new WorkOwner(read.Applications.Strings(), read.Class, read.SimpleClass);
    }

    /// <summary>
    /// Returns the record that also admits a starting application, or null if that is another one. One of the two
    /// names must be known: an application may rename its class, and projects may share a class.
    /// </summary>
    /// <param name="starting">What <see cref="Of"/> returns for that application.</param>
    public WorkOwner? Admit(WorkOwner starting)
    {
        if (Applications.Contains(starting.Applications[0]))
            return starting with { Applications = Applications };
        return Class == starting.Class
            ? starting with
            {
                Applications = [.. Applications.TakeLast(MaxApplications - 1), .. starting.Applications],
            }
            : null;
    }

    public byte[] Encode()
    {
        ProtoWriter writer = new(128);
        foreach (string application in Applications)
            writer.String(WorkOwnerProto.ApplicationsField, application);
        new WorkOwnerProto { Class = Class, SimpleClass = SimpleClass }.Write(writer);
        return writer.Written.ToArray();
    }
}

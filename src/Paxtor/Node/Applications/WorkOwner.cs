using Paxtor.Coordination;
using Paxtor.Foundation.Wire;
using Paxtor.State;

namespace Paxtor.Node;

/// <summary>The stored record of who runs a queue, a singleton or an actor class.</summary>
/// <param name="Applications">The projects that share it, such as a web application and its worker.</param>
/// <param name="Class">The class that runs it.</param>
/// <param name="SimpleClass">That class, and the type of its jobs, without their namespaces.</param>
internal sealed record WorkOwner(string[] Applications, string Class, string SimpleClass)
{
    private const int MaxApplications = 32;

    /// <summary>The applications refused while the owner ran, which could otherwise pass as its new name.</summary>
    public string[] Refused { get; init; } = [];

    public static StoreKey KeyOf(DeclaredWork work) =>
        StateKeys.WorkOwners.Append([(byte)work.Kind, .. work.Key.Encoded]);

    /// <summary>Returns the <see cref="DeclaredWork.Key"/> in a record's key, or null if it is no such key.</summary>
    public static LockKey? ReadKey(StoreKey key) =>
        key.Span.StartsWith(StateKeys.WorkOwners.Span) && key.Length > StateKeys.WorkOwners.Length
            ? LockKey.Read(key.Span[(StateKeys.WorkOwners.Length + 1)..])
            : null;

    /// <summary>Without a namespace, only the assembly tells the classes of two applications apart.</summary>
    public static WorkOwner Of(string application, DeclaredWork work)
    {
        Type[] parts = [work.Class, .. work.Class.GenericTypeArguments];
        string? assembly = Array.Find(parts, static part => part.Namespace is null)?.Assembly.GetName().Name;
        return new WorkOwner(
            [application],
            assembly is null ? work.Class.ToString() : $"{work.Class} in {assembly}",
            string.Join(' ', parts.Append(work.Job).OfType<Type>().Select(static part => part.Name))
        );
    }

    /// <exception cref="WireFormatException">The bytes are no such record.</exception>
    public static WorkOwner Decode(ReadOnlySpan<byte> data)
    {
        WorkOwnerProto read = WorkOwnerProto.Read(data);
        return new WorkOwner(read.Applications.Strings(), read.Class, read.SimpleClass)
        {
            Refused = read.Refused.Strings(),
        };
    }

    /// <summary>
    /// Returns the record that also admits a starting application, or null if that is another one. One of the two
    /// names must be known: an application may rename its class, and projects may share a class.
    /// </summary>
    /// <param name="starting">What <see cref="Of"/> returns for that application.</param>
    public WorkOwner? Admit(WorkOwner starting)
    {
        if (Applications.Contains(starting.Applications[0]))
            return this with { Class = starting.Class, SimpleClass = starting.SimpleClass };
        return Class == starting.Class
            ? this with
            {
                Applications = Add(Applications, starting.Applications[0]),
            }
            : null;
    }

    /// <summary>Whether an application that is not admitted may be this one, renamed with its namespace.</summary>
    public bool MayBecome(WorkOwner starting) =>
        SimpleClass == starting.SimpleClass && !Refused.Contains(starting.Applications[0]);

    public WorkOwner WithRefused(string application) => this with { Refused = Add(Refused, application) };

    public byte[] Encode()
    {
        ProtoWriter writer = new(128);
        foreach (string application in Applications)
            writer.String(WorkOwnerProto.ApplicationsField, application);
        new WorkOwnerProto { Class = Class, SimpleClass = SimpleClass }.Write(writer);
        foreach (string application in Refused)
            writer.String(WorkOwnerProto.RefusedField, application);
        return writer.Written.ToArray();
    }

    private static string[] Add(string[] applications, string application) =>
        [.. applications.TakeLast(MaxApplications - 1), application];
}

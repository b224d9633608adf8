using Paxtor.Foundation.Wire;

namespace Paxtor.AspNetCore.SignalR;

/// <summary>The clients for whom a message is.</summary>
/// <param name="Audience">What the names are.</param>
/// <param name="Names">Connection ids, group names or user ids. A null one matches nobody.</param>
/// <param name="Excluded">The ids of connections that must not get it.</param>
internal readonly record struct Recipients(
    Audience Audience,
    IReadOnlyList<string?> Names,
    IReadOnlyList<string?> Excluded
)
{
    /// <exception cref="WireFormatException">The audience is one of a newer version.</exception>
    public static Recipients Read(in SendFrame frame) =>
        Enum.IsDefined(frame.Audience)
            ? new Recipients(frame.Audience, frame.Names.Strings(), frame.Excluded.Strings())
            : throw new WireFormatException($"the audience {frame.Audience} is unknown");

    /// <summary>Writes the repeated fields of a <see cref="SendFrame"/>.</summary>
    public void WriteNames(ProtoWriter writer)
    {
        Write(writer, SendFrame.NamesField, Names);
        Write(writer, SendFrame.ExcludedField, Excluded);
    }

    private static void Write(ProtoWriter writer, int field, IReadOnlyList<string?> names)
    {
        for (int i = 0; i < names.Count; i++)
        {
            if (names[i] is { } name)
                writer.StringAlways(field, name);
        }
    }
}

using Paxtor.Processes;

namespace Paxtor;

/// <summary>The children of a <see cref="Supervisor"/>, and the rules for their restarts.</summary>
public sealed record SupervisorSpec : IBuiltInPayload<SupervisorSpec>
{
    /// <summary>
    /// Which children are restarted when one has ended. Default <see cref="SupervisionStrategy.OneForOne"/>.
    /// </summary>
    public SupervisionStrategy Strategy { get; init; }

    /// <summary>
    /// The most restarts within <see cref="Within"/>. After one more, the supervisor stops its children and exits with
    /// <see cref="ExitReason.Shutdown"/>. Default 3.
    /// </summary>
    public int MaxRestarts { get; init; } = 3;

    /// <summary>The span of time of <see cref="MaxRestarts"/>, by the clock of the node. Default 5 s.</summary>
    public TimeSpan Within { get; init; } = TimeSpan.FromSeconds(5);

    /// <summary>The children that the supervisor starts first, in this order. Default none.</summary>
    public IReadOnlyList<ChildSpec> Children { get; init; } = [];

    /// <exception cref="ArgumentException">The spec cannot work.</exception>
    internal void Validate()
    {
        if (MaxRestarts < 0)
            throw new ArgumentException($"{nameof(MaxRestarts)} is {MaxRestarts}, but must not be negative.");
        if (Within <= TimeSpan.Zero)
            throw new ArgumentOutOfRangeException(null, $"{nameof(Within)} is {Within}, but must be positive.");
        if (!Enum.IsDefined(Strategy))
            throw new ArgumentException($"Unknown supervision strategy {Strategy}.");
        HashSet<string> keys = new(StringComparer.Ordinal);
        foreach (ChildSpec child in Children)
        {
            child.Validate();
            if (!keys.Add(child.Key))
                throw new ArgumentException($"Two children have the key '{child.Key}'.");
        }
    }

    void IBuiltInPayload.Write(PayloadWriter writer)
    {
        writer.Write(1, Strategy);
        writer.Write(2, MaxRestarts);
        writer.Write(3, Within);
        foreach (ChildSpec child in Children)
            writer.Write(4, child);
    }

    static SupervisorSpec IBuiltInPayload<SupervisorSpec>.Read(PayloadReader reader)
    {
        SupervisorSpec read = new();
        List<ChildSpec> children = [];
        while (reader.Next(out int field))
        {
            switch (field)
            {
                case 1:
                    read = read with { Strategy = reader.Read<SupervisionStrategy>() };
                    break;
                case 2:
                    read = read with { MaxRestarts = reader.Read<int>() };
                    break;
                case 3:
                    read = read with { Within = reader.Read<TimeSpan>() };
                    break;
                case 4:
                    children.Add(
                        reader.Read<ChildSpec>()
                            ?? throw new Foundation.Wire.WireFormatException("a child of a supervisor is null")
                    );
                    break;
                default:
                    reader.Skip();
                    break;
            }
        }

        return read with
        {
            Children = children,
        };
    }
}

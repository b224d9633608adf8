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
        writer.Write(SupervisorSpecProto.StrategyField, Strategy);
        writer.Write(SupervisorSpecProto.MaxRestartsField, MaxRestarts);
        writer.Write(SupervisorSpecProto.WithinField, Within);
        foreach (ChildSpec child in Children)
            writer.Write(SupervisorSpecProto.ChildrenField, child);
    }

    static SupervisorSpec IBuiltInPayload<SupervisorSpec>.Read(PayloadReader reader)
    {
        SupervisorSpec usual = new();
        return new()
        {
            Strategy = reader.Find(SupervisorSpecProto.StrategyField, usual.Strategy),
            MaxRestarts = reader.Find(SupervisorSpecProto.MaxRestartsField, usual.MaxRestarts),
            Within = reader.Find(SupervisorSpecProto.WithinField, usual.Within),
            Children = reader.FindAll<ChildSpec>(SupervisorSpecProto.ChildrenField),
        };
    }
}

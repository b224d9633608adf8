using Paxtor.Processes;

namespace Paxtor;

/// <summary>Describes the children and the restart policy of a <see cref="Supervisor"/>.</summary>
/// <example>
/// <code>
/// builder.Services.AddProcess&lt;Cart&gt;();
/// builder.Services.AddSupervisor("shop", new SupervisorSpec
/// {
///     Strategy = SupervisionStrategy.RestForOne,
///     Children =
///     [
///         ChildSpec.Of("cart", ProcessSpec.For&lt;Cart&gt;()),
///         ChildSpec.Of("sweeper", async (context, token) =&gt; await feed.SweepAsync(token))
///             with { Restart = Restart.Transient },
///     ],
/// });
/// </code>
/// </example>
public sealed record SupervisorSpec : IBuiltInPayload<SupervisorSpec>
{
    /// <summary>
    /// Which children are restarted when one has exited. The default is <see cref="SupervisionStrategy.OneForOne"/>.
    /// </summary>
    public SupervisionStrategy Strategy { get; init; }

    /// <summary>
    /// The maximum number of restarts in the <see cref="Within"/> window: 0 or more. The default is 3.
    /// </summary>
    /// <remarks>
    /// Beyond it, the supervisor stops its children and exits with <see cref="ExitReason.Shutdown"/>.
    /// </remarks>
    public int MaxRestarts { get; init; } = 3;

    /// <summary>
    /// The time window for <see cref="MaxRestarts"/>, by the node's clock: greater than zero. The default is 5 s.
    /// </summary>
    public TimeSpan Within { get; init; } = TimeSpan.FromSeconds(5);

    /// <summary>The initial children, in start order and with unique keys. The default is none.</summary>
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

using Paxtor.Loop;
using Paxtor.Processes;

namespace Paxtor;

/// <summary>
/// Describes how a <see cref="Supervisor"/> starts, restarts and stops a child. It can be sent to another node if the
/// child is an actor class, but not if it is a delegate.
/// </summary>
public sealed record ChildSpec : IBuiltInPayload<ChildSpec>
{
    /// <summary>The default of <see cref="Shutdown"/> for workers.</summary>
    private static readonly TimeSpan UsualShutdown = TimeSpan.FromSeconds(5);

    private ChildSpec(string key)
    {
        ArgumentException.ThrowIfNullOrEmpty(key);
        Key = key;
    }

    /// <summary>The child's key, unique in its supervisor.</summary>
    public string Key { get; }

    /// <summary>The actor class and its arguments. Null for a child that is a delegate.</summary>
    public ProcessSpec? Process { get; private init; }

    /// <summary>The delegate that runs as the child's body, or null for other kinds of child.</summary>
    public Func<ProcessContext, CancellationToken, Task>? Body { get; private init; }

    /// <summary>The delegate that starts a child created with <see cref="StartedBy"/>; otherwise null.</summary>
    public Func<ProcessContext, CancellationToken, ValueTask<StartAnswer>>? Starter { get; private init; }

    /// <summary>An optional local name for the child. It cannot be combined with a <see cref="Starter"/>.</summary>
    public string? Name { get; init; }

    /// <summary>When the child is restarted. The default is <see cref="Restart.Permanent"/>.</summary>
    public Restart Restart { get; init; }

    /// <summary>
    /// How long the child has to exit after <see cref="ExitReason.Shutdown"/> before it is killed, from zero to 49
    /// days, or <see cref="Timeout.InfiniteTimeSpan"/>. The default is null, which means 5 s for a worker and no limit
    /// for a supervisor.
    /// </summary>
    public TimeSpan? Shutdown { get; init; }

    /// <summary>
    /// Whether the child is a supervisor. By default, it is true for <see cref="Supervisor"/> and derived classes.
    /// </summary>
    public bool IsSupervisor { get; init; }

    /// <summary>The value of <see cref="Shutdown"/>, or its default.</summary>
    internal TimeSpan StopTimeout => Shutdown ?? (IsSupervisor ? Timeout.InfiniteTimeSpan : UsualShutdown);

    /// <summary>Whether the child is a delegate of this program.</summary>
    internal bool IsCode => Process is null;

    /// <summary>Describes a child that is an actor of a registered class.</summary>
    /// <param name="key">The child's key.</param>
    /// <param name="process">The actor class and its arguments.</param>
    public static ChildSpec Of(string key, ProcessSpec process)
    {
        ArgumentNullException.ThrowIfNull(process);
        return new(key) { Process = process, IsSupervisor = typeof(Supervisor).IsAssignableFrom(process.Type) };
    }

    /// <summary>Describes a child that runs a delegate, and exits when the delegate returns or throws.</summary>
    /// <param name="key">The child's key.</param>
    /// <param name="body">The delegate to run.</param>
    public static ChildSpec Of(string key, Func<ProcessContext, CancellationToken, Task> body)
    {
        ArgumentNullException.ThrowIfNull(body);
        return new(key) { Body = body };
    }

    /// <summary>Describes a child that is started by a delegate, which runs inside the supervisor.</summary>
    /// <remarks>
    /// The delegate must link the child to the supervisor: start it through <see cref="ProcessContext.Processes"/> with
    /// <see cref="StartOptions.Link"/>. If the delegate throws, the start fails.
    /// </remarks>
    /// <param name="key">The child's key.</param>
    /// <param name="starter">Starts the actor. Its argument is the supervisor's context.</param>
    public static ChildSpec StartedBy(
        string key,
        Func<ProcessContext, CancellationToken, ValueTask<StartAnswer>> starter
    )
    {
        ArgumentNullException.ThrowIfNull(starter);
        return new(key) { Starter = starter };
    }

    /// <exception cref="ArgumentException">The child cannot work.</exception>
    internal void Validate()
    {
        if (
            Shutdown is { } span
            && (span < TimeSpan.Zero || span > TimerLimits.Longest)
            && span != Timeout.InfiniteTimeSpan
        )
        {
            throw new ArgumentOutOfRangeException(
                null,
                $"The child '{Key}' has a shutdown timeout of {span}: it must be between zero and "
                    + $"{TimerLimits.Longest.Days} days, or infinite."
            );
        }

        if (Name is not null && Starter is not null)
            throw new ArgumentException(
                $"The child '{Key}' is started by a delegate, which must register the name '{Name}' itself."
            );
        if (!Enum.IsDefined(Restart))
            throw new ArgumentException($"The child '{Key}' has an unknown restart kind: {Restart}.");
    }

    void IBuiltInPayload.Write(PayloadWriter writer)
    {
        if (IsCode)
            throw new ContractException(
                $"The child '{Key}' is a delegate, which cannot be sent: use an actor class, or start it on the "
                    + "supervisor's node through "
                    + $"{nameof(SupervisionExtensions)}.{nameof(SupervisionExtensions.StartChildAsync)}."
            );
        writer.Write(ChildSpecProto.KeyField, Key);
        writer.Write(ChildSpecProto.ProcessField, Process);
        writer.Write(ChildSpecProto.NameField, Name);
        writer.Write(ChildSpecProto.RestartField, Restart);
        writer.Write(ChildSpecProto.ShutdownField, Shutdown);
        writer.Write(ChildSpecProto.IsSupervisorField, IsSupervisor);
    }

    static ChildSpec IBuiltInPayload<ChildSpec>.Read(PayloadReader reader)
    {
        string? key = reader.Find<string?>(ChildSpecProto.KeyField);
        ProcessSpec? process = reader.Find<ProcessSpec?>(ChildSpecProto.ProcessField);
        if (string.IsNullOrEmpty(key) || process is null)
            throw new Foundation.Wire.WireFormatException("a supervisor's child is missing its key or actor");
        return new(key)
        {
            Process = process,
            Name = reader.Find<string?>(ChildSpecProto.NameField),
            Restart = reader.Find<Restart>(ChildSpecProto.RestartField),
            Shutdown = reader.Find<TimeSpan?>(ChildSpecProto.ShutdownField),
            IsSupervisor = reader.Find<bool>(ChildSpecProto.IsSupervisorField),
        };
    }
}

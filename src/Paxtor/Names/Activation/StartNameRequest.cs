using Paxtor.Foundation.Wire;
using Paxtor.Processes;

namespace Paxtor.Names;

/// <summary>Requests a node to ensure that a name has a process.</summary>
internal sealed record StartNameRequest
{
    public required LockKey Key { get; init; }

    /// <summary>The name of the class, as nodes send it.</summary>
    public required string Class { get; set; }

    public required NameRestart Restart { get; init; }

    /// <summary>The start arguments, as nodes send them.</summary>
    public required byte[] Arguments { get; init; }

    /// <summary>Null leaves it to the node that runs the process; see <see cref="NameHost.OnLostOf"/>.</summary>
    public OnLost? OnLost { get; init; }

    /// <summary>The time limit for the start itself.</summary>
    public TimeSpan StartTimeout { get; init; }

    /// <summary>The idle time-out of this name. Null for that of the class.</summary>
    public TimeSpan? IdleTimeout { get; init; }

    /// <summary>
    /// Whether the node that starts the process takes <see cref="Restart"/>, <see cref="OnLost"/> and
    /// <see cref="StartTimeout"/> from its declaration of the class.
    /// </summary>
    public bool IsAsDeclared { get; init; }

    /// <summary>The number of restarts before. Only for permanent names.</summary>
    public int Restarts { get; init; }

    /// <summary>
    /// Whether this is a restart, or a start for a reminder, and not a use of the name. It gives up if the spec that
    /// this node knows was removed meanwhile.
    /// </summary>
    public bool IsRestart { get; init; }

    /// <summary>
    /// The mod revision of the claim to take over from another node, whose process has ended. 0 for a start. The reply
    /// is sent as soon as the claim has moved. If that claim does not exist any more, nothing is started.
    /// </summary>
    public long MovesFrom { get; init; }

    /// <summary>
    /// The state that a topic has left for its successor. Only a move proves that no other has run in between.
    /// </summary>
    public byte[]? Handover { get; set; }

    /// <summary>
    /// Whether the reply to a move is sent only when the process has started. Then a node that cannot start the process
    /// is noticed.
    /// </summary>
    public bool IsAwaited { get; init; }

    /// <summary>
    /// Whether the node starts the process although it keeps out names, since no other node takes this one.
    /// </summary>
    public bool IsLastResort { get; set; }

    /// <summary>The number of one-way messages that follow a move. See <see cref="ExpectedMail"/>.</summary>
    public int Mail { get; set; }

    /// <summary>
    /// The number of the method for which the process is started or has moved, or 0; see
    /// <see cref="Sessions.ClassVersion"/>. A node that lacks the method starts nothing, and moves a process it has.
    /// </summary>
    public uint Method { get; init; }

    /// <summary>The node that the caller has chosen for that move. Null for any.</summary>
    public string? MovesTo { get; init; }

    /// <summary>The caller's <see cref="NameOptions.Stays"/>.</summary>
    public bool Stays { get; init; }

    /// <summary>Whether the process has moved for <see cref="Method"/>. See <see cref="MethodMoves"/>.</summary>
    public bool HasMovedForMethod { get; init; }

    /// <summary>
    /// Whether the start is for messages that an earlier process of a permanent name has left. Like a move, it does not
    /// create the name if that was removed.
    /// </summary>
    public bool NeedsSpec { get; init; }

    /// <summary>Whether the reply may name a process that <see cref="ProcessCell.IsFinishing">finishes</see>.</summary>
    public bool TakesLeaving { get; set; }

    /// <inheritdoc cref="ClassStart.Chain"/>
    public CallContext? Chain { get; set; }

    /// <summary>
    /// Whether the name consists of the class and a key. Then the options that are declared for the class apply to it.
    /// </summary>
    public bool IsOfClass => Arguments.Length == 0 && KeyText.Parts(Key.Encoded) is [var first, _] && first == Class;

    /// <summary>Writes the frame that sends the request to another node.</summary>
    public void Write(ProtoWriter writer, RequestId id, bool callsEarly = false) =>
        (StartNameCodec.ToFrame(id, this) with { CallsEarly = callsEarly }).Write(writer);

    /// <summary>Returns what is requested, for error messages.</summary>
    public override string ToString() => $"The start of the actor {Key}";

    /// <summary>Returns the name with the arguments and options of this request.</summary>
    public NamedProcessSpec ToName()
    {
        NameOptions options = new()
        {
            ChosenOnLost = OnLost,
            StartTimeout = StartTimeout,
            IdleTimeout = IdleTimeout,
        };
        return NamedProcessSpec.Sent(Key, Class, Arguments, Restart, options);
    }

    /// <summary>Returns the process that a permanent name starts.</summary>
    public SpecRecord ToSpec() =>
        new(
            Class,
            Arguments,
            OnLost,
            StartTimeout < TimeSpan.Zero ? 0 : Math.Max(1, (long)StartTimeout.TotalMilliseconds)
        );

    /// <summary>Returns the same request with the spec that the store has for the permanent name.</summary>
    /// <param name="spec">The spec in the store.</param>
    /// <param name="restarts">The number of restarts, as far as this node knows.</param>
    public StartNameRequest With(SpecRecord spec, int restarts) =>
        this with
        {
            Arguments = spec.Arguments,
            OnLost = spec.OnLost,
            StartTimeout = spec.StartTimeout,
            Restarts = Math.Max(Restarts, restarts),
        };

    /// <summary>Returns the conflict between another use of the key and this one; null when there is none.</summary>
    /// <param name="className">The class of the other use.</param>
    /// <param name="restart">Its kind.</param>
    public string? Conflict(string className, NameRestart restart) =>
        className == Class && restart == Restart
            ? null
            : $"The key {Key} belongs to a {Word(restart)} actor of class {className}, but it was used for a "
                + $"{Word(Restart)} actor of class {Class}. A key has one class and one restart policy.";

    private static string Word(NameRestart restart) => restart == NameRestart.Permanent ? "permanent" : "temporary";
}

/// <summary>The reply to a <see cref="StartNameRequest"/>.</summary>
/// <param name="Outcome">The outcome.</param>
/// <param name="Pid">The process of the name, if it has one.</param>
/// <param name="Text">The conflict, or the reason of a refusal.</param>
/// <param name="Names">The number of named processes on the node.</param>
internal sealed record StartNameReply(StartNameOutcome Outcome, Pid Pid = default, string Text = "", int Names = 0)
{
    /// <summary>The version of the state, if it is too new for the node. Otherwise 0.</summary>
    public int StateVersion { get; init; }

    /// <summary>Whether the process exits, and takes only calls back and one-way messages.</summary>
    public bool IsLeaving { get; init; }

    /// <summary>The idle time-out of the process, for the cache of a node that does not declare its class.</summary>
    public TimeSpan? IdleTimeout { get; init; }
}

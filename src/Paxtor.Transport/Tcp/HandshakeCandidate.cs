using Paxtor.Foundation.Loop;
using Paxtor.Foundation.Pool;

namespace Paxtor.Transport;

/// <summary>The verdict of the loop on a <see cref="HandshakeCandidate"/>.</summary>
internal enum HandshakeVerdict
{
    /// <summary>The connection is accepted, and now belongs to the loop.</summary>
    Attached,

    /// <summary>This node has no objection. The arbiter must decide.</summary>
    Proceed,

    /// <summary>The connection is refused; see <see cref="HandshakeCandidate.Refusal"/>.</summary>
    Refused,

    /// <summary>The network has stopped.</summary>
    Abandoned,
}

/// <summary>A connection in its handshake that waits for the verdict of the loop.</summary>
/// <remarks>
/// Either the loop takes the connection, or the end of the network abandons it. So the socket always has exactly one
/// owner, also if the loop no longer runs.
/// </remarks>
internal sealed class HandshakeCandidate(
    PeerTable table,
    Hello hello,
    Func<EventLoop, SocketTransport>? takeTransport,
    ulong decision,
    byte[]? preface
) : LoopItem
{
    /// <summary>The task of the verdict. Its continuation begins on the loop, and must leave it at once.</summary>
    private readonly TaskCompletionSource<HandshakeVerdict> verdict = new();
    private int claimed;

    /// <summary>The hello of the peer.</summary>
    public Hello Hello => hello;

    /// <summary>The decision that this node received from the arbiter; 0 if there is none yet.</summary>
    public ulong Decision => decision;

    /// <summary>The frames that the arbiter sends before its decision.</summary>
    public byte[] Preface => preface ?? [];

    /// <summary>Whether the peer is the arbiter, and has not sent its decision yet.</summary>
    public bool IsInquiry => takeTransport is null;

    /// <summary>Whether the connection replaces the socket of the present one.</summary>
    public bool IsRenewal { get; init; }

    /// <summary>The earlier step of the same handshake, on the node that was dialed.</summary>
    public HandshakeCandidate? Inquiry { get; init; }

    /// <summary>Whether this node has dialed.</summary>
    public bool IsDialed { get; init; }

    /// <summary>See <see cref="Hello.Renewal"/>.</summary>
    public ulong Renewal { get; init; }

    public Refusal? Refusal { get; set; }

    /// <summary>
    /// The lost connection that this node reports to the arbiter. Set with <see cref="HandshakeVerdict.Proceed"/>.
    /// </summary>
    public (ulong Decision, ulong Incarnation) Lost { get; set; }

    public SocketTransport TakeTransport() =>
        takeTransport is not null
            ? takeTransport(table.Loop)
            : throw new InvalidOperationException("An inquiry has no transport to take.");

    public async Task<HandshakeVerdict> AskAsync(CancellationToken stopping)
    {
        table.Loop.Post(this);
        using CancellationTokenRegistration registration = stopping.UnsafeRegister(
            static s =>
            {
                var candidate = (HandshakeCandidate)s!;
                if (candidate.TryClaim())
                    candidate.verdict.SetResult(HandshakeVerdict.Abandoned);
            },
            this
        );
        HandshakeVerdict answer = await verdict.Task.ConfigureAwait(false);
        await new PoolSwitch();
        return answer;
    }

    public override void Run()
    {
        if (TryClaim())
            verdict.SetResult(table.Decide(this));
    }

    private bool TryClaim() => Interlocked.Exchange(ref claimed, 1) == 0;
}

using Paxtor.Foundation.Loop;

namespace Paxtor.Locks;

/// <summary>
/// The answer to a request that has given up, held back until the store no longer shows the request. Otherwise the
/// caller's next try, on any node, could be refused because of it. On the loop.
/// </summary>
internal sealed class DelayedAnswer
{
    private readonly LoopTimer timer;
    private Action? answer;

    public DelayedAnswer(EventLoop loop, Action answer)
    {
        this.answer = answer;
        timer = loop.CreateTimer(static a => ((DelayedAnswer)a!).Give(), this);
        timer.Arm(LimitOn(loop));
    }

    /// <summary>How long a request that gives up waits for the store at most.</summary>
    public static TimeSpan LimitOn(EventLoop loop) => TimeSpan.FromSeconds(1) + loop.StallAllowance;

    /// <summary>Gives the answer, unless that is done.</summary>
    public void Give()
    {
        if (answer is not { } give)
            return;
        answer = null;
        timer.Dispose();
        give();
    }
}

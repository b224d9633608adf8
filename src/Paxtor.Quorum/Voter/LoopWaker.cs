using Paxtor.Foundation.Loop;

namespace Paxtor.Quorum.Voter;

/// <summary>An empty item that causes another turn of the loop.</summary>
internal sealed class LoopWaker(EventLoop loop) : LoopItem
{
    private bool posted;

    public void Post()
    {
        if (posted)
            return;
        posted = true;
        loop.Post(this);
    }

    public override void Run() => posted = false;
}

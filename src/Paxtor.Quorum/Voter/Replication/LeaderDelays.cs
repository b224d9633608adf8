using Paxtor.Foundation.Loop;

namespace Paxtor.Quorum.Voter;

/// <summary>Ends the short delays by which a leader saves messages and writes.</summary>
internal sealed class LeaderDelays(EventLoop loop)
{
    /// <summary>
    /// A leader without new entries sends followers the commit index after this delay. Only the watches on a follower
    /// wait for it. Under load the next append has the commit index, which saves a third of the messages between
    /// voters.
    /// </summary>
    private readonly Delay commitNotice = new(loop, milliseconds: 1, static driver => driver.Raft.NotifyCommit());

    /// <summary>The longest time that a batch waits for more requests.</summary>
    private readonly Delay batch = new(loop, milliseconds: 1, static driver => driver.StopWaiting());

    /// <summary>
    /// The pause of a spare follower between two appends. If a faster follower stalls, commits wait that much longer.
    /// </summary>
    private readonly Delay spares = new(loop, milliseconds: 3, static driver => driver.Raft.ResumeSpares());

    /// <summary>Begins the delays that a turn has made due, and drops those that are not needed any more.</summary>
    public void Update(RaftDriver driver)
    {
        commitNotice.Follow(driver, driver.Raft.CommitNoticeDue ? 1 : 0);
        batch.Follow(driver, driver.WaitingBatch);
        spares.Follow(driver, driver.Raft.SparesPause ? 1 : 0);
    }

    /// <summary>Drops all delays, because the voter stops.</summary>
    public void Cancel()
    {
        commitNotice.Follow(null, 0);
        batch.Follow(null, 0);
        spares.Follow(null, 0);
    }

    private sealed class Delay
    {
        private readonly LoopTimer timer;
        private readonly TimeSpan length;
        private RaftDriver? driver;
        private long cause;

        public Delay(EventLoop loop, int milliseconds, Action<RaftDriver> end)
        {
            length = TimeSpan.FromMilliseconds(milliseconds);
            timer = loop.CreateTimer(
                _ =>
                {
                    cause = 0;
                    end(driver!);
                },
                null
            );
        }

        /// <summary>Begins the delay anew if it has another cause than before. 0 is none.</summary>
        public void Follow(RaftDriver? present, long newCause)
        {
            driver = present;
            if (newCause == cause)
                return;
            cause = newCause;
            if (cause == 0)
                timer.Cancel();
            else
                timer.Arm(length);
        }
    }
}

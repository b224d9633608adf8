namespace Paxtor.Quorum.Tests.Storage;

public sealed class DiskFailureTests
{
    [Theory]
    [Trait("Run", "Full")]
    [InlineData(false)]
    [InlineData(true)]
    public void Failure_OfEachOperation_EndsTheLogOrIsTriedAgain_AndLosesNothingAcknowledged(bool powerFails)
    {
        int ended = 0,
            triedAgain = 0;
        for (int seed = 1; seed <= 2; seed++)
        {
            for (int operation = 0; ; operation++)
            {
                var run = new StorageRun(seed, seed == 2 ? StorageRun.Large : null);
                run.Disk.Faults.FailAfterOperations = operation;
                if (run.StepUntilFailure(60))
                {
                    ended++;
                    AssertUnusable(run);
                }
                else if (run.Disk.Faults.FailAfterOperations is null)
                {
                    triedAgain++;
                    run.CatchUp();
                }
                else
                {
                    break;
                }

                End(run, powerFails);
                run.Open();
                Assert.False(run.StepUntilFailure(20));
            }
        }

        Assert.True(ended > 100 && triedAgain > 10, $"{ended} failures ended the log, {triedAgain} were tried again.");
    }

    /// <summary>A full disk ended a voter while half of its log was free, and kept it from starting again.</summary>
    [Theory]
    [Trait("Run", "Full")]
    [InlineData(false, false)]
    [InlineData(false, true)]
    [InlineData(true, false)]
    [InlineData(true, true)]
    public void DiskThatStaysFull_EndsNothing_AndAllIsWrittenOnceThereIsRoom(bool powerFails, bool othersTakeAll)
    {
        int refused = 0,
            waited = 0;
        for (int free = 0; free < 120_000; free += 2777)
        {
            var run = new StorageRun(free + 1, free % 2 == 0 ? StorageRun.Large : null);
            run.Disk.Faults.FreeBytes = free;
            run.Disk.Faults.OthersTakeAll = othersTakeAll;
            Assert.False(run.StepUntilFailure(150));
            refused += run.Refusals;
            waited += run.Work.HasRetry ? 1 : 0;
            if (run.Storage.Log.Problem is not null)
            {
                run.Work.Background();
                Assert.Contains("No space left", run.Room.Problem, StringComparison.Ordinal);
            }

            // It starts on the full disk, too.
            End(run, powerFails);
            run.Open();
            Assert.False(run.StepUntilFailure(50));
            run.Disk.Faults.FreeBytes = null;
            run.CatchUp();
            Assert.False(run.StepUntilFailure(20));
            run.CatchUp();
            End(run, powerFails);
            run.Open();
        }

        Assert.True(refused > 0 && waited > 5, $"The disk refused {refused} snapshots, and {waited} logs were full.");
    }

    [Fact]
    public void Sync_ThatFailed_IsNeverTriedAgain()
    {
        var run = new StorageRun(4);
        run.EnqueueBatch(install: false);
        run.EnqueueBatch(install: false);
        Assert.True(run.Work.Write());
        run.Disk.Faults.FailAfterOperations = 0;
        Assert.Throws<IOException>(run.Work.Sync);
        Assert.Throws<InvalidOperationException>(run.Work.Sync);
        Assert.Throws<InvalidOperationException>(() => run.Work.Background());
    }

    [Fact]
    public void Recovery_AfterAFailedSyncWithoutPowerFailure_MakesDurableWhatItReports()
    {
        // The process saw its sync fail and ended; the pages stayed in the cache, clean.
        for (int seed = 1; seed <= 40; seed++)
        {
            var run = new StorageRun(seed);
            run.EnqueueBatch(install: false);
            run.EnqueueBatch(install: false);
            Assert.True(run.Work.Write());
            run.Disk.Faults.FailAfterOperations = 0;
            Assert.Throws<IOException>(run.Work.Sync);
            run.Disk.Kill();
            run.Open();
            ulong last = run.Storage.Log.LastIndex;
            run.Disk.Crash();
            run.Open();
            Assert.Equal(last, run.Storage.Log.LastIndex);
        }
    }

    private static void AssertUnusable(StorageRun run)
    {
        Assert.Throws<InvalidOperationException>(() => run.Work.Write());
        Assert.Throws<InvalidOperationException>(run.Work.Sync);
        Assert.Throws<InvalidOperationException>(run.Work.Complete);
        Assert.Throws<InvalidOperationException>(() => run.Work.Background());
        Assert.Throws<InvalidOperationException>(() => run.Work.Confirm());
    }

    private static void End(StorageRun run, bool powerFails)
    {
        if (powerFails)
            run.Disk.Crash();
        else
            run.Disk.Kill();
    }
}

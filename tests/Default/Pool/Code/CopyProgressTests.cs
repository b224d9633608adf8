using Paxtor.Pool.Programs;

namespace Paxtor.Pool.Tests.Code;

public sealed class CopyProgressTests
{
    private readonly ManualTime time = new();
    private readonly TestLog log = new();
    private readonly List<string> reports = [];
    private readonly CopyProgress progress;

    public CopyProgressTests() =>
        progress = new CopyProgress(time, log) { Observer = new CopyObserver(p => reports.Add(p.ToString())) };

    [Fact]
    public void QuickCopy_IsNotReported()
    {
        time.Advance(CopyProgress.Interval * 2);
        using (CopyProgress.Copy copy = progress.Begin("a", 1_000_000))
        {
            time.Advance(CopyProgress.Interval / 2);
            copy.Advance(1_000_000);
        }

        Assert.Empty(reports);
        Assert.Empty(log.Lines);
    }

    [Fact]
    public void SlowCopies_AreReportedAsOneSum_OncePerInterval_AndAtTheEnd()
    {
        CopyProgress.Copy a = progress.Begin("a", 2_000_000);
        CopyProgress.Copy b = progress.Begin("b", 3_000_000);
        time.Advance(CopyProgress.Interval);
        a.Advance(1_000_000);
        a.Advance(1_000_000);
        a.Dispose();
        time.Advance(CopyProgress.Interval);
        b.Advance(1_000_000);
        b.Advance(2_000_000);
        b.Dispose();
        b.Dispose();
        using CopyProgress.Copy later = progress.Begin("c", 4_000_000);
        time.Advance(CopyProgress.Interval);
        later.Advance(500_000);
        Assert.Equal(
            [
                "Copying the program to 2 hosts: 1.0 of 5.0 MB.",
                "Copying the program to b: 3.0 of 5.0 MB.",
                "Copied 5.0 of 5.0 MB of the program.",
                "Copying the program to c: 0.5 of 4.0 MB.",
            ],
            reports
        );
        Assert.All(reports, report => Assert.True(log.Has(report)));
    }

    [Fact]
    public void CopyThatAnotherCompletes_IsCountedOnce()
    {
        using (CopyProgress.Copy other = progress.Begin("a", 1_000_000))
        {
            time.Advance(CopyProgress.Interval);
            other.Advance(1_000_000);
            using (CopyProgress.Copy failed = progress.Begin("b", 3_000_000))
                failed.Advance(1_000_000);
            using CopyProgress.Copy rest = progress.Begin("b", 2_000_000);
            rest.Advance(2_000_000);
        }

        Assert.Equal("Copied 4.0 of 4.0 MB of the program.", reports[^1]);
    }

    [Fact]
    public void ObserverThatThrows_IsLogged_AndDoesNotFailTheCopy()
    {
        progress.Observer = new CopyObserver(static _ => throw new InvalidOperationException("no display"));
        using CopyProgress.Copy copy = progress.Begin("a", 2);
        time.Advance(CopyProgress.Interval);
        copy.Advance(1);
        Assert.True(log.Has("no display"));
    }
}

/// <summary>Unlike <see cref="Progress{T}"/>, it reports on the calling thread.</summary>
internal sealed class CopyObserver(Action<PoolCopyProgress> report) : IProgress<PoolCopyProgress>
{
    public void Report(PoolCopyProgress value) => report(value);
}

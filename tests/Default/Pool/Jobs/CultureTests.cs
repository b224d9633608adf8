using System.Globalization;
using Paxtor.Foundation.Wire;
using Paxtor.Pool.Globalization;
using Paxtor.Pool.Jobs;

namespace Paxtor.Pool.Tests.Jobs;

/// <summary>
/// Jobs run in the culture of their caller. This process has no ICU; <c>ApplicationTests</c> has real cultures.
/// </summary>
public sealed class CultureTests
{
    [Fact]
    public async Task EveryKindOfJob_HasTheCultureOfItsCaller_AsItIsAtTheCall()
    {
        await using JobNetwork network = await JobNetwork.StartAsync();
        JobPool pool = network.Pool;
        CultureInfo culture = new("") { NumberFormat = { NumberDecimalSeparator = ",", NumberGroupSeparator = "." } };
        CultureInfo.CurrentCulture = culture;
        Assert.Equal(1.5, await pool.RunAsync(() => Parse("1,5")));
        Assert.Equal(1.5, await pool.RunAsync(() => NestedAsync("1,5")));
        Assert.Equal(1.5, (await pool.MapAsync(["1,5"], text => Parse(text)).SingleAsync()).Result);
        await pool.SpawnAsync(() => Tell("culture of a spawned job"));
        Assert.Equal("1,5 March 2031 ,", await Work.Gate("culture of a spawned job").Task.WaitAsync(Wait.Limit));

        Action[] changes =
        [
            () => culture.NumberFormat.NumberDecimalSeparator = "'",
            () => culture.DateTimeFormat.MonthNames = [.. Enumerable.Repeat("month", 12), ""],
            () => culture.DateTimeFormat.Calendar.TwoDigitYearMax = 2000,
            () => culture.TextInfo.ListSeparator = ";",
            () => CultureInfo.CurrentCulture = CultureInfo.InvariantCulture,
        ];
        foreach (Action change in changes)
        {
            string before = await pool.RunAsync(() => Sample());
            change();
            Assert.NotEqual(before, Sample());
            Assert.Equal(Sample(), await pool.RunAsync(() => Sample()));
        }
    }

    [Fact]
    public async Task MemberWithoutIcu_ImitatesEnglish_AndRunsAJobOfAnOlderMember()
    {
        await using JobNetwork network = await JobNetwork.StartAsync();
        JobDispatcher jobs = network.Dispatchers[0];
        CapturedJob job = JobCapture.Capture(() => Parse("1,5"), jobs.Serializer);
        Assert.Equal(15.0, await jobs.RunAsync(job with { Culture = null! }, null, default));

        ProtoWriter english = new();
        english.String(1, "en-ZA");
        english.String(2, "en-US");
        english.String(5, ",");
        english.String(6, " ");
        Assert.Equal(
            1.5,
            await jobs.RunAsync(job with { Culture = JobCulture.Of(english.Written.ToArray()) }, null, default)
        );
    }

    [Theory]
    [Trait("Run", "Full")]
    [InlineData("de-DE", "", "")]
    [InlineData("en-US", "de-DE", "")]
    [InlineData("th-TH", "th-TH", nameof(ThaiBuddhistCalendar))]
    public async Task MemberWithoutIcu_ImitatesAnyCulture_AndTheCallerIsWarnedOnce(
        string name,
        string language,
        string calendar
    )
    {
        TestLog log = new();
        await using WorkerPool pool = await WorkerPool.StartAsync(
            new PoolOptions { Name = "culture", Hosts = [new PoolHost("localhost")] },
            log
        );
        ProtoWriter culture = new();
        culture.String(1, name);
        culture.String(2, language);
        culture.String(4, calendar);
        culture.String(5, ",");
        culture.String(6, ".");
        CapturedJob job = JobCapture.Capture(() => Parse("1,5"), pool.Jobs.Serializer) with
        {
            Culture = JobCulture.Of(culture.Written.ToArray()),
        };
        Assert.Equal(1.5, await pool.Jobs.RunAsync(job, null, default));
        Assert.Equal(1.5, await pool.Jobs.RunAsync(job, null, default));
        Assert.Equal(1, log.CountOf("Install ICU"));
    }

    [Fact]
    public void Culture_ThatHasNotChanged_CostsNoAllocation()
    {
        CultureInfo.CurrentCulture = new CultureInfo("") { NumberFormat = { NegativeSign = "~" } };
        JobCulture first = JobCulture.Current;
        Assert.Same(first, JobCulture.Current);
        long before = GC.GetAllocatedBytesForCurrentThread();
        _ = JobCulture.Current;
        Assert.Equal(before, GC.GetAllocatedBytesForCurrentThread());

        CultureInfo.CurrentCulture.NumberFormat.NaNSymbol = new string('x', CultureFormat.BytesMax);
        Assert.Throws<JobCaptureException>(() => JobCulture.Current);
        CultureInfo.CurrentCulture = CultureInfo.InvariantCulture;
    }

    public static double Parse(string text) => double.Parse(text, CultureInfo.CurrentCulture);

    public static async Task<double> NestedAsync(string text)
    {
        await Task.Yield();
        return await JobContext.Current!.Pool.RunAsync(() => Parse(text));
    }

    internal static void Tell(string gate) => Work.Gate(gate).TrySetResult(Sample());

    public static string Sample()
    {
        CultureInfo culture = CultureInfo.CurrentCulture;
        return $"{1.5} {culture.DateTimeFormat.GetMonthName(3)} "
            + $"{culture.DateTimeFormat.Calendar.ToFourDigitYear(31)} {culture.TextInfo.ListSeparator}";
    }
}

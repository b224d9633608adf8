using System.Text.Json;
using Paxtor.State;

namespace Paxtor.Cli.Tests.Commands;

/// <summary><c>paxtor jobs</c> and its commands against a real node.</summary>
public sealed class JobsCommandTests
{
    [Fact]
    [Trait("Run", "Full")]
    public async Task Job_IsPausedRequestedAndShown_AndItsTextStaysText()
    {
        await using SingleNode single = await SingleNode.StartAsync();
        DateTimeOffset due = new(2026, 3, 2, 2, 0, 0, TimeSpan.Zero);
        RunRecord last = new(Schedule.Cron("0 2 * * *"), due);
        ScheduledJobRun failed = new()
        {
            Due = due,
            Started = due,
            Duration = TimeSpan.FromSeconds(1.5),
            Outcome = ScheduledJobOutcome.Failed,
            Node = "web1@host",
            Error = "IOException: \u001b[2Jgone",
            RetriesExhausted = true,
        };
        await single.PutAsync(StateKeys.OfSingleton("report"), new StateRecord { Run = last.Encode() }.Encode());
        await single.PutAsync(JobKeys.Record("report"), new JobRecord { Runs = [failed] }.Encode());

        string[] outputs = await Task.WhenAll(
            single.ExpectAsync(0, "paxtor jobs pause report && paxtor jobs run report && paxtor jobs show report"),
            single.ExpectAsync(66, "paxtor jobs run Report", "no scheduled job \"Report\". Did you mean \"report\"?")
        );
        Assert.StartsWith("Paused \"report\".\nRequested a run of \"report\"", outputs[0], StringComparison.Ordinal);
        Assert.Contains("paused, run requested, no leader", outputs[0], StringComparison.Ordinal);
        Assert.Matches(@"1\.5s +failed \(no retry left\) +schedule +1 +web1@host +IOException: ", outputs[0]);
        Assert.DoesNotContain('\u001b', outputs[0]);

        string json = await single.ExpectAsync(
            0,
            "(paxtor state export && paxtor jobs resume report) >/dev/null && paxtor jobs --json",
            "the job \"report\" is paused, which an export omits"
        );
        JsonElement job = JsonDocument.Parse(json).RootElement[0];
        Assert.False(job.GetProperty("paused").GetBoolean());
        Assert.True(job.GetProperty("runRequested").GetBoolean());
        Assert.Equal("failed", job.GetProperty("runs")[0].GetProperty("outcome").GetString());
    }

    [Fact]
    public async Task Cancel_MarksTheRunInProgress_OrSaysWhyNot()
    {
        await using SingleNode single = await SingleNode.StartAsync();
        DateTimeOffset due = new(2026, 3, 2, 2, 0, 0, TimeSpan.Zero);
        RunRecord last = new(Schedule.Cron("0 2 * * *"), due);
        JobRecord job = new()
        {
            Runs =
            [
                new()
                {
                    Due = due,
                    Started = due,
                    Outcome = ScheduledJobOutcome.Running,
                    Node = single.Node.Name,
                },
            ],
        };
        await single.PutAsync(StateKeys.OfSingleton("report"), new StateRecord { Run = last.Encode() }.Encode());
        await single.PutAsync(JobKeys.Record("report"), job.Encode());
        await single.ExpectAsync(66, "paxtor jobs cancel report", "has no run in progress");
        await using LockHandle owned = await single.Node.Locks.AcquireAsync("report");
        Assert.Matches(
            "(?s)^Cancelled the run of \"report\" for 2026-03-02 02:00:00Z on .*told to stop, still running",
            await single.ExpectAsync(0, "paxtor jobs cancel report && paxtor jobs")
        );
    }
}

using System.Text.Json;
using Paxtor.Cli.Commands;
using Paxtor.Cli.Tests.Commands;
using Paxtor.JobQueues;

namespace Paxtor.Cli.Tests.JobQueues;

/// <summary><c>paxtor queues</c> and its commands against a real node.</summary>
public sealed class QueuesCommandTests
{
    [Theory]
    [InlineData("retry mail", "either the id of a job or --all-failed")]
    [InlineData("delete mail a --all-failed -y", "either the id of a job or --all-failed")]
    [InlineData("delete mail a --state ready -y", "either the id of a job or --all-failed or --state")]
    [InlineData("delete mail --all-failed --key acme -y", "--key needs --state")]
    [InlineData("delete mail --state ready,recurring -y", "'recurring'; expected any of scheduled, blocked")]
    [InlineData("delete mail --state , -y", "expected any of")]
    [InlineData("delete mail --state ready --key \"\" -y", "--key")]
    [InlineData("jobs mail --limit 0", "expected a number from 1 to")]
    [InlineData("jobs mail --state dead", "'failed'")]
    public void Misuse_IsRefusedBeforeConnecting(string line, string message) =>
        Assert.Contains(CommandTree.Create().Parse($"queues {line}").Errors, e =>
            e.Message.Contains(message, StringComparison.Ordinal)
        );

    [Fact]
    [Trait("Run", "Full")]
    public async Task Job_IsCancelledShownRetriedAndDeleted_AndItsTextStaysText()
    {
        await using SingleNode single = await SingleNode.StartAsync();
        IJobQueues queues = single.Node.GetJobQueues();
        await single
            .Node.GetJobQueue<Mail>("mail")
            .EnqueueAsync(new Mail("\u202eada"), new() { Id = "a\u001b[2J", Key = "two\nlines" });
        const string Job = @"mail $'a\e[2J'";

        await Task.WhenAll(
            single.ExpectAsync(66, "paxtor queues pause Mail", "no queue \"Mail\". Did you mean mail?"),
            single.ExpectAsync(66, "paxtor queues delete mail b", "has no job \"b\""),
            single.ExpectAsync(65, $"paxtor queues retry {Job}", "neither failed nor scheduled")
        );
        Assert.False(Assert.Single(await queues.ListAsync()).IsPaused);

        string shown = await single.ExpectAsync(
            0,
            $"paxtor queues pause mail && paxtor queues cancel {Job} && paxtor queues && paxtor queues jobs mail"
                + $" && paxtor queues show {Job}"
        );
        Assert.Matches("mail +paused +0 +0 +0 +0 +1 +0\n", shown);
        Assert.Matches(@"a\\u001b\[2J +failed +since .* two\\u000alines +0 +The job was cancelled", shown);
        Assert.Matches(@"(?si)Arguments:.*""\\u202eada"".*Last error:\n  The job was cancelled", shown);
        Assert.DoesNotContain(shown, static c => c is '\u001b' or '\u202e');

        string json = await single.ExpectAsync(
            0,
            $"paxtor queues retry {Job} >&2 && paxtor queues show {Job} --json",
            "The queue is paused."
        );
        JsonElement job = JsonDocument.Parse(json).RootElement;
        Assert.Equal("ready", job.GetProperty("state").GetString());
        Assert.Equal(new Mail("\u202eada"), job.GetProperty("arguments").Deserialize<Mail>(JsonSerializerOptions.Web));

        await single.ExpectAsync(0, $"paxtor queues delete {Job} && paxtor queues resume mail");
        Assert.Equal(new JobQueueInfo { Name = "mail" }, await queues.GetAsync("mail"));
    }

    [Fact]
    [Trait("Run", "Full")]
    public async Task AllFailed_CoversSeveralPages_AndNoOtherJob()
    {
        await using SingleNode single = await SingleNode.StartAsync();
        IJobQueues queues = single.Node.GetJobQueues();
        IJobQueue<int> mail = single.Node.GetJobQueue<int>("mail");
        await mail.EnqueueAsync(0, new() { Schedule = Schedule.In(TimeSpan.FromDays(1)) });
        EnqueueResult[] jobs = await Task.WhenAll(Enumerable.Range(0, 250).Select(i => mail.EnqueueAsync(i)));
        await queues.CancelAsync("mail", jobs[^1].Id);
        await Task.WhenAll(jobs[..^1].Select(job => FailAsync(single.Node, job.Id)));

        string json = await single.ExpectAsync(
            0,
            "paxtor queues jobs mail --state failed --limit 120 --json",
            "more failed jobs"
        );
        Assert.Equal(120, JsonDocument.Parse(json).RootElement.GetArrayLength());
        await single.ExpectAsync(64, "paxtor queues delete mail --all-failed </dev/null", "Use --yes");
        await single.ExpectAsync(0, "paxtor queues retry mail --all-failed >&2", "Requeued 249 failed jobs. Cancelled");
        await Task.WhenAll(jobs.Skip(10).Select(job => queues.CancelAsync("mail", job.Id)));
        await single.ExpectAsync(0, "paxtor queues delete mail --all-failed -y >&2", "Deleted 240 failed jobs.");
        JobQueueInfo left = Assert.Single(await queues.ListAsync());
        Assert.Equal((1, 10, 0), (left.Scheduled, left.Ready, left.Failed));
    }

    [Fact]
    [Trait("Run", "Full")]
    public async Task Jobs_AreFoundByKey_NewestFailureFirst_AndDeletedByState()
    {
        await using SingleNode single = await SingleNode.StartAsync();
        IJobQueues queues = single.Node.GetJobQueues();
        IJobQueue<int> mail = single.Node.GetJobQueue<int>("mail");
        await mail.EnqueueAsync(0, new() { Id = "digest", Schedule = Schedule.Cron("0 0 1 1 *") });
        await mail.EnqueueAsync(0, new() { Id = "other", Key = "other" });
        foreach (string id in (string[])["old", "new", "ready", "blocked"])
            await mail.EnqueueAsync(0, new() { Id = id, Key = "acme" });
        await queues.CancelAsync("mail", "old");
        await queues.CancelAsync("mail", "new");

        string json = await single.ExpectAsync(0, "paxtor queues jobs mail --key acme --limit 1 --json", "more failed");
        Assert.Equal(
            ["blocked", "ready", "new"],
            JsonDocument.Parse(json).RootElement.EnumerateArray().Select(static j => j.GetProperty("id").GetString())
        );
        const string First = "paxtor queues jobs mail --state failed --limit 1";
        Assert.Contains("\"old\"", await single.ExpectAsync(0, $"{First} --json", "more failed"));
        Assert.Contains("\"new\"", await single.ExpectAsync(0, $"{First} --json --newest", "more failed"));
        Assert.Contains("\nnew ", await single.ExpectAsync(0, First, "more failed"));
        await single.ExpectAsync(64, "paxtor queues delete mail --state ready </dev/null", "Use --yes");
        string deleted = await single.ExpectAsync(
            0,
            "paxtor queues delete mail --state ready,blocked --state failed --key acme -y"
                + " && paxtor queues delete mail --state scheduled -y"
        );
        Assert.Contains("Deleted 4 jobs.\nDeleted 0 jobs.\nKept 1 recurring job.", deleted, StringComparison.Ordinal);
        JobQueueInfo left = Assert.Single(await queues.ListAsync());
        Assert.Equal((1, 0, 1, 0), (left.Scheduled, left.Blocked, left.Ready, left.Failed));
    }

    [Fact]
    [Trait("Run", "Full")]
    public async Task RecurringJob_IsListedWithItsLastAndNextRun_AndShownWithItsContext()
    {
        await using SingleNode single = await SingleNode.StartAsync();
        IJobQueue<int> mail = single.Node.GetJobQueue<int>("mail");
        await mail.EnqueueAsync(0);
        PaxtorRequestContext.Set("Tenant", "acme\nLast error:");
        await mail.EnqueueAsync(0, new() { Id = "digest", Schedule = Schedule.Cron("0 0 1 1 *") });
        await ChangeAsync(single.Node, "digest", static job => job with { LastRun = new(0, 1_500, RunResult.Failed) });

        string shown = await single.ExpectAsync(
            0,
            "paxtor queues jobs mail --state recurring && paxtor queues show mail digest"
        );
        Assert.Matches(@"ERROR\ndigest .* scheduled +\d+-01-01 00:00:00Z +failed 1970-01-01 .*took 1.5s\nId:", shown);
        Assert.Contains("Request context:\n  Tenant:  acme\\u000aLast error:", shown, StringComparison.Ordinal);

        JsonElement job = JsonDocument
            .Parse(await single.ExpectAsync(0, "paxtor queues show mail digest --json"))
            .RootElement;
        Assert.Equal("acme\nLast error:", job.GetProperty("context").GetProperty("Tenant").GetString());
        Assert.Equal("failed", job.GetProperty("lastRun").GetProperty("result").GetString());
    }

    [Fact]
    public async Task AllFailed_IsNoMoreThanTheUserHasConfirmed()
    {
        await using SingleNode single = await SingleNode.StartAsync();
        IJobQueues queues = single.Node.GetJobQueues();
        foreach (string id in (string[])["seen", "later"])
            await single.Node.GetJobQueue<int>("mail").EnqueueAsync(0, new() { Id = id });
        await queues.CancelAsync("mail", "seen");
        QueueOperator confirmed = new(single.Node, Assert.Single(await queues.ListAsync()), "ada");
        await queues.CancelAsync("mail", "later");

        Assert.Equal(1, await confirmed.DeleteFailedAsync(CancellationToken.None));
        Assert.NotNull(await queues.GetJobAsync("mail", "later"));
    }

    private sealed record Mail(string To);

    private static Task<bool> FailAsync(PaxtorNode node, string id) =>
        ChangeAsync(node, id, static job => job with { Stage = JobStage.Failed, Error = "broken" });

    private static Task<bool> ChangeAsync(PaxtorNode node, string id, Func<StoredJob, StoredJob> change) =>
        NodeQueues.Of(node).ChangeAsync("mail", c => c.ChangeAsync(id, (job, _) => change(job!), default), default);
}

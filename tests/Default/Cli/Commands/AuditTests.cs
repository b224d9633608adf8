using System.CommandLine;
using Paxtor.Cli.Commands;
using Paxtor.Cli.Tests.Processes;
using Paxtor.Coordination;
using Paxtor.JobQueues;
using Paxtor.Names;
using Paxtor.State;
using Paxtor.Transport;

namespace Paxtor.Cli.Tests.Commands;

/// <summary>Every command that changes a cluster leaves an audit entry, whether it is allowed or denied.</summary>
public sealed class AuditTests
{
    private const string Contents = "private-contents";

    /// <summary>In an order in which each finds something to change.</summary>
    private static readonly (string Command, string Arguments, string Verb, string Target)[] Changes =
    [
        ("migrate import", "empty --replace", "import", "empty"),
        ("state set", $"cart '\"{Contents}\"'", "set", "the state of the actor \"cart\""),
        ("state import", "< <(paxtor state export)", "import", "2 states"),
        ("state delete", "cart", "delete", "the state of the actor \"cart\""),
        ("jobs pause", "report", "pause", "the job \"report\""),
        ("jobs resume", "report", "resume", "the job \"report\""),
        ("jobs run", "report", "request", "a run of the job \"report\""),
        ("jobs cancel", "report", "attempt", "to cancel a run of the job \"report\""),
        ("queues pause", "mail", "pause", "the queue mail"),
        ("queues resume", "mail", "resume", "the queue mail"),
        ("queues cancel", "mail a", "cancel", "the job \"a\" in the queue mail"),
        ("queues retry", "mail --all-failed", "request", "a retry of the failed jobs in the queue mail"),
        ("queues delete", "mail a", "delete", "the job \"a\" in the queue mail"),
        ("queues delete", "mail --state ready --key k -y", "delete", "the ready jobs with the key \"k\" in the queue"),
        ("locks release", "held", "release", "the lock \"held\""),
        ("names remove", "till", "remove", "the permanent actor \"till\""),
        ("names move", "n1", "move", "all actors off n1"),
        ("names take", "n1", "let", "n1 accept actors again"),
        ("sessions resume", "-y", "end", "any pause"),
        ("sessions end", "n1 -y --watch 0", "end", "the session"),
        ("tokens raise", "--above 900000000000000", "raise", "the fencing tokens"),
    ];

    [Fact]
    public void EveryCommand_IsAudited_OrHasAReasonNotToBe()
    {
        const string Reads =
            "status,locks,sessions,names,whereis,state,state show,state export,jobs,jobs show,backup,migrate export,"
            + "queues,queues jobs,queues show,quorum,tokens show";
        const string LoggedByVoters = "quorum set,quorum replace,quorum policy,quorum recover,restore";
        const string RunsANode = "node,lock,dashboard";
        const string HasNoCluster =
            "postgres script,secret new,completion,demo,pool start,pool status,pool stop,pool attach,pool drain,"
            + "pool map,pool run";
        string[] others = $"{Reads},{LoggedByVoters},{RunsANode},{HasNoCluster}".Split(',');
        Assert.Empty(CommandsOf(CommandTree.Create(), "").Except(others).Except(Changes.Select(static c => c.Command)));

        static IEnumerable<string> CommandsOf(Command parent, string path) =>
            parent
                .Subcommands.Where(static c => !c.Hidden)
                .SelectMany(c => CommandsOf(c, $"{path}{c.Name} ").Concat(c.Action is null ? [] : [path + c.Name]));
    }

    [Fact]
    [Trait("Run", "Full")]
    public async Task EveryChange_AllowedOrDenied_IsInTheVotersLog()
    {
        using TempFolder folder = new();
        TestLog log = new();
        ClusterSecret secret = ClusterSecret.New();
        string endpoint = $"127.0.0.1:{OwnPorts.Take()}";
        PaxtorOptions options = new PaxtorOptions
        {
            Name = "n1@127.0.0.1",
            Listen = endpoint,
            Quorum = { PaxtorOptions.SingleQuorum },
            Durability = DurabilityMode.Memory,
            SessionWitness = false,
            Secret = secret.Reveal(),
        }.Patient();
        await using PaxtorNode node = await PaxtorNode.StartAsync(options, log);
        await RunAsync(PeerAccess.Full, "migrate export empty");
        LockHandle? held = null;
        foreach ((string command, string arguments, string verb, string target) in Changes)
        {
            log.Clear();
            (int code, _, string errors) = await RunAsync(new(AccessRole.Viewer), $"{command} {arguments}");
            // Importing the states that the cluster has writes nothing.
            Assert.True(code == (command == "state import" ? 0 : 77), $"{command} exits with {code}: {errors}");
            await ExpectAsync("Warning: Denied: ", $"tries to {verb} {target}");
            await RunAsync(PeerAccess.Full, $"{command} {arguments}");
            await ExpectAsync("Information: ", $"{verb}s {target}");
            Assert.False(log.Has(Contents));
            if (command == Changes[0].Command)
                held = await FillAsync(node);
        }

        // A handle that is collected releases its lock.
        GC.KeepAlive(held);
        Assert.Equal(77, (await RunAsync(new(AccessRole.Member, ["orders/"]), "jobs pause report")).Code);
        await ExpectAsync("Warning: Denied: ", "tries to pause the job");

        async Task ExpectAsync(string start, string text)
        {
            await log.UntilAsync($"reports: {Environment.UserName} {text}");
            Assert.StartsWith(
                start,
                Assert.Single(log.Lines, l => l.Contains(text, StringComparison.Ordinal)),
                StringComparison.Ordinal
            );
        }

        async Task<(int Code, string Output, string Errors)> RunAsync(PeerAccess access, string line)
        {
            await using ChildProcess shell = ChildProcess.Start(
                "bash",
                ["-c", $"paxtor() {{ \"$0\" \"$@\"; }}; paxtor {line}", $"{AppContext.BaseDirectory}Paxtor.Cli"],
                info =>
                {
                    info.WorkingDirectory = folder.Path;
                    info.Environment["PAXTOR_QUORUM"] = $"n1@{endpoint}";
                    info.Environment["PAXTOR_SECRET"] = secret.Derive(access).Reveal();
                }
            );
            return await shell.EndAsync();
        }
    }

    [Theory]
    [InlineData(EngineKind.Postgres)]
    [InlineData(EngineKind.Etcd)]
    [Trait("Run", "Full")]
    public async Task WithoutVoters_TheCommandLogsTheEntry_AndARoleStopsOnlySomeChanges(EngineKind kind)
    {
        await using AnyEngine engine = await AnyEngine.StartAsync(kind);
        await using PaxtorNode node = await PaxtorNode.StartAsync(engine.ClientOptions("n1"));
        await FillAsync(node);
        await ExpectAsync(
            AccessRole.Operator,
            0,
            "info: Paxtor.Audit.* sets the state",
            $"state set cart \"{Contents}\""
        );
        await ExpectAsync(AccessRole.Viewer, 0, "warn: Paxtor.Audit.* exceeds its role", "state delete cart");
        await ExpectAsync(AccessRole.Viewer, 77, "warn: Paxtor.Audit.* Denied: .* pause the job", "jobs pause report");
        await ExpectAsync(AccessRole.Viewer, 77, "Denied: .* delete the job", "queues delete mail a");
        await ExpectAsync(AccessRole.Member, 0, "info: Paxtor.Audit.* deletes the job", "queues delete mail a");

        async Task ExpectAsync(AccessRole role, int exitCode, string entry, string line)
        {
            await using ChildProcess command = ChildProcess.Start(
                "Paxtor.Cli",
                [.. line.Split(' '), .. engine.Arguments],
                info => info.Environment["PAXTOR_SECRET"] = ClusterSecret.New().Derive(new PeerAccess(role)).Reveal()
            );
            (int code, _, string errors) = await command.EndAsync();
            Assert.True(code == exitCode, $"{line} exits with {code}: {errors}");
            Assert.Matches(entry, errors);
            Assert.DoesNotContain(Contents, errors, StringComparison.Ordinal);
        }
    }

    private static async Task<LockHandle> FillAsync(PaxtorNode node)
    {
        RunRecord run = new(Schedule.Cron("@daily"), DateTimeOffset.UnixEpoch);
        Transaction fill = Transaction.Of(
            Operation.Put(StateKeys.OfSingleton("report"), new StateRecord { Run = run.Encode() }.Encode()),
            Operation.Put(NameKeys.Spec("till"), new byte[1])
        );
        await node.OnStoreAsync(store => store.CommitAsync(fill));
        await node.GetJobQueue<string>("mail").EnqueueAsync(Contents, new() { Id = "a" });
        return await node.Locks.AcquireAsync("held");
    }
}

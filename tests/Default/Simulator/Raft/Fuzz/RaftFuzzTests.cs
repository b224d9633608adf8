namespace Paxtor.Raft.Tests.Fuzz;

/// <summary>
/// RAFT_FUZZ_SEED replays one seed, and prints what happens; RAFT_FUZZ_SEEDS runs that many, from RAFT_FUZZ_FIRST on.
/// </summary>
[Trait("Run", "Sampled")]
public sealed class RaftFuzzTests
{
    private const int Steps = 600;
    private static readonly int Seeds = TestOptions.Scale(1_000, 2_500);

    [Fact]
    public void Thousands_of_short_runs_keep_every_promise_of_the_paper_and_recover()
    {
        int elections = 0,
            reads = 0,
            failedReads = 0,
            transfers = 0,
            snapshots = 0,
            crashes = 0;
        ulong committed = 0;
        var seeds = RunAll(changes: false, run =>
        {
            elections += run.Cluster.Oracle.Elections;
            reads += run.Cluster.Oracle.ConfirmedReads;
            failedReads += run.Cluster.Oracle.FailedReads;
            committed += run.Cluster.Oracle.MaxCommit;
            transfers += run.Transfers;
            snapshots += run.SnapshotsShipped;
            crashes += run.Crashes;
        });
        Say(
            $"{seeds} seeds: {elections} elections, {committed} entries, {reads} reads and {failedReads} refused, {transfers} transfers, {snapshots} snapshots, {crashes} crashes"
        );
        if (seeds < Seeds)
            return;
        // A harness that stops reaching the hard cases proves nothing: a floor under what the runs did.
        Assert.True(elections > seeds * 2 && committed > (ulong)seeds * 10 && reads > seeds, "The runs do too little.");
        Assert.True(
            transfers > seeds / 20 && snapshots > seeds / 10 && crashes > seeds,
            "The runs disturb too little."
        );
    }

    [Fact]
    public void Members_change_under_all_faults_and_a_healthy_group_reaches_its_goal()
    {
        var steps = new int[6];
        int overwritten = 0,
            snapshots = 0,
            wipes = 0,
            told = 0,
            lost = 0,
            elections = 0;
        var seeds = RunAll(changes: true, run =>
        {
            for (var action = 0; action < steps.Length; action++)
                steps[action] += run.Members!.Steps((RaftMembershipAction)action);
            overwritten += run.Cluster.Oracle.OverwrittenLists;
            snapshots += run.SnapshotsToLearners;
            wipes += run.Wipes;
            told += run.Told;
            lost += run.IsLost ? 1 : 0;
            elections += run.Cluster.Oracle.Elections;
        });
        var (added, promoted, removed, transferred) = (
            steps[(int)RaftMembershipAction.AddLearner],
            steps[(int)RaftMembershipAction.Promote],
            steps[(int)RaftMembershipAction.Remove],
            steps[(int)RaftMembershipAction.Transfer]
        );
        Say(
            $"{seeds} seeds: {added} learners, {promoted} promoted, {removed} removed, {transferred} transfers, {overwritten} lists overwritten, {snapshots} snapshots to learners, {wipes} disks lost, {told} told that they were removed, {elections} elections, {lost} groups lost"
        );
        if (seeds < Seeds)
            return;
        Assert.True(added > seeds * 3 && promoted > seeds * 2 && removed > seeds * 3, "Too few members change.");
        Assert.True(
            transferred > seeds / 2 && snapshots > seeds && overwritten > seeds / 10,
            "The changes are too simple."
        );
        Assert.True(wipes > seeds && told > seeds / 3 && lost < seeds / 4, "Too few or too many disks are lost.");
    }

    /// <summary>Two of four voters have empty logs. Their pre-votes make the two others campaign in one tick.</summary>
    [Fact]
    public void Voters_that_are_ahead_do_not_campaign_in_step_for_ever()
    {
        var run = new RaftFuzz(1698);
        run.Run(Steps);
        Assert.NotNull(run.Cluster.Leader);
    }

    private static void Say(string line) => TestContext.Current.TestOutputHelper?.WriteLine(line);

    private static int RunAll(bool changes, Action<RaftFuzz> ended)
    {
        var (first, seeds) = Number("RAFT_FUZZ_SEED") is { } only
            ? (only, 1)
            : (Number("RAFT_FUZZ_FIRST") ?? 1, Number("RAFT_FUZZ_SEEDS") ?? TestOptions.Sample(Seeds));
        for (var seed = first; seed < first + seeds; seed++)
        {
            var run = new RaftFuzz(seed, changes);
            if (seeds == 1)
                run.Cluster.Trace = Console.Error.WriteLine;
            try
            {
                run.Run(Steps);
            }
            catch (Exception broken)
            {
                var method = changes ? "*Members_change*" : "*Thousands*";
                var replay = $"RAFT_FUZZ_SEED={seed} ./test.sh Simulator -method '{method}'";
                Assert.Fail($"Seed {seed}: {broken.Message}\nReplay: {replay}\n{broken}");
            }

            ended(run);
        }

        return seeds;
    }

    private static int? Number(string variable) =>
        int.TryParse(Environment.GetEnvironmentVariable(variable), out var number) ? number : null;
}

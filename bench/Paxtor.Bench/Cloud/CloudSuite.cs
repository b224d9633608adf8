using System.Globalization;
using Paxtor.Bench.Nodes;
using Paxtor.Bench.Peers;
using Paxtor.Bench.Reporting;
using Paxtor.Bench.State;
using static Paxtor.Bench.Cloud.CloudClient;
using Floor = (string Operation, int RoundTrips, int Syncs);

namespace Paxtor.Bench.Cloud;

/// <summary>
/// The suite <c>headline</c> with <c>--cloud</c>: the latencies of ten client processes, beside their floors. The
/// systems run one after the other. If one is missing, the others are still measured, and the exit code is 69.
/// </summary>
internal sealed class CloudSuite : ISuite
{
    private const int Clients = 10;
    private const int Hosts = 2;

    public string Name => "headline";

    public IReadOnlyList<string> Parts => [Acquire, Handover, Save, FirstCall];

    public IReadOnlyList<string> SystemNames => ["paxtor", "paxtor-postgres", "etcd", "redis", "postgres", "orleans"];

    public void Check(BenchOptions options) =>
        options.AllowOnly(
            "headline --cloud",
            ["--cloud", "--json", "--orleans-sql", "--parts", "--peers", "--seconds", "--systems", "--warm"]
        );

    public async Task RunAsync(BenchOptions options, Report report)
    {
        Run run = new(options, CloudMachine.Probe());
        List<string> missing = [];
        foreach (string system in options.Systems ?? SystemNames)
        {
            try
            {
                await run.MeasureAsync(system);
            }
            catch (PeerMissingException e)
            {
                missing.Add($"Not measured: {e.Message}");
                Environment.ExitCode = PeerMissingException.ExitCode;
            }
        }
        CloudRow[] rows = [.. Parts.SelectMany(p => run.Rows.Where(r => r.Operation == p))];
        string probe = string.Create(
            CultureInfo.InvariantCulture,
            $"\nFloors use the probed delays: round trip {run.Delays.RoundTrip:N2} ms, sync {run.Delays.Sync:N2} ms."
        );
        report.AddText(
            "cloud",
            $"{Clients} client processes",
            rows,
            string.Join('\n', [CloudRow.Head, .. rows.Select(static r => r.Line()), probe, .. missing])
        );
    }

    private sealed record Run(BenchOptions Options, (double RoundTrip, double Sync) Delays)
    {
        public List<CloudRow> Rows { get; } = [];

        public async Task MeasureAsync(string system)
        {
            switch (system)
            {
                case "paxtor":
                    await using (NodeCluster voters = new(Options))
                        await PaxtorAsync("Paxtor", voters.Target, commit: 2);
                    break;
                case "paxtor-postgres":
                    await using (PostgresServer server = await PostgresServer.StartInstalledAsync())
                        await PaxtorAsync(
                            "Paxtor on PostgreSQL",
                            Target.Postgres(server.ConnectionString(10)),
                            commit: 1
                        );
                    break;
                case "etcd":
                    await using (
                        EtcdCluster etcd = new(PeerPrograms.Etcd ?? throw new PeerMissingException(PeerPrograms.NoEtcd))
                    )
                        await PaxtorAsync("Paxtor on etcd", etcd.Target, commit: 2);
                    break;
                case "redis":
                    await using (
                        RedisServer redis = new(
                            PeerPrograms.Redis ?? throw new PeerMissingException(PeerPrograms.NoRedis)
                        )
                    )
                        await AddAsync(
                            "DistributedLock.Redis",
                            () => Start("library", redis.Target),
                            (Acquire, 1, 1),
                            (Handover, 1, 1)
                        );
                    break;
                case "postgres":
                    await using (PostgresServer server = await PostgresServer.StartInstalledAsync())
                        await AddAsync(
                            "DistributedLock.Postgres",
                            () => Start("library", Target.Postgres(server.ConnectionString(10))),
                            (Acquire, 1, 0),
                            (Handover, 1, 0)
                        );
                    break;
                default:
                    // An activation reads its state, and its directory is in memory.
                    await using (OrleansSystem orleans = await OrleansSystem.StartAsync(Options))
                        await AddAsync(
                            "Orleans on PostgreSQL",
                            orleans.StartCloudClient,
                            (Save, 2, 1),
                            (FirstCall, 2, 0)
                        );
                    break;
            }
        }

        private static ChildProcess Start(string role, Target target) =>
            ChildProcess.StartSelf(null, CloudProcess.Verb, role, target.Kind, target.Address);

        /// <remarks>
        /// A commit takes a round trip to the server, and with Raft one to a follower. A call adds one to the host.
        /// </remarks>
        private async Task PaxtorAsync(string name, Target target, int commit)
        {
            await using CloudCallers hosts = await CloudCallers.StartAsync(Hosts, () => Start("host", target));
            await AddAsync(
                name,
                () => Start("caller", target),
                (Acquire, commit, 1),
                (Handover, commit, 1),
                (Save, commit + 1, 1),
                (FirstCall, commit + 1, 1)
            );
        }

        private async Task AddAsync(string name, Func<ChildProcess> start, params Floor[] floors)
        {
            floors = Array.FindAll(floors, f => Options.IsChosen(f.Operation));
            if (floors.Length == 0)
                return;
            await using CloudCallers callers = await CloudCallers.StartAsync(Clients, start);
            await WarmUp.RunAsync(Options.Warm, async time =>
            {
                foreach (Floor floor in floors)
                    await callers.WarmAsync(floor.Operation, time / 2);
            });
            foreach ((string operation, int trips, int syncs) in floors)
            {
                Latencies inTurn = await callers.InTurnAsync(operation, Options.Duration);
                (Latencies atOnce, double? rate) = await callers.AtOnceAsync(operation, Options.Duration);
                double floor = (trips * Delays.RoundTrip) + (syncs * Delays.Sync);
                Rows.Add(
                    new(
                        operation,
                        name,
                        trips,
                        syncs,
                        floor,
                        inTurn.At(0.5) / 1e3,
                        atOnce.At(0.5) / 1e3,
                        rate is null ? null : atOnce.At(0.99) / 1e3,
                        rate
                    )
                );
                Console.Error.WriteLine(Rows[^1].Line());
            }
        }
    }
}

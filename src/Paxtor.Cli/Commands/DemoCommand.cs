using System.CommandLine;
using Paxtor.Cli.Connecting;
using Paxtor.Cli.Demo;
using Paxtor.Cli.Printing;
using Paxtor.Etcd;
using Paxtor.PostgreSql;

namespace Paxtor.Cli.Commands;

/// <summary><c>paxtor demo</c>, and the hidden commands that its processes run.</summary>
internal static class DemoCommand
{
    private const string Description = """
        Runs a local cluster and a worker pool, kills some processes, and verifies the result.

        With --open, the dashboard shows the cluster in a browser while the demo runs. After the checks, the cluster
        keeps running for you to explore until you press Ctrl+C.

        Examples:
          paxtor demo
          paxtor demo --open
        """;

    public static Command Create()
    {
        Option<bool> open = new("--open", "-o") { Description = "Open the dashboard, and keep the cluster running." };
        Option<string?> engine = (Option<string?>)CommandSettings.Engine.CreateOption();
        engine.Description =
            "'quorum' (the default): built-in Raft; 'etcd' or 'postgres': servers that the demo starts. With a "
            + "connection string, it uses a temporary schema in that database instead, which needs CREATE.";
        Option<bool> verbose = new("--verbose") { Description = "Print every lock grant and every check." };
        Command command = new("demo", Description) { open, engine, verbose };
        CommandSetting[] connection = [CommandSettings.PostgresConnection, CommandSettings.PostgresPasswordFile];
        command.AddSettings(connection);
        return CommandErrors.SetAction(command, async (result, cancellationToken) =>
        {
            string chosen = EngineOptions.Canonical(result.GetValue(engine)) ?? "quorum";
            CommandSources sources = new(result);
            CommandSetting? given = Array.Find(connection, sources.IsOnCommandLine);
            if (given is not null && chosen != EngineOptions.Postgres)
                throw new PaxtorConfigurationException($"{given.Flag} needs --engine postgres.");
            bool isGiven = given is not null || CommandSettings.PostgresConnection.IsInEnvironment;
            if (result.GetValue(open) && !Running.AspNetCore.IsPresent)
                return await Running.AspNetCore.RunAgainAsync().ConfigureAwait(false);
            // Its code page lacks the check marks. This encoding, unlike UTF-8, leaves the user's console as it is.
            if (OperatingSystem.IsWindows() && !Console.IsOutputRedirected && !Console.IsErrorRedirected)
                Console.OutputEncoding = System.Text.Encoding.Unicode;
            bool color = !Console.IsOutputRedirected && Environment.GetEnvironmentVariable("NO_COLOR") is null or "";
            Narrator narrator = new(Console.Out, color, result.GetValue(verbose));
            using EventStream events = new();
            DemoEngine Engine(string folder) =>
                chosen == EngineOptions.Etcd ? new DemoEtcd(folder, events)
                : chosen != EngineOptions.Postgres ? new DemoQuorum(folder, events)
                : new DemoPostgres(folder, events, isGiven ? EngineOptions.ReadPostgres(sources) : null);
            return await new DemoRun(narrator, events, Engine, result.GetValue(open))
                .RunAsync(cancellationToken)
                .ConfigureAwait(false);
        });
    }

    public static Command CreateMember()
    {
        Argument<string[]> program = new("program") { Arity = ArgumentArity.OneOrMore };
        Command command = new("demo-member", "Runs a server for the demo.") { program };
        command.Hidden = true;
        return CommandErrors.SetAction(command, (result, _) => DemoMember.RunAsync(result.GetRequiredValue(program)));
    }

    public static Command CreateWorker()
    {
        Option<string> file = new("--file") { Required = true };
        Option<int> seed = new("--seed") { Required = true };
        return AsNode(new("demo-worker", "A worker of the demo.") { file, seed }, (result, configure) =>
        {
            PaxtorOptions options = new();
            configure(options);
            return new DemoWorker(options, result.GetRequiredValue(file), result.GetRequiredValue(seed)).RunAsync();
        });
    }

    public static Command CreateHost() =>
        AsNode(new("demo-host", "An actor host of the demo."), static (_, configure) =>
            new DemoHost(configure + (static options => options.Listen = "127.0.0.1:0")).RunAsync()
        );

    private static Command AsNode(Command command, Func<ParseResult, Action<PaxtorOptions>, Task<int>> run)
    {
        Option<string> name = new("--name") { Required = true };
        Option<string?> quorum = new("--quorum");
        Option<string?> endpoints = new("--endpoints");
        Array.ForEach<Option>([name, quorum, endpoints], command.Add);
        command.AddSettings(CommandSettings.OfPostgres);
        command.Hidden = true;
        return CommandErrors.SetAction(command, (result, _) => run(result, o => Configure(result, o)));

        void Configure(ParseResult result, PaxtorOptions options)
        {
            options.Name = $"{result.GetRequiredValue(name)}@127.0.0.1";
            if (result.GetValue(endpoints) is { } members)
                options.UseEtcd(members);
            else if (result.GetValue(quorum) is { } voters)
                options.Quorum.Add(voters);
            else
                options.UsePostgreSql(EngineOptions.ReadPostgres(new CommandSources(result)));
        }
    }
}

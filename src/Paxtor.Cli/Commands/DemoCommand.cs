using System.CommandLine;
using Paxtor.Cli.Demo;
using Paxtor.Etcd;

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
        Option<string?> engine = EngineOptions.Engine();
        engine.Description = "'quorum' (the default): built-in Raft; 'etcd': an etcd cluster that the demo starts.";
        engine.HelpName = "quorum|etcd";
        Option<bool> verbose = new("--verbose") { Description = "Print every lock grant and every check." };
        Command command = new("demo", Description) { open, engine, verbose };
        command.SetAction(
            (result, cancellationToken) =>
                CommandErrors.RunAsync(async () =>
                {
                    string chosen = EngineOptions.Canonical(result.GetValue(engine)) ?? "quorum";
                    if (chosen == EngineOptions.Postgres)
                        throw new PaxtorConfigurationException(
                            "The demo kills the servers of its store, so it runs only on the engines quorum and etcd. "
                                + "To try PostgreSQL, run this in two terminals: paxtor lock demo --engine postgres "
                                + "--connection-string 'Host=localhost;Database=NAME' -- sleep 10"
                        );
                    if (chosen == EngineOptions.Etcd)
                        DemoEtcd.Find();
                    if (result.GetValue(open) && !Running.AspNetCore.IsPresent)
                        return await Running.AspNetCore.RunAgainAsync().ConfigureAwait(false);
                    bool color =
                        !Console.IsOutputRedirected && Environment.GetEnvironmentVariable("NO_COLOR") is null or "";
                    Narrator narrator = new(Console.Out, color, result.GetValue(verbose));
                    using EventStream events = new();
                    return await new LockDemo(narrator, events, chosen, result.GetValue(open))
                        .RunAsync(cancellationToken)
                        .ConfigureAwait(false);
                })
        );
        return command;
    }

    public static Command CreateMember()
    {
        Argument<string[]> program = new("program") { Arity = ArgumentArity.OneOrMore };
        Command command = new("demo-member", "Runs an etcd member for the demo.") { program };
        command.Hidden = true;
        command.SetAction(
            (result, _) => CommandErrors.RunAsync(() => DemoMember.RunAsync(result.GetRequiredValue(program)))
        );
        return command;
    }

    public static Command CreateWorker()
    {
        Option<string> name = new("--name") { Required = true };
        Option<string?> quorum = new("--quorum");
        Option<string?> endpoints = new("--endpoints");
        Option<string> file = new("--file") { Required = true };
        Option<int> seed = new("--seed") { Required = true };
        Command command = new("demo-worker", "A worker of the demo.") { name, quorum, endpoints, file, seed };
        command.Hidden = true;
        command.SetAction(
            (result, _) =>
                CommandErrors.RunAsync(() =>
                {
                    PaxtorOptions options = new();
                    Configure(
                        options,
                        result.GetRequiredValue(name),
                        result.GetValue(quorum),
                        result.GetValue(endpoints)
                    );
                    return new DemoWorker(
                        options,
                        result.GetRequiredValue(file),
                        result.GetRequiredValue(seed)
                    ).RunAsync();
                })
        );
        return command;
    }

    public static Command CreateHost()
    {
        Option<string> name = new("--name") { Required = true };
        Option<string?> quorum = new("--quorum");
        Option<string?> endpoints = new("--endpoints");
        Command command = new("demo-host", "An actor host of the demo.") { name, quorum, endpoints };
        command.Hidden = true;
        command.SetAction(
            (result, _) =>
                CommandErrors.RunAsync(() =>
                    new DemoHost(options =>
                    {
                        Configure(
                            options,
                            result.GetRequiredValue(name),
                            result.GetValue(quorum),
                            result.GetValue(endpoints)
                        );
                        options.Listen = "127.0.0.1:0";
                    }).RunAsync()
                )
        );
        return command;
    }

    private static void Configure(PaxtorOptions options, string name, string? quorum, string? endpoints)
    {
        options.Name = $"{name}@127.0.0.1";
        if (endpoints is not null)
            options.UseEtcd(endpoints);
        else
            options.Quorum.Add(quorum ?? "");
    }
}

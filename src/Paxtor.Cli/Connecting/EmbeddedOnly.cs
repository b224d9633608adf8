using System.CommandLine;

namespace Paxtor.Cli.Connecting;

/// <summary>Tells the user of another engine what to do instead of a command that works on voters.</summary>
internal static class EmbeddedOnly
{
    /// <summary>Returns an error if such a command is given another engine, or has one and no voters.</summary>
    public static string? Check(string[] args, CommandSources sources)
    {
        ParseResult parsed = sources.Parsed;
        if (args is not [("node" or "backup" or "restore" or "quorum") and var command, ..])
            return null;
        // Help accepts any command line.
        if (parsed.Errors.Count == 0 && parsed.Action != parsed.CommandResult.Command.Action)
            return null;
        bool hasVoters = sources.IsSet(CommandSettings.Quorum) || sources.IsSet(CommandSettings.Data);
        string? engine = EngineOptions.Canonical(Given(args) ?? (hasVoters ? null : EngineOptions.ReadName(sources)));
        if (engine is not (EngineOptions.Etcd or EngineOptions.Postgres))
            return null;
        (string name, string tool) =
            engine == EngineOptions.Etcd ? ("etcd", "etcdctl snapshot save") : ("PostgreSQL", "pg_dump");
        string remedy = command switch
        {
            "node" => $"With {name}, no voters are needed: start your application.",
            "backup" => $"Back up {name} with its own tools, such as {tool}. To copy the cluster of a stopped "
                + "application, use 'paxtor migrate export'.",
            "restore" => $"To load a backup into {name}, use 'paxtor migrate import'.",
            _ => $"With {name}, there are no voters to manage. To check its health, use 'paxtor status'.",
        };
        return $"'paxtor {command}' applies only to the embedded quorum, but the engine is '{engine}'. {remedy}";
    }

    private static string? Given(string[] args)
    {
        for (int i = 0; i < args.Length && args[i] != "--"; i++)
        {
            if (args[i] == "--engine")
                return args.ElementAtOrDefault(i + 1);
            if (args[i].Split('=', 2) is ["--engine", var name])
                return name;
        }

        return null;
    }
}

using System.CommandLine;
using Paxtor.Cli.Parsing;

namespace Paxtor.Cli.Commands;

/// <summary>All commands of <c>paxtor</c>.</summary>
internal static class CommandTree
{
    public static RootCommand Create()
    {
        RootCommand root = new(
            "Paxtor: distributed locks, virtual actors, leader election, job queues and worker pools."
        )
        {
            NodeCommand.Create(),
            LockCommand.Create(),
            StatusCommand.Create(),
            LocksCommand.Create(),
            SessionsCommand.Create(),
            DashboardCommand.Create(),
            NamesCommand.Create(),
            NamesCommand.CreateWhereIs(),
            StateCommand.Create(),
            JobsCommand.Create(),
            QueuesCommand.Create(),
            BackupCommand.Create(),
            RestoreCommand.Create(),
            MigrateCommand.Create(),
            QuorumCommand.Create(),
            PostgresCommand.Create(),
            TokensCommand.Create(),
            SecretCommand.Create(),
            CompletionCommand.Create(),
            PoolCommand.Create(),
            DemoCommand.Create(),
            DemoCommand.CreateWorker(),
            DemoCommand.CreateMember(),
            DemoCommand.CreateHost(),
        };
        ProgramHelp.Use(root);
        return root;
    }
}

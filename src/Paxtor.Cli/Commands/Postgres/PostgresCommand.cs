using System.CommandLine;
using Paxtor.Cli.Connecting;
using Paxtor.Cli.Parsing;
using Paxtor.Cli.Printing;
using Paxtor.PostgreSql;

namespace Paxtor.Cli.Commands;

/// <summary><c>paxtor postgres script</c>: prints the SQL that sets up the PostgreSQL engine.</summary>
internal static class PostgresCommand
{
    private const string Description = """
        Sets up PostgreSQL as the engine.

        Example:
          paxtor postgres script --user shop | psql -v ON_ERROR_STOP=1 shop
        """;

    private const string ScriptDescription = """
        Prints the SQL that creates the engine's schema, tables and functions.

        An administrator runs it once if the application's user lacks the CREATE privilege. Otherwise the first node
        sets up the schema. The command does not connect to a server.

        Exit codes: 0 printed; 64 usage error; 74 the output cannot be written.

        Examples:
          paxtor postgres script --user shop | psql -v ON_ERROR_STOP=1 shop
          paxtor postgres script --schema coordination --user shop > paxtor.sql
        """;

    public static Command Create()
    {
        Option<string?> schema = new("--schema", CommandSettings.PostgresSchema.Flag!)
        {
            Description = CommandSettings.PostgresSchema.Description,
            HelpName = "name",
        };
        Option<string?> user = new("--user")
        {
            Description = "The application's PostgreSQL user, to which the script grants what a node needs.",
            HelpName = "name",
        };
        Command script = new("script", ScriptDescription) { schema, user };
        script.SetAction(parsed => Print(parsed.GetValue(schema), parsed.GetValue(user)));
        return new Command("postgres", Description) { script };
    }

    private static int Print(string? schema, string? user)
    {
        try
        {
            schema ??= Variables.ReadClean(CommandSettings.PostgresSchema.Variable!)
                ?? new PostgreSqlEngineOptions().Schema;
            if (user is ['p', 'g', '_', ..])
                Output.Warn($"all members of the predefined role '{user}' get write access. Specify the nodes' user.");
            // Not as visible text: an escaped name would be another name.
            Console.Out.WriteLine(PostgreSqlEngineScript.Create(schema, user).TrimEnd());
            return ExitCodes.Ok;
        }
        catch (Exception e) when (e is ArgumentException or PaxtorConfigurationException)
        {
            return Output.Fail(ExitCodes.Usage, e.Message);
        }
    }
}

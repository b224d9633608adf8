using System.CommandLine;
using Paxtor.Node;

namespace Paxtor.Cli.Commands;

/// <summary><c>paxtor state export</c>: writes all states as JSON Lines.</summary>
internal static class StateExportCommand
{
    private const string Description = """
        Writes all states and reminders to the standard output, a line of JSON for each name.

        Each line is from one moment, but not all from the same: stop the application first if that matters. A backup
        ('paxtor backup') has the states too. Use an export to move some of them, or to another engine.

        Exit codes: 0 all are written; 64 wrong usage; 65 records cannot be read, and are left out; 69 no quorum; 74 the
        output cannot be written; 78 wrong configuration; 141 the pipe was closed.

        Examples:
          paxtor state export > states.jsonl
          paxtor state export | grep '"class":"cart.v1"' > carts.jsonl
        """;

    public static Command Create()
    {
        Command command = new("export", Description);
        ClientAction.Set(command, static async (node, _, cancellationToken) =>
        {
            SkippedRecords skipped = new();
            using (BufferedStream output = new(StandardOutput.Bytes, 1 << 16))
            {
                await foreach (
                    StateInfo state in node.Admin.States.ExportAsync(skipped, cancellationToken).ConfigureAwait(false)
                )
                {
                    output.Write(StateLine.Write(state).Span);
                    output.WriteByte((byte)'\n');
                    if (StandardOutput.Bytes.HasFailed)
                        break;
                }
            }

            foreach ((string className, string store) in await node.Admin.States.GetStoresAsync().ConfigureAwait(false))
                Output.Warn($"the states of {className} are not in the cluster, but in {store}. Copy them there.");
            return Unreadable.Report(skipped);
        });
        return command;
    }
}

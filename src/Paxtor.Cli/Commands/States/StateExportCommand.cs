using System.CommandLine;
using Paxtor.Cli.Connecting;
using Paxtor.Cli.Printing;
using Paxtor.Node;

namespace Paxtor.Cli.Commands;

/// <summary><c>paxtor state export</c>: writes all states as JSON Lines.</summary>
internal static class StateExportCommand
{
    private const string Description = """
        Writes all states and reminders to standard output, one line of JSON per actor.

        Each line is consistent, but the export is not a point-in-time snapshot: if you need one, stop the application
        first, or take a backup ('paxtor backup'), which also contains the states. Use an export to move selected
        states. It omits permanent actors, job queues, the pauses and history of scheduled jobs, and fencing tokens: to
        switch engines, use 'paxtor migrate'.

        Exit codes: 0 all exported; 64 usage error; 65 unreadable records were skipped; 69 no quorum; 74 the output
        cannot be written; 78 invalid configuration; 141 the pipe was closed.

        Examples:
          paxtor state export > states.jsonl
          paxtor state export | grep '"class":"cart.v1"' > carts.jsonl
        """;

    public static Command Create()
    {
        Command command = new("export", Description);
        return Client.Set(command, ClusterUse.Reads, static async call =>
        {
            SkippedRecords skipped = new();
            using (BufferedStream output = new(StandardOutput.Bytes, 1 << 16))
            {
                await foreach (
                    StateInfo state in call.Node.Admin.States.ExportAsync(skipped, call.Stop).ConfigureAwait(false)
                )
                {
                    output.Write(StateLine.Write(state).Span);
                    output.WriteByte((byte)'\n');
                    if (StandardOutput.Bytes.HasFailed)
                        break;
                }
            }

            foreach (
                (string className, string store) in await call.Node.Admin.States.GetStoresAsync().ConfigureAwait(false)
            )
                Output.Warn($"the states of {className} are not in the cluster, but in {store}. Copy them from there.");
            // An unreadable history takes nothing from the export.
            foreach (
                ScheduledJobInfo job in await call
                    .Node.Admin.Jobs.ListAsync(new SkippedRecords(), call.Stop)
                    .ConfigureAwait(false)
            )
            {
                if (job.IsPaused)
                    Output.Warn($"the job {job.Key} is paused, which an export omits. Pause it after the import.");
            }

            return Unreadable.Report(skipped);
        });
    }
}

using System.Globalization;

namespace Paxtor.Bench.WakeUps;

/// <summary>How often a thread has gone to sleep, and so was woken. Needs Linux.</summary>
/// <param name="Id">The thread's id.</param>
/// <param name="Name">The first 15 characters of its name.</param>
/// <param name="Sleeps">Its voluntary context switches. The others depend on what else the machine runs.</param>
internal sealed record ThreadSwitches(string Id, string Name, long Sleeps)
{
    public static List<ThreadSwitches> OfProcess(int id)
    {
        List<ThreadSwitches> threads = [];
        foreach (string folder in Directory.GetDirectories($"/proc/{id}/task"))
        {
            try
            {
                string[] status = File.ReadAllLines(Path.Combine(folder, "status"));
                long sleeps = long.Parse(Field(status, "voluntary_ctxt_switches:"), CultureInfo.InvariantCulture);
                threads.Add(new ThreadSwitches(Path.GetFileName(folder), Field(status, "Name:"), sleeps));
            }
            catch (IOException) when (!Directory.Exists(folder))
            {
                // The thread has just exited.
            }
        }

        return threads;
    }

    private static string Field(string[] status, string label) =>
        status.First(line => line.StartsWith(label, StringComparison.Ordinal))[label.Length..].Trim();
}

using System.Globalization;
using Paxtor.Bench.Processes;

namespace Paxtor.Bench.Headline;

/// <summary>
/// The main loop of a process that calls actors, for Paxtor and for the frameworks in bench/Actors. Prints
/// <c>ready</c>, and replies to each line <c>CALLERS SECONDS</c> with the number of calls in a second.
/// </summary>
internal static class CallLoop
{
    /// <summary>The roles of a process: it calls one actor of its own, one of a host, or a new one each time.</summary>
    public const string Local = "local",
        Remote = "remote",
        First = "first";

    /// <summary>The role of the process whose actors another one calls.</summary>
    public const string Host = "host";

    public static async Task RunAsync(TextWriter output, Func<Lap, Task> caller)
    {
        await output.WriteLineAsync("ready");
        while (await Console.In.ReadLineAsync() is { } line)
        {
            string[] words = line.Split(' ');
            Load load = new(TimeSpan.Zero, TimeSpan.FromSeconds(double.Parse(words[1], CultureInfo.InvariantCulture)));
            ProcessRow row = await load.RunAsync("", int.Parse(words[0], CultureInfo.InvariantCulture), (_, lap) =>
                caller(lap)
            );
            await output.WriteLineAsync(row.Value.ToString(CultureInfo.InvariantCulture));
        }
    }
}

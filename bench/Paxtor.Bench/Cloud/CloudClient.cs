using System.Diagnostics;
using System.Globalization;
using System.Text.Json;
using Paxtor.Bench.Clients;
using Paxtor.Bench.Reporting;
using Paxtor.Bench.State;

namespace Paxtor.Bench.Cloud;

/// <summary>
/// One caller in a client process, the same for all systems. Prints <c>ready</c>. Answers <c>OPERATION SECONDS</c> with
/// a <see cref="ClientAnswer"/>, after one operation at least. Answers <c>hold</c> with the timestamp at which it got
/// the shared lock, and <c>release</c> with that at which it began to release it.
/// </summary>
/// <param name="locks">Returns what acquires a key. Null if the system has no locks.</param>
/// <param name="states">Null if the system has no actors.</param>
internal sealed class CloudClient(Func<string, Func<ValueTask<IAsyncDisposable>>>? locks, IStates? states)
{
    public const string Acquire = "acquire";
    public const string Handover = "handover";
    public const string Save = "save";
    public const string FirstCall = "first-call";

    private readonly string key = Environment.ProcessId.ToString(CultureInfo.InvariantCulture);
    private IAsyncDisposable? held;
    private int actors;

    /// <summary>Blocks its thread, so that reading the input takes none of the thread pool.</summary>
    public void Run()
    {
        Console.WriteLine("ready");
        while (Console.ReadLine() is { } line)
            Console.WriteLine(JsonSerializer.Serialize(Task.Run(() => AnswerAsync(line)).GetAwaiter().GetResult()));
    }

    private async Task<object> AnswerAsync(string line)
    {
        long begun = Stopwatch.GetTimestamp();
        if (line == "hold")
        {
            held = await locks!("shared")();
            return Stopwatch.GetTimestamp();
        }
        if (line == "release")
        {
            await held!.DisposeAsync();
            return begun;
        }
        string[] words = line.Split(' ');
        double seconds = double.Parse(words[1], CultureInfo.InvariantCulture);
        Func<ValueTask<IAsyncDisposable>>? acquire = words[0] == Acquire ? locks!(key) : null;
        Latencies times = new();
        do
        {
            long asked = Stopwatch.GetTimestamp();
            await using IAsyncDisposable? handle = acquire is null ? null : await acquire();
            if (acquire is null)
                await (words[0] == Save ? states!.SaveAsync(key) : states!.ReadAsync($"{key}/{++actors}"));
            times.Add(Stopwatch.GetTimestamp() - asked);
        } while (Stopwatch.GetElapsedTime(begun).TotalSeconds < seconds);
        return new ClientAnswer(times.Count / Stopwatch.GetElapsedTime(begun).TotalSeconds, times.Sparse());
    }
}

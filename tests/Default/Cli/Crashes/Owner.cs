using System.Globalization;
using Paxtor.Cli.Tests.Processes;

namespace Paxtor.Cli.Tests.Crashes;

/// <summary>A CrashWorker: a process that owns locks, and that crashes when a test wants it.</summary>
internal sealed class Owner : IAsyncDisposable
{
    /// <summary>Longer than a test may take. So a lock that another node gets was not freed by the time.</summary>
    public const int LongTimeToLive = 3000;

    private readonly List<string> unheard = [];

    private Owner(string name, ChildProcess process)
    {
        Name = name;
        Process = process;
    }

    public string Name { get; }

    public ChildProcess Process { get; }

    /// <summary>Starts one.</summary>
    /// <param name="quorum">Its quorum.</param>
    /// <param name="name">Its name.</param>
    /// <param name="timeToLive">The time to live of its session, in seconds.</param>
    /// <param name="below">The command that starts it, if it is not started directly.</param>
    /// <param name="path">The path in which it finds programs.</param>
    public static async Task<Owner> StartAsync(
        LocalQuorum quorum,
        string name,
        int timeToLive = LongTimeToLive,
        string[]? below = null,
        string? path = null
    )
    {
        string[] command =
        [
            .. below ?? [],
            Path.Combine(AppContext.BaseDirectory, "TestWorker"),
            "crash",
            $"{name}@127.0.0.1",
            quorum.Address,
            timeToLive.ToString(CultureInfo.InvariantCulture),
        ];
        Owner owner = new(name, ChildProcess.Start(command[0], command[1..], start =>
            {
                if (path is not null)
                    start.Environment["PATH"] = path;
            }));
        await owner.HearAsync("READY");
        return owner;
    }

    /// <summary>Starts one that owns a lock and has a witness.</summary>
    public static async Task<Owner> StartWitnessedAsync(
        LocalQuorum quorum,
        string name,
        int timeToLive = LongTimeToLive,
        string[]? below = null
    )
    {
        Owner owner = await StartAsync(quorum, name, timeToLive, below);
        owner.Say($"own {name}");
        await owner.HearAsync("OWNED");
        await owner.UntilWitnessedAsync();
        return owner;
    }

    public void Say(string command)
    {
        Process.Input.WriteLine(command);
        Process.Input.Flush();
    }

    /// <summary>Waits for a line that begins with a word. Each line counts once.</summary>
    /// <returns>The rest of that line.</returns>
    public async Task<string> HearAsync(string word)
    {
        int index;
        while ((index = unheard.FindIndex(line => line.StartsWith(word, StringComparison.Ordinal))) < 0)
            unheard.Add(await Process.LineAsync());
        string heard = unheard[index];
        unheard.RemoveAt(index);
        return heard[word.Length..].TrimStart();
    }

    /// <summary>Waits until a new witness can reach two nodes.</summary>
    public async Task UntilWitnessedAsync()
    {
        while (!(await HearAsync("WITNESSED")).Contains("2 other nodes", StringComparison.Ordinal)) { }
    }

    /// <summary>Returns the process id of its witness. Waits until an earlier one has ended.</summary>
    public async Task<int> WitnessAsync() =>
        (await Wait.ForAsync(() => Task.FromResult(Children().Where(IsWitness).ToArray()), static w => w.Length == 1))[
            0
        ];

    public ValueTask DisposeAsync() => Process.DisposeAsync();

    public IEnumerable<int> Children() =>
        Directory
            .GetDirectories($"/proc/{Process.Id}/task")
            .SelectMany(static thread => Read(Path.Combine(thread, "children")).Split(' '))
            .Where(static id => id.Length > 0)
            .Select(static id => int.Parse(id, CultureInfo.InvariantCulture));

    private static bool IsWitness(int process) =>
        Read($"/proc/{process}/cmdline").Contains("paxtor-witness", StringComparison.Ordinal);

    /// <summary>Reads a file of a thread or process. It is empty if that has ended.</summary>
    private static string Read(string file)
    {
        try
        {
            return File.ReadAllText(file);
        }
        catch (IOException)
        {
            return "";
        }
    }
}

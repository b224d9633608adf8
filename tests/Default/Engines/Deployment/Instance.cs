using System.Collections.Concurrent;

namespace Paxtor.Tests.Deployment;

/// <summary>A process of <c>ShopApp</c>, and the events that it has reported.</summary>
internal sealed class Instance : IAsyncDisposable
{
    private readonly ConcurrentQueue<string> events = new();
    private readonly Task reading;
    private int commands;

    public Instance(string name, string[] settings)
    {
        Name = name;
        Process = ChildProcess.Start("ShopApp", [$"Paxtor:Name={name}", .. settings]);
        reading = ReadAsync();
    }

    public string Name { get; }

    public ChildProcess Process { get; }

    public string[] Events => [.. events];

    /// <summary>Returns the rest of each event that begins with these words.</summary>
    public string[] Reported(string words) =>
        [
            .. events
                .Where(e => $"{e} ".StartsWith($"{words} ", StringComparison.Ordinal))
                .Select(e => e[words.Length..].Trim()),
        ];

    /// <summary>Waits for an event that begins with these words, and returns its rest.</summary>
    public async Task<string> UntilAsync(string words)
    {
        await Wait.UntilAsync(
            () => reading.IsCompleted || Reported(words).Length > 0,
            () => $"'{words}' from {Name}, after:\n{string.Join('\n', events.TakeLast(30))}"
        );
        return Reported(words).FirstOrDefault()
            ?? throw new InvalidOperationException($"{Name} exited with {await Process.ExitAsync()} before '{words}'.");
    }

    public async Task<string> AskAsync(string command)
    {
        int number = ++commands;
        // Commands overlap, and the writer allows only one asynchronous write at a time.
        Process.Input.WriteLine($"{number} {command}");
        return await UntilAsync($"answer {number}");
    }

    public async Task DoAsync(string command) => Assert.Equal("ok", await AskAsync(command));

    public async Task MustExitCleanlyAsync()
    {
        Assert.Equal(0, await Process.ExitAsync());
        await UntilAsync("disposed");
    }

    public ValueTask DisposeAsync() => Process.DisposeAsync();

    private async Task ReadAsync()
    {
        while (await Process.Output.ReadLineAsync() is { } line)
            events.Enqueue(line);
    }
}

using System.Collections.Concurrent;
using Microsoft.Extensions.Logging;
using Paxtor.Cli.Tests.Processes;

namespace Paxtor.Cli.Tests.Crashes;

/// <summary>Three voters in the process of the tests. They know which sessions ended because of a crash.</summary>
public sealed class Quorum : IAsyncLifetime
{
    private readonly string[] voters = [.. OwnPorts.Take(3).Select(static (port, i) => $"n{i + 1}@127.0.0.1:{port}")];
    private readonly string folder = Directory.CreateTempSubdirectory("paxtor-test-").FullName;
    private readonly PaxtorNode[] nodes = new PaxtorNode[3];
    private readonly CrashLog log = new();

    internal string Address => string.Join(',', voters);

    /// <summary>A voter.</summary>
    internal PaxtorNode this[int index] => nodes[index];

    /// <summary>Whether a voter has revoked the session of a crashed node.</summary>
    internal bool HasRevoked(string node) => log.Revoked.ContainsKey($"{node}@127.0.0.1");

    public async ValueTask InitializeAsync() => await Task.WhenAll(Enumerable.Range(0, 3).Select(StartAsync));

    /// <summary>Waits for a lock, as another node than its owner.</summary>
    internal async Task<LockHandle> AcquireAsync(string key) =>
        await nodes[2].Locks.AcquireAsync(key).WaitAsync(Wait.Limit);

    /// <summary>Waits until the lock has an owner and a waiter.</summary>
    internal Task UntilAwaitedAsync(string key) => Queues.UntilAwaitedAsync(nodes[0].Locks, key);

    internal async Task RestartAsync(int index)
    {
        await nodes[index].DisposeAsync();
        await StartAsync(index);
    }

    public async ValueTask DisposeAsync()
    {
        // Together, because the last ones have no quorum to leave.
        await Task.WhenAll(nodes.Select(static n => n.DisposeAsync().AsTask()));
        log.Dispose();
        Directory.Delete(folder, recursive: true);
    }

    private async Task StartAsync(int index)
    {
        PaxtorOptions options = new()
        {
            Name = voters[index][..voters[index].LastIndexOf(':')],
            DataDirectory = Path.Combine(folder, $"n{index + 1}"),
        };
        options.Quorum.Add(Address);
        nodes[index] = await PaxtorNode.StartAsync(options, log);
    }

    private sealed class CrashLog : ILoggerFactory, ILogger
    {
        public ConcurrentDictionary<string, bool> Revoked { get; } = [];

        public ILogger CreateLogger(string categoryName) => this;

        public void AddProvider(ILoggerProvider provider) => throw new NotSupportedException();

        public IDisposable? BeginScope<TState>(TState state)
            where TState : notnull => null;

        public bool IsEnabled(LogLevel logLevel) => logLevel >= LogLevel.Information;

        public void Log<TState>(
            LogLevel logLevel,
            EventId eventId,
            TState state,
            Exception? exception,
            Func<TState, Exception?, string> formatter
        )
        {
            if (eventId.Name == "Crashed" && state is IReadOnlyList<KeyValuePair<string, object?>> values)
                Revoked[(string)values[0].Value!] = true;
        }

        public void Dispose() { }
    }
}

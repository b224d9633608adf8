using System.Collections.Concurrent;

namespace Paxtor.Testing.Tests.Runs.Names;

[ProcessContract("sleeper")]
internal interface ISleeper
{
    /// <summary>Takes the next number of a sender.</summary>
    ValueTask CallAsync(int sender, int number);

    /// <inheritdoc cref="CallAsync"/>
    [OneWay]
    ValueTask SendAsync(int sender, int number);

    /// <inheritdoc cref="CallAsync"/>
    void Note(int sender, int number);
}

/// <summary>A named process that is deactivated when it is idle. It tells its run all that it does.</summary>
[Process("sleeper")]
internal sealed class Sleeper([StartArgument] string run, [StartArgument] int key, ProcessContext context)
    : ISleeper,
        IProcessStart,
        IProcessStop
{
    private readonly IdleRun run = Runs[run];

    public static ConcurrentDictionary<string, IdleRun> Runs { get; } = new();

    public ValueTask OnStartAsync(CancellationToken cancellationToken)
    {
        run.Started(key);
        return default;
    }

    public ValueTask CallAsync(int sender, int number) => SendAsync(sender, number);

    public ValueTask SendAsync(int sender, int number)
    {
        Note(sender, number);
        return default;
    }

    public void Note(int sender, int number) => run.Handled(key, sender, number);

    public async ValueTask OnStopAsync(ExitReason reason, CancellationToken cancellationToken)
    {
        TaskCompletionSource passed = new();
        await using ITimer timer = context.Time.CreateTimer(
            _ => passed.TrySetResult(),
            null,
            run.Stopping(key),
            Timeout.InfiniteTimeSpan
        );
        await passed.Task;
        run.Stopped(key);
    }
}

namespace Paxtor.Cli.Running;

/// <summary>Waits for the signal that ends a long-running command.</summary>
internal static class ShutdownSignal
{
    /// <summary>
    /// Waits until the command is cancelled (Ctrl-C, SIGTERM) or, on request, until standard input ends.
    /// </summary>
    public static async Task WaitAsync(bool whenInputCloses, CancellationToken cancellationToken)
    {
        Task cancelled = Task.Delay(Timeout.InfiniteTimeSpan, TimeProvider.System, cancellationToken);
        await Task.WhenAny(cancelled, whenInputCloses ? ReadToEndAsync() : cancelled).ConfigureAwait(false);
    }

    private static async Task ReadToEndAsync()
    {
        // The content has no meaning. Only the end counts.
        Stream input = Console.OpenStandardInput();
        await using (input.ConfigureAwait(false))
            await input.CopyToAsync(Stream.Null).ConfigureAwait(false);
    }
}

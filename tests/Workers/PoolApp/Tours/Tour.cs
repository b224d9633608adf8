using Paxtor;

namespace PoolApp;

/// <summary>
/// Checks of a pool that need nothing of Unix. The platform tests compile this folder into a program of their own.
/// </summary>
internal static class Tour
{
    /// <returns>False if the arguments name no tour.</returns>
    public static async Task<bool> TryRunAsync(string[] arguments)
    {
        Task? tour = arguments switch
        {
            ["local-tour"] => LocalTour.RunAsync(),
            ["doomed", var port] => LocalTour.BeDoomedAsync(port),
            ["child", var port] => LocalTour.BeChildAsync(port),
            ["remote-tour", .. var rest] => RemoteTour.RunAsync(rest),
            ["paused-map", .. var rest] => RemoteTour.MapWithPauseAsync(rest),
            _ => null,
        };
        await (tour ?? Task.CompletedTask);
        return tour is not null;
    }

    public static void Expect<T>(T expected, T actual)
    {
        if (!EqualityComparer<T>.Default.Equals(expected, actual))
            throw new InvalidOperationException($"Expected '{expected}', but got '{actual}'.");
    }

    public static async Task<T> ThrowsAsync<T>(Task task)
        where T : Exception
    {
        try
        {
            await task;
        }
        catch (T e)
        {
            return e;
        }

        throw new InvalidOperationException($"Expected a {typeof(T).Name}.");
    }

    /// <summary>Adds limits that a busy or emulated machine keeps. No worker ends for lack of contact.</summary>
    public static PoolOptions Patient(PoolOptions options)
    {
        options.MasterTakesJobs = false;
        options.StartTimeout = options.MasterGrace = TimeSpan.FromMinutes(10);
        return options;
    }

    public static string Describe(PoolStartFailure failure) =>
        $"{failure.Host} failed: {failure.Reason} {string.Join(" | ", failure.LastLines)}";
}

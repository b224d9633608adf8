namespace Paxtor.Testing.Tests.Runs;

internal static class VirtualTime
{
    /// <summary>Lets a simulated actor work for a while.</summary>
    public static Task WorkAsync(this ProcessContext context, int milliseconds)
    {
        TimeSpan span = TimeSpan.FromMilliseconds(milliseconds);
        return Task.Delay(span, context.Time);
    }
}

namespace Paxtor.Pool.Output;

/// <summary>The console's writers as they were before the pool replaced them to capture what jobs print.</summary>
internal static class RealConsole
{
    private static TextWriter? savedOut;
    private static TextWriter? savedError;

    /// <summary>The original <see cref="Console.Out"/>.</summary>
    public static TextWriter Out => Volatile.Read(ref savedOut) ?? Console.Out;

    /// <summary>The original <see cref="Console.Error"/>.</summary>
    public static TextWriter Error => Volatile.Read(ref savedError) ?? Console.Error;

    public static bool IsSaved => Volatile.Read(ref savedError) is not null;

    /// <summary>Remembers the console's writers. Call it once, before replacing them.</summary>
    public static void Save()
    {
        Volatile.Write(ref savedOut, Console.Out);
        Volatile.Write(ref savedError, Console.Error);
    }
}

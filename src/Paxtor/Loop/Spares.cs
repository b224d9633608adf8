namespace Paxtor.Loop;

/// <summary>An object that <see cref="Spares{T}"/> can keep.</summary>
internal interface ISpare<T>
    where T : class
{
    /// <summary>While it is kept: the object below it, and the number of objects up to this one.</summary>
    (T? Below, int Count) Place { get; set; }
}

/// <summary>The unused objects of a class, for the whole OS process. Thread-safe.</summary>
/// <remarks>
/// A thread takes the whole stack, and puts back what it does not need. If two do so at once, one of them finds no
/// object, or leaves some to the garbage collector. No object is ever given out twice.
/// </remarks>
internal static class Spares<T>
    where T : class, ISpare<T>
{
    private const int Max = 1024;

    private static T? top;

    /// <summary>Returns an object, or null.</summary>
    public static T? Take()
    {
        if (Interlocked.Exchange(ref top, null) is not { } taken)
            return null;
        T? rest = taken.Place.Below;
        taken.Place = default;
        Volatile.Write(ref top, rest);
        return taken;
    }

    /// <summary>Keeps an object that the caller does not use any more.</summary>
    public static void Give(T spare)
    {
        T? rest = Interlocked.Exchange(ref top, null);
        int count = rest?.Place.Count ?? 0;
        spare.Place = (rest, count + 1);
        Volatile.Write(ref top, count < Max ? spare : rest);
    }
}

namespace Paxtor.Pool.Tests.Trust;

/// <summary>Marked methods, and what an attacker would like to reach by them.</summary>
public class Marked
{
    [PoolJob]
    public static string Where() => JobContext.Current!.Pid.Node;

    public static string Beside() => "";

    [PoolJob]
    public static T Echo<T>(T value) => value;

    [PoolJob]
    public static string NameOf<T>() => typeof(T).Name;

    [PoolJob]
    public string OfObject() => "";
}

/// <summary>A service with a marked method.</summary>
public interface IMarked
{
    [PoolJob]
    string OfService();
}

/// <summary>What an attacker had run.</summary>
public static class Sprung
{
    public static int Times { get; set; }
}

/// <summary>A type whose constructor must not run.</summary>
public sealed class Trap : Marked, IMarked
{
    public Trap() => Sprung.Times++;

    public string OfService() => "";
}

/// <summary>A type of which no code must run, not even what runs at its first use.</summary>
public class Untouched
{
    static Untouched() => Sprung.Times++;

    public static string Touch() => "";
}

namespace Paxtor.Pool.Programs;

/// <summary>Compares runtime identifiers, such as <c>linux-musl-x64</c>. The empty one stands for <c>any</c>.</summary>
internal static class RuntimeIds
{
    /// <summary>Returns those whose files .NET uses on a platform, in the order of its preference.</summary>
    public static string[] Of(string platform)
    {
        string processor = ProcessorOf(platform);
        string[] systems = SystemOf(platform) switch
        {
            "win" => ["win"],
            "linux" when IsMusl(platform) => ["linux-musl", "linux", "unix"],
            var system => [system, "unix"],
        };
        return [.. systems.SelectMany(system => (string[])[$"{system}-{processor}", system]), ""];
    }

    /// <summary>Returns the one of several builds that .NET would use on a platform. Null if none fits.</summary>
    public static T? Choose<T>(IEnumerable<T> builds, Func<T, string> platformOf, string platform)
        where T : class => Of(platform).SelectMany(id => builds.Where(b => platformOf(b) == id)).FirstOrDefault();

    public static string SystemOf(string platform) => platform.Split('-')[0];

    public static string ProcessorOf(string platform) => platform.Split('-')[^1];

    public static bool IsMusl(string platform) => platform.StartsWith("linux-musl", StringComparison.Ordinal);

    /// <summary>Returns the one in a path such as <c>runtimes/win/lib/…</c>.</summary>
    public static string In(string relativePath) =>
        relativePath.Split('/', '\\') is ["runtimes", not "any" and var platform, _, ..] ? platform : "";
}

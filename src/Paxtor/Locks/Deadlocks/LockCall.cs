using System.Diagnostics;
using System.Diagnostics.CodeAnalysis;
using System.Reflection;
using System.Text.RegularExpressions;

namespace Paxtor.Locks;

/// <summary>
/// The caller of a request that has other locks. It is written into the request's entries when the request has waited
/// for a while, so that a deadlock can be explained.
/// </summary>
/// <param name="callerPids">The other owners as which the caller has locks.</param>
internal sealed partial class LockCall(Pid[] callerPids)
{
    private const int MaxNameLength = 200;
    private const int MaxFrames = 4;

    /// <summary>A stack trace takes 10 µs and more, so they are limited to some per cent of a processor.</summary>
    private const int MaxTracesPerSecond = 1_000;

    /// <summary>Libraries that only pass calls on.</summary>
    private static readonly string[] Wrappers = ["Paxtor.DistributedLock", "Paxtor.FSharp"];
    private static long second;
    private static int traces;

    /// <summary>
    /// The innermost methods outside of .NET and this library. Their names are only looked up when they are needed.
    /// </summary>
    private readonly MethodBase[] methods = Trace();

    public Pid[] CallerPids => callerPids;

    /// <summary>Finds the name of the method that asked for the lock. Null if it is not known.</summary>
    public string? FindName() =>
        methods.FirstOrDefault(static m => !Wrappers.Contains(m.Module.Assembly.GetName().Name)) is { } method
            ? NameOf(method)
            : null;

    /// <summary>
    /// Returns the name of a method as it stands in the source: the compiler puts async methods and lambdas into types
    /// and methods such as <c>&lt;SendAsync&gt;d__3</c>, F# into <c>SendAsync@12</c>.
    /// </summary>
    internal static string NameOf(MethodBase method)
    {
        string[] parts = [.. (method.DeclaringType?.FullName ?? "").Split('[')[0].Split('+'), method.Name];
        string[] types = [.. parts.SkipLast(1).TakeWhile(static p => p.IndexOfAny(['<', '@']) < 0)];
        string written = parts
            .Skip(types.Length)
            .Select(static p => GeneratedName().Match(p).Groups[1].Value)
            .FirstOrDefault(static n => n.Length > 0)
            ?? method.Name;
        string name = string.Join('.', types.Select(static t => t.Split('`')[0]).Append(written));
        return name.Length <= MaxNameLength ? name : name[..MaxNameLength];
    }

    [UnconditionalSuppressMessage("Trimming", "IL2026", Justification = "A method without metadata is not named.")]
    private static MethodBase[] Trace()
    {
        long now = TimeProvider.System.GetTimestamp() / TimeProvider.System.TimestampFrequency;
        if (Interlocked.Exchange(ref second, now) != now)
            traces = 0;
        if (Interlocked.Increment(ref traces) > MaxTracesPerSecond)
            return [];
        return
        [
            .. new StackTrace(fNeedFileInfo: false)
                .GetFrames()
                .Select(static frame => frame.GetMethod())
                .OfType<MethodBase>()
                .Where(static m =>
                    m.Module.Assembly != typeof(LockCall).Assembly && m.Module.Assembly != typeof(object).Assembly
                )
                .Take(MaxFrames),
        ];
    }

    [GeneratedRegex("^<*([^<>@]+)[>@]")]
    private static partial Regex GeneratedName();
}

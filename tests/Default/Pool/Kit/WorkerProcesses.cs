using System.Globalization;
using System.Text;
using Paxtor.Sessions;

namespace Paxtor.Pool.Tests.Kit;

/// <summary>
/// Looks at the worker processes of a pool from outside: by /proc, where they are known by the pool's name among their
/// arguments.
/// </summary>
internal sealed class WorkerProcesses
{
    // Flags of a process in /proc/ID/stat.
    private const uint IsExiting = 0x4;
    private const uint IsForkWithoutExec = 0x40;
    private const uint IsKernelThread = 0x200000;

    private static readonly TimeSpan LongestExec = TimeSpan.FromSeconds(5);

    public WorkerProcesses() => Linux.Require("/proc");

    /// <summary>Stands among the arguments of the pool's workers.</summary>
    public string Tag { get; } = "tag-" + Guid.NewGuid().ToString("N");

    /// <summary>The processes that run: workers, and whatever was started with the tag by them.</summary>
    public int[] Running =>
        [
            .. Directory
                .EnumerateDirectories("/proc")
                .Select(static d => Path.GetFileName(d))
                .Where(static n => char.IsAsciiDigit(n[0]))
                .Select(static n => int.Parse(n, CultureInfo.InvariantCulture))
                .Where(HasTag),
        ];

    /// <summary>
    /// The workers among them. Neither the shells that guard them, nor their children, which have the same arguments
    /// until <c>exec</c>.
    /// </summary>
    public int[] Programs =>
        [
            .. Running.Where(static id =>
                (FlagsOf(id) & IsForkWithoutExec) == 0
                && CommandLineOf(id).Contains("Paxtor.Worker.dll\0", StringComparison.Ordinal)
            ),
        ];

    /// <summary>
    /// Whether other nodes wait for its end before they take the locks of this process after a crash.
    /// </summary>
    public static bool IsOfThisProcess(int id) =>
        Read(id, "environ").Contains(WitnessProcess.Mark + "\0", StringComparison.Ordinal);

    /// <summary>Waits until none is left, guardians included.</summary>
    public Task GoneAsync()
    {
        // A search of /proc is expensive, so the next one waits until the processes of the last one are gone.
        int[] left = [];
        return Wait.UntilAsync(
            () => !left.Any(HasTag) && (left = Running) is [],
            () => $"the end of {Describe(Running)}"
        );
    }

    /// <summary>Waits until some of the processes are gone.</summary>
    public Task GoneAsync(int[] some) => Wait.UntilAsync(() => !some.Any(HasTag), () => $"the end of {Describe(some)}");

    /// <summary>
    /// Waits until a process has ended, though its parent may not have seen it yet. Its children have another parent
    /// then.
    /// </summary>
    public static Task EndedAsync(int id) =>
        Wait.UntilAsync(
            () => Read(id, "stat") is not { Length: > 0 } stat || stat[stat.LastIndexOf(')') + 2] is 'Z' or 'X',
            () => $"the end of {Describe([id])}"
        );

    private bool HasTag(int id) => CommandLineOf(id).Contains(Tag, StringComparison.Ordinal);

    private static string Describe(int[] processes) =>
        string.Join(
            ", ",
            processes.Select(static id =>
                $"{string.Join(' ', Read(id, "stat").Split(' ').Take(4))} {Read(id, "cmdline").Replace('\0', ' ')}"
            )
        );

    /// <summary>
    /// Returns the arguments of a process; empty if it has ended. Waits while the process is in <c>exec</c>: its
    /// arguments are empty then too, and it would count as gone.
    /// </summary>
    private static string CommandLineOf(int id)
    {
        string arguments = "";
        // The result does not matter: a process of another program may stay without arguments.
        SpinWait.SpinUntil(
            () => (arguments = Read(id, "cmdline")).Length > 0 || (FlagsOf(id) & (IsExiting | IsKernelThread)) != 0,
            LongestExec
        );
        return arguments;
    }

    private static uint FlagsOf(int id) =>
        Read(id, "stat") is { Length: > 0 } stat
            ? uint.Parse(stat[(stat.LastIndexOf(')') + 2)..].Split(' ')[6], CultureInfo.InvariantCulture)
            : IsExiting;

    private static string Read(int id, string file)
    {
        try
        {
            return File.ReadAllText($"/proc/{id.ToString(CultureInfo.InvariantCulture)}/{file}", Encoding.Latin1);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return "";
        }
    }
}

using System.Buffers;
using System.Text.RegularExpressions;

namespace Paxtor.Pool.Hosts;

/// <summary>Reads a remote shell that is written as a command line, such as <c>ssh -p 2222</c>.</summary>
internal static partial class SshCommand
{
    private static readonly SearchValues<char> Special = SearchValues.Create("'\"\\$`~*?[(){};&|<>#");

    /// <summary>
    /// Returns the program and its arguments. Only ssh itself gets the pool's default options, and after the user's,
    /// because it keeps the first value of each.
    /// </summary>
    /// <param name="line">The command line. Not blank.</param>
    public static RemoteShell Parse(string line)
    {
        // Windows has no sh, and backslashes in its paths.
        bool isWindows = OperatingSystem.IsWindows();
        string[] words = isWindows
            ? [.. WindowsWord().Matches(line).Select(static w => w.Value.Replace("\"", "", StringComparison.Ordinal))]
            : line.Split((char[]?)null, StringSplitOptions.RemoveEmptyEntries);
        IReadOnlyList<string> defaults = RemoteShell.IsOpenSsh(words[0]) ? RemoteShell.DefaultSshArguments : [];
        return !isWindows && (line.AsSpan().ContainsAny(Special) || words[0].Contains('=', StringComparison.Ordinal))
            ? new RemoteShell("sh", ["-c", $"exec env {line.Trim()} \"$@\"", "sh", .. defaults]) { Name = words[0] }
            : new RemoteShell(words[0], [.. words[1..], .. defaults]);
    }

    [GeneratedRegex("""("[^"]*"|\S)+""")]
    private static partial Regex WindowsWord();
}

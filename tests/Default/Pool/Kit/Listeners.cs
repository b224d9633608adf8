using System.Globalization;

namespace Paxtor.Pool.Tests.Kit;

/// <summary>Finds the process that listens on a port, by /proc.</summary>
internal static class Listeners
{
    private const string Listening = "0A";

    /// <summary>Returns the process id of the one among some processes that listens on a port.</summary>
    public static int Find(int port, IEnumerable<int> processes)
    {
        string suffix = ":" + port.ToString("X4", CultureInfo.InvariantCulture);
        string[] sockets =
        [
            .. new[] { "/proc/net/tcp", "/proc/net/tcp6" }
                .SelectMany(static file => File.ReadLines(file).Skip(1))
                .Select(static line => line.Split(' ', StringSplitOptions.RemoveEmptyEntries))
                .Where(line => line[1].EndsWith(suffix, StringComparison.Ordinal) && line[3] == Listening)
                .Select(static line => $"socket:[{line[9]}]"),
        ];
        return processes.First(id =>
            Directory
                .EnumerateFiles($"/proc/{id.ToString(CultureInfo.InvariantCulture)}/fd")
                .Any(file => sockets.Contains(new FileInfo(file).LinkTarget))
        );
    }
}

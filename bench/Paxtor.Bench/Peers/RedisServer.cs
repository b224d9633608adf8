using System.Globalization;
using Paxtor.Bench.Nodes;

namespace Paxtor.Bench.Peers;

/// <summary>One Redis that syncs every write to disk, or else stores nothing.</summary>
internal sealed class RedisServer : IAsyncDisposable
{
    private readonly string folder = Directory.CreateTempSubdirectory("paxtor-bench-").FullName;
    private readonly int port = FreePorts.Find(1)[0];

    public RedisServer(string program, bool isDurable = true) =>
        Process = ChildProcess.StartQuiet(
            program,
            "--port",
            port.ToString(CultureInfo.InvariantCulture),
            "--bind",
            "127.0.0.1",
            "--dir",
            folder,
            "--save",
            "",
            "--appendonly",
            isDurable ? "yes" : "no",
            "--appendfsync",
            "always"
        );

    public ChildProcess Process { get; }

    public Target Target => Target.Redis(port);

    public async ValueTask DisposeAsync()
    {
        Process.Kill();
        await Process.DisposeAsync();
        Directory.Delete(folder, recursive: true);
    }
}

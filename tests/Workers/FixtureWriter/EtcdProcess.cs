using System.Diagnostics;

namespace Paxtor.Fixtures;

/// <summary>An etcd with one member, whose cluster id is the same at each start.</summary>
internal sealed class EtcdProcess(string directory) : IDisposable
{
    public const string Endpoint = "http://127.0.0.1:34498";
    private const string PeerEndpoint = "http://127.0.0.1:34499";

    private Process? process;

    public static Task<string> ListKeysAsync() => ControlAsync("get", "", "--prefix", "--keys-only");

    public static Task SaveSnapshotAsync(string file) => ControlAsync("snapshot", "save", file);

    /// <summary>Starts the member without data. If it is running, it is killed first.</summary>
    public async Task StartEmptyAsync()
    {
        Dispose();
        process = Process.Start(
            "etcd",
            [
                $"--data-dir={directory}",
                $"--listen-client-urls={Endpoint}",
                $"--advertise-client-urls={Endpoint}",
                $"--listen-peer-urls={PeerEndpoint}",
                $"--initial-advertise-peer-urls={PeerEndpoint}",
                $"--initial-cluster=default={PeerEndpoint}",
                "--logger=zap",
                "--log-level=error",
            ]
        );
        await ListKeysAsync();
    }

    public void Dispose()
    {
        if (process is null)
            return;
        process.Kill();
        process.WaitForExit();
        process.Dispose();
        process = null;
        Directory.Delete(directory, recursive: true);
    }

    private static Task<string> ControlAsync(params string[] arguments) =>
        new Cli("etcdctl", Path.GetTempPath()).RunAsync([
            .. arguments,
            $"--endpoints={Endpoint}",
            "--dial-timeout=60s",
            "--command-timeout=60s",
        ]);
}

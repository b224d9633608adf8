using System.Security.Cryptography;
using Microsoft.Extensions.Logging;
using Paxtor.Processes;
using Paxtor.Quorum.Voter;

namespace Paxtor.Node;

/// <summary>
/// Loads, on other processors, what the first node of a process is about to need. Most of a start is the runtime
/// loading types and compiling methods, one after the other. The results of this work are thrown away.
/// </summary>
internal static class StartWarmUp
{
    private static int begun;

    /// <summary>Begins, unless an earlier node has. If the work fails, so does the node, which reports it.</summary>
    /// <param name="votes">Whether the node probably has a voter.</param>
    public static void Begin(bool votes)
    {
        if (Environment.ProcessorCount == 1 || Interlocked.Exchange(ref begun, 1) == 1)
            return;
        Run(static () => _ = new ProcessDeclarations(new ProcessOptions()));
        Run(() =>
        {
            _ = SHA256.HashData([]);
            if (votes)
            {
                using ECDsa key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
                _ = key.ExportPkcs8PrivateKey();
                _ = QuorumMetrics.SyncDuration;
            }

            _ = LoggerMessage.Define<string>(LogLevel.None, default, "{Text}");
        });
    }

    // Not on the thread pool, whose few threads the start itself needs.
    private static void Run(Action work) =>
        _ = Task.Factory.StartNew(work, CancellationToken.None, TaskCreationOptions.LongRunning, TaskScheduler.Default);
}

using System.ComponentModel;
using Microsoft.Extensions.Logging;
using Paxtor.Transport;

namespace Paxtor.Sessions;

/// <summary>
/// Keeps a witness for each session that has locks or names. When this process ends without notice, the witness lets
/// two other nodes revoke the lease at once. On the loop, except for its own work.
/// </summary>
/// <param name="network">The network of the node.</param>
/// <param name="receivers">
/// Returns the names and endpoints of up to two nodes that may revoke leases. Thread-safe. All nodes should choose the
/// same two, so that these see whether crashes follow each other.
/// </param>
/// <param name="delay">How long the receivers wait before they revoke the lease.</param>
/// <param name="time">The clock.</param>
/// <param name="log">The log.</param>
internal sealed class SessionWitness(
    TcpNetwork network,
    Func<Task<IReadOnlyList<(string Name, string Endpoint)>>> receivers,
    TimeSpan delay,
    TimeProvider time,
    ILogger log
)
{
    /// <summary>The pause after an attempt that has failed. It doubles up to <see cref="LongestPause"/>.</summary>
    private static readonly TimeSpan FirstPause = TimeSpan.FromMilliseconds(200);

    private static readonly TimeSpan LongestPause = TimeSpan.FromSeconds(30);

    /// <summary>
    /// The pause while there are fewer than two receivers. More nodes may begin to vote, such as the standbys of a
    /// pool.
    /// </summary>
    private static readonly TimeSpan LookPause = TimeSpan.FromSeconds(1);

    private const int MostReceivers = 2;

    /// <summary>Whether the log of this process says that there can be no witness.</summary>
    private static bool isReported;

    private readonly Dictionary<Session, CancellationTokenSource> watched = [];
    private int active;
    private bool isClosed;

    /// <summary>Whether a witness watches this process. Thread-safe.</summary>
    public bool IsActive => Volatile.Read(ref active) > 0;

    /// <summary>Begins to keep a witness for a session.</summary>
    public void Begin(Session session)
    {
        // A node that stops without order may still get a lock.
        if (isClosed)
            return;
        CancellationTokenSource ending = new();
        watched.Add(session, ending);
        _ = Task.Run(() => RunAsync(session, ending.Token));
    }

    /// <summary>Ends the witness of a session, because its lease has ended.</summary>
    public void End(Session session)
    {
        if (watched.Remove(session, out CancellationTokenSource? ending))
            ending.Cancel();
    }

    /// <summary>
    /// Ends the witnesses, and begins no more. That of a session with an owner that has not stopped stays until the
    /// lease has expired: it lets others take over as soon as this process exits.
    /// </summary>
    public void Close()
    {
        isClosed = true;
        foreach (Session session in watched.Keys.ToArray())
        {
            if (session.Straggler is null)
                End(session);
            else
                watched[session].CancelAfter(session.TimeToLive + delay);
        }
    }

    private async Task RunAsync(Session session, CancellationToken ending)
    {
        byte[] notice = new CrashNotice(session.Lease, delay).Encode();
        TimeSpan pause = FirstPause;
        Watch? watch = null;
        try
        {
            while (true)
            {
                IReadOnlyList<(string Name, string Endpoint)> wanted = await receivers()
                    .WaitAsync(ending)
                    .ConfigureAwait(false);
                int reached = watch is { Broken.IsCompleted: false } ? watch.Receivers : 0;
                if (reached < wanted.Count)
                {
                    // A broken one may still reach the other receiver, so it goes on until there is a better one.
                    if (await StartAsync(session, wanted, reached, notice, ending).ConfigureAwait(false) is { } next)
                    {
                        watch?.Dispose();
                        (watch, reached) = (next, next.Receivers);
                    }
                }

                if (reached < wanted.Count)
                {
                    await Task.Delay(pause, time, ending).ConfigureAwait(false);
                    pause = pause * 2 < LongestPause ? pause * 2 : LongestPause;
                    continue;
                }

                if (reached == MostReceivers)
                    await watch!.Broken.WaitAsync(ending).ConfigureAwait(false);
                pause = FirstPause;
                await Task.Delay(reached == MostReceivers ? pause : LookPause, time, ending).ConfigureAwait(false);
            }
        }
        catch (Exception) when (ending.IsCancellationRequested)
        {
            // The session has ended, and perhaps the network and the loop too.
        }
        catch (Exception e) when (!ending.IsCancellationRequested)
        {
            Report(session, e);
        }
        finally
        {
            watch?.Dispose();
        }
    }

    /// <summary>
    /// Starts a witness. Returns null if it would reach no more receivers than the present one, which reaches
    /// <paramref name="reached"/>.
    /// </summary>
    private async Task<Watch?> StartAsync(
        Session session,
        IReadOnlyList<(string Name, string Endpoint)> wanted,
        int reached,
        byte[] notice,
        CancellationToken ending
    )
    {
        NoticeConnection?[] dialed = await Task.WhenAll(
                wanted.Select(w => ConnectAsync(w.Name, w.Endpoint, notice, ending))
            )
            .ConfigureAwait(false);
        NoticeConnection[] connections = [.. dialed.OfType<NoticeConnection>()];
        WitnessProcess? process = null;
        try
        {
            ending.ThrowIfCancellationRequested();
            if (connections.Length <= reached)
                return null;
            process = await WitnessProcess
                .StartAsync(connections, session.TimeToLive + delay, ending)
                .ConfigureAwait(false);
            SessionLogMessages.Witnessed(log, session.Lease, connections.Length);
            return new Watch(this, process, connections);
        }
        catch (Exception e) when (e is Win32Exception or OutOfMemoryException)
        {
            Report(session, e);
            return null;
        }
        finally
        {
            if (process is null)
                Array.ForEach(connections, static c => c.Dispose());
        }
    }

    /// <summary>Logs that there is no witness, once for this process.</summary>
    private void Report(Session session, Exception reason)
    {
        if (!Interlocked.Exchange(ref isReported, true))
            SessionLogMessages.NoWitness(log, reason.Message, session.TimeToLive);
    }

    private async Task<NoticeConnection?> ConnectAsync(
        string name,
        string endpoint,
        byte[] notice,
        CancellationToken ending
    )
    {
        try
        {
            return await network.PrepareNoticeAsync(name, endpoint, notice, ending).ConfigureAwait(false);
        }
        catch (TransportException e)
        {
            SessionLogMessages.NoReceiver(log, e.Message);
            return null;
        }
        catch (OperationCanceledException) when (ending.IsCancellationRequested)
        {
            // The caller must close the other connection.
            return null;
        }
    }

    /// <summary>A witness with its connections.</summary>
    private sealed class Watch : IDisposable
    {
        private readonly SessionWitness owner;
        private readonly WitnessProcess process;
        private readonly NoticeConnection[] connections;

        public Watch(SessionWitness owner, WitnessProcess process, NoticeConnection[] connections)
        {
            this.owner = owner;
            this.process = process;
            this.connections = connections;
            Broken = Task.WhenAny([process.Ended, .. connections.Select(static c => c.Ended)]);
            Interlocked.Increment(ref owner.active);
        }

        /// <summary>The number of nodes that it can reach.</summary>
        public int Receivers => connections.Length;

        /// <summary>Completes when it has ended, or has lost one of its connections.</summary>
        public Task Broken { get; }

        public void Dispose()
        {
            Interlocked.Decrement(ref owner.active);
            process.Dispose();
            Array.ForEach(connections, static c => c.Dispose());
        }
    }
}

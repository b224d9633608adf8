using System.ComponentModel;
using Microsoft.Extensions.Logging;
using Paxtor.Foundation.Loop;
using Paxtor.Foundation.Time;
using Paxtor.Loop;
using Paxtor.Transport;

namespace Paxtor.Sessions;

/// <summary>
/// Keeps a witness for each session that has locks or names. When this process ends without notice, the witness lets
/// two other nodes revoke the lease at once. On the loop, except for its own work.
/// </summary>
/// <remarks>
/// <para><b>Proof that the owner has stopped.</b> A silent owner may only be slow, so its lease may be revoked early
/// only with a proof that its process will do nothing more. The witness is a child process of the node that runs
/// <c>witness.sh</c>, since a compiled program would need a binary per platform or a second .NET runtime.
/// It reads <c>/proc</c> until it finds one of two facts:</para>
/// <list type="number">
/// <item>The witness has another parent. Linux reparents it only when all threads of the old parent are exiting.</item>
/// <item>No thread of the node has memory, which a thread loses only by exiting. The witness lists the threads, checks
/// each, reads the kernel's thread count, and lists them again. Both lists must be equal and as long as that count, so
/// no thread is missing from them.</item>
/// </list>
/// <para>An exiting thread never returns to the program and starts no other thread, so in both cases the program has
/// run its last instruction. Linux reuses thread ids, but no new thread can hide behind the id of an old one: the main
/// thread of a .NET program has memory until the whole process exits, and from then on Linux starts no thread in
/// it.</para>
/// <para>The proof assumes that <c>/proc</c> is truthful, and that a process that has exited is not revived from a
/// checkpoint (CRIU). Migrating a whole virtual machine is safe.</para>
/// <para>Signals and closed sockets or pipes prove nothing, since a live process can cause them too; they only wake the
/// witness. A pidfd would be a proof, but it fires only after the kernel has freed the process's memory, which is slow
/// for a large heap.</para>
/// <para><b>Why no lease is revoked too early.</b></para>
/// <list type="bullet">
/// <item>Only the witness sends the notice. The node encrypts it in advance for one connection
/// (<see cref="NoticeConnection"/>) and passes both to the witness, which therefore needs no credential.</item>
/// <item>A notice revokes one lease. The receiver (<see cref="CrashNotices"/>) checks that the lease belongs to the
/// node that opened the connection, and to the same incarnation of it. So a late or duplicate notice revokes nothing
/// else, and a member cannot prepare one for another node's session.</item>
/// <item>The lease is revoked through the log, as in a graceful shutdown, so a renewal in flight changes
/// nothing.</item>
/// <item>Without a proof nothing is sent, and the lease expires after its TTL. That happens if the node is only paused
/// or partitioned, if the witness is killed first, or if <c>/proc</c> is missing or shows other processes.</item>
/// </list>
/// <para><b>What the proof does not cover.</b> The process has exited, but work that it started may continue. This
/// matters for resources that do not check fencing tokens; without a witness, the TTL hides most of it.</para>
/// <list type="bullet">
/// <item>Requests in flight. A database completes a statement whose client is gone, and Linux still sends what the
/// process wrote to its sockets and writes its files back to network storage. <c>PaxtorOptions.SessionCrashDelay</c>
/// allows for that, with or without a notice.</item>
/// <item>Child processes. The witness waits until they have exited or the lease has expired. If the node is PID 1 of a
/// container, Linux kills the witness with them, and the lease expires. The witness finds them by
/// <see cref="WitnessProcess.MarkVariable"/> in their environment, so it misses those of other users, and those that
/// did not inherit the variable or have overwritten it. It can also miss one that is in <c>exec</c> during the search,
/// when Linux shows no environment.</item>
/// <item>Work on other machines, such as the jobs of a pool.</item>
/// <item>The process's ports and file locks, which Linux may release a fraction of a second later.</item>
/// </list>
/// <para>The witness starts with the session's first lock or name, so a node that owns nothing pays nothing for
/// it.</para>
/// </remarks>
/// <param name="network">The network of the node.</param>
/// <param name="receivers">
/// Returns the names and endpoints of up to two nodes that may revoke leases. On the loop. All nodes should choose the
/// same two, so that these see whether crashes follow each other.
/// </param>
/// <param name="delay">How long the receivers wait before they revoke the lease.</param>
/// <param name="loop">The loop of the node.</param>
/// <param name="log">The log.</param>
internal sealed class SessionWitness(
    TcpNetwork network,
    Func<IReadOnlyList<(string Name, string Endpoint)>> receivers,
    TimeSpan delay,
    EventLoop loop,
    ILogger log
)
{
    /// <summary>The pauses after attempts that have failed.</summary>
    private static readonly Backoff Retry = Backoff.FromSeconds(0.2, 30);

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
        int failures = 0;
        Watch? watch = null;
        try
        {
            while (true)
            {
                IReadOnlyList<(string Name, string Endpoint)> wanted = await loop.RunOnLoopAsync(() =>
                        ValueTask.FromResult(receivers())
                    )
                    .WaitAsync(ending)
                    .ConfigureAwait(false);
                int reached = ReachOf(watch);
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
                    await Task.Delay(Retry.Delay(failures++), loop.Time, ending).ConfigureAwait(false);
                    continue;
                }

                failures = 0;
                if (reached == MostReceivers)
                {
                    await watch!.Broken.WaitAsync(ending).ConfigureAwait(false);
                    await Task.Delay(Retry.First, loop.Time, ending).ConfigureAwait(false);
                }
                else
                {
                    await loop.RunOnLoopAsync(() => WaitForChangeAsync(watch, reached, ending))
                        .WaitAsync(ending)
                        .ConfigureAwait(false);
                }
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

    private static int ReachOf(Watch? watch) => watch is { Broken.IsCompleted: false } ? watch.Receivers : 0;

    /// <summary>Waits until the witness breaks, or could reach more receivers.</summary>
    [OnLoop]
    private async ValueTask WaitForChangeAsync(Watch? watch, int reached, CancellationToken ending)
    {
        LoopAutoResetEvent ticked = new(loop);
        using LoopTimer timer = loop.CreateTimer(_ => ticked.Set(), null);
        do
        {
            timer.ArmTick(LookPause);
            await ticked.WaitAsync();
        } while (!ending.IsCancellationRequested && ReachOf(watch) == reached && receivers().Count <= reached);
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
            _ = SystemdService.WarnOnceAsync(log, session.TimeToLive);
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

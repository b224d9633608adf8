using System.Net;
using System.Net.Sockets;
using Paxtor.Foundation.Time;
using Paxtor.Foundation.Unix;
using Paxtor.Pool.Members;
using Paxtor.Pool.Output;
using Paxtor.Pool.Platform;
using Paxtor.Pool.Workers;
using Paxtor.Transport;

namespace Paxtor.Pool.Lifelines;

/// <summary>
/// Ends a worker that has lost its master, whatever its jobs do. It has two threads with blocking calls, and does not
/// use the thread pool. One thread talks to the master. The other only reads the clock, so nothing that the first one
/// waits for can delay it. On Linux, <see cref="SignalTimer"/> ends the process if no code of the runtime runs any
/// more.
/// </summary>
/// <remarks>
/// <para>The time without contact begins with the <i>sending</i> of the last beat to which the master replied. The
/// master never replies to a node that it has removed. So a node that learns of a removal knows that the removed node
/// has ended when the grace time has passed from then on.</para>
/// <para>A worker on the master's machine ends at once if the master's process has certainly ended
/// (<see cref="MasterParent"/>).</para>
/// <para>If the pool has standbys, their lifelines are tried too, one after another. Only the master replies to beats,
/// so the first reply shows which one is the next master.</para>
/// </remarks>
internal sealed class MasterWatchdog : IDisposable
{
    private const int StackBytes = 256 * 1024;

    /// <summary>
    /// If nothing listens on the master's port for this long, its process counts as gone. It is longer than it takes to
    /// make a new connection.
    /// </summary>
    private static readonly TimeSpan RefusedFor = TimeSpan.FromSeconds(1);

    /// <summary>
    /// The time after which the system ends a worker that this class should have ended. It is shorter than the margin
    /// with which other nodes calculate the worker's end.
    /// </summary>
    private static readonly TimeSpan AfterGrace = TimeSpan.FromSeconds(0.5);

    /// <summary>
    /// The maximum time until the first contact, for a program that has just begun on a busy machine. It has no jobs
    /// before.
    /// </summary>
    private static readonly TimeSpan FirstContact = TimeSpan.FromSeconds(30);

    private static readonly TimeSpan LongestPause = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan RetryPause = TimeSpan.FromMilliseconds(100);

    /// <summary>
    /// By so much longer is a pause between two searches for the next master, for each member. A standby refuses all
    /// members until it is the master, and there may be thousands.
    /// </summary>
    private static readonly TimeSpan RetryPauseOfMember = TimeSpan.FromMilliseconds(1);
    private static readonly TimeSpan LongestCheck = TimeSpan.FromMilliseconds(250);

    /// <summary>How often a worker without a connection looks whether the master's process has ended.</summary>
    private static readonly TimeSpan ParentCheck = TimeSpan.FromMilliseconds(5);

    private const int IpProtoTcp = 6;
    private const int TcpSynCount = 7;

    private readonly TimeProvider time = BootTimeProvider.Instance;
    private readonly Lock gate = new();
    private readonly ManualResetEvent closing = new(initialState: false);
    private readonly ManualResetEvent leaving = new(initialState: false);
    private readonly ManualResetEvent left = new(initialState: false);
    private readonly JoinCredentials credentials;
    private readonly string name;
    private readonly Action<string> end;
    private readonly LifelineSecurity security;
    private readonly TimeSpan grace;
    private readonly TimeSpan pause;

    /// <summary>The lifelines of the master and the standbys.</summary>
    private Lifeline[] lifelines;

    /// <summary>The number of members, if the pool has standbys.</summary>
    private int members;

    private Action<string>? found;
    private readonly SignalTimer? killTimer;
    private readonly MasterParent? parent;

    /// <summary>The present connection. Closing its receiving half ends the wait for the next beat.</summary>
    private Socket? talking;
    private readonly TaskCompletionSource reached = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private long contactAt;
    private bool wasReached;
    private long refusedSince = -1;
    private long limitAt = long.MaxValue;
    private string? limitReason;
    private int ends;

    /// <param name="credentials">Where the master is, and the pool's secret.</param>
    /// <param name="name">The name of this node.</param>
    /// <param name="end">
    /// Called at most once, with the reason, on a thread of the watchdog, when this node must end.
    /// </param>
    /// <param name="killTimer">
    /// Ends the process of a worker if nothing else does. Null if the process must not end.
    /// </param>
    /// <param name="parent">
    /// Proves the end of the master. Null if there is no proof, or if it must not end this node.
    /// </param>
    public MasterWatchdog(
        JoinCredentials credentials,
        string name,
        Action<string> end,
        SignalTimer? killTimer = null,
        MasterParent? parent = null
    )
    {
        this.killTimer = killTimer;
        this.parent = parent;
        this.credentials = credentials;
        this.name = name;
        this.end = end;
        grace = credentials.Limits.MasterGrace;
        pause = grace / 5 < LongestPause ? grace / 5 : LongestPause;
        lifelines = [new Lifeline(credentials.Master, credentials.Host, credentials.LifelinePort)];
        security = new LifelineSecurity(credentials.OpenSecurity(), name, time);
        Contact(time.GetTimestamp(), isAnswered: false);
        new Thread(Check, StackBytes)
        {
            IsBackground = true,
            Name = "paxtor watchdog",
            Priority = ThreadPriority.Highest,
        }.Start();
        new Thread(Talk, StackBytes)
        {
            IsBackground = true,
            Name = "paxtor lifeline",
            Priority = ThreadPriority.Highest,
        }.Start();
    }

    /// <summary>Ends the process of a worker at once, with all that it has started.</summary>
    public static void EndProcess(string reason)
    {
        try
        {
            Report(reason);
        }
        finally
        {
            // Also if a job has left no memory for the text.
            WorkerProcessTree.KillOwn();
        }
    }

    /// <summary>
    /// Ends the process of a standby. The shells of the workers that it has started go on: there may be another master.
    /// </summary>
    public static void EndThisProcess(string reason)
    {
        Report(reason);
        WorkerProcessTree.KillRoot();
    }

    // Not by the console, whose lock a job may hold.
    private static void Report(string reason)
    {
        ProgramOutput.OfThisProcess?.Stop();
        WorkerStreams.WriteError(
            $"{TimeProvider.System.GetUtcNow():yyyy-MM-dd'T'HH:mm:ss.fff'Z'} {WorkerEnd.EndsItself}{reason}\n"
        );
    }

    /// <summary>
    /// Completes when the master has replied for the first time. Only then may this node get jobs, because other nodes
    /// can calculate its end only from then on.
    /// </summary>
    public Task Reached => reached.Task;

    /// <summary>Ends this node after a time, even if it has not left in order by then.</summary>
    public void EndWithin(TimeSpan limit, string reason)
    {
        lock (gate)
        {
            limitReason = reason;
            limitAt = time.GetTimestamp() + (long)(limit.TotalSeconds * time.TimestampFrequency);
        }
    }

    /// <summary>Says farewell to the master, and ends the node. Blocks for a moment.</summary>
    public void End(string reason)
    {
        StopTalking();
        left.WaitOne(pause);
        EndOnce(reason);
    }

    /// <summary>Says farewell to the master, and stops watching. The node goes on.</summary>
    public void Leave()
    {
        Volatile.Write(ref ends, 1);
        StopTalking();
        left.WaitOne(pause);
        closing.Set();
        killTimer?.Dispose();
    }

    /// <summary>Stops watching.</summary>
    public void Dispose()
    {
        Volatile.Write(ref ends, 1);
        closing.Set();
        StopTalking();
        killTimer?.Dispose();
    }

    /// <summary>
    /// Tells a node which master this object has found, and learns the standbys from it. Call it before the node
    /// becomes a member.
    /// </summary>
    public void Guide(PoolNode node)
    {
        if (!credentials.Limits.MasterFailover)
            return;
        Volatile.Write(ref found, node.Follow);
        node.MembersChanged += change =>
        {
            Lifeline[] known =
            [
                .. change
                    .Members.Where(m => m.LifelinePort != 0 || m.Node == credentials.Master)
                    .Select(m => new Lifeline(
                        m.Node,
                        NodeName.HostOf(m.Node),
                        m.LifelinePort != 0 ? m.LifelinePort : credentials.LifelinePort
                    )),
            ];
            if (known.Length > 0)
                Volatile.Write(ref lifelines, known);
            Volatile.Write(ref members, change.Members.Count);
        };
    }

    private void StopTalking()
    {
        leaving.Set();
        try
        {
            Volatile.Read(ref talking)?.Shutdown(SocketShutdown.Receive);
        }
        catch (Exception e) when (e is SocketException or ObjectDisposedException)
        {
            // The connection has just ended.
        }
    }

    private TimeSpan Allowed => Volatile.Read(ref wasReached) || grace > FirstContact ? grace : FirstContact;

    private void Contact(long at, bool isAnswered)
    {
        // In this order: a thread that sees that the master was reached must also see when.
        Volatile.Write(ref contactAt, at);
        if (isAnswered)
            Volatile.Write(ref wasReached, true);
        killTimer?.Set(at + time.ToTimestamp(Allowed + AfterGrace));
    }

    private void EndOnce(string reason)
    {
        if (Interlocked.Exchange(ref ends, 1) != 0)
            return;
        // The master removes a worker that leaves. The reason why it leaves is of more use.
        lock (gate)
            reason = limitReason ?? reason;
        end(reason);
    }

    private void Check()
    {
        TimeSpan every = grace / 20 < LongestCheck ? grace / 20 : LongestCheck;
        while (!closing.WaitOne(every))
        {
            TimeSpan allowed = Allowed;
            long now = time.GetTimestamp();
            if (time.GetElapsedTime(Volatile.Read(ref contactAt), now) > allowed)
                EndOnce($"there was no contact with the master {credentials.Master} for {allowed.TotalSeconds} s.");
            lock (gate)
            {
                if (now < limitAt)
                    continue;
            }

            EndOnce("it did not shut down in time.");
        }
    }

    private void Talk()
    {
        for (int i = 0; !closing.WaitOne(TimeSpan.Zero) && !leaving.WaitOne(TimeSpan.Zero); i++)
        {
            Lifeline[] known = Volatile.Read(ref lifelines);
            Lifeline master = known[i % known.Length];
            try
            {
                using Socket socket = Connect(master);
                refusedSince = -1;
                TalkOn(socket, master);
            }
            catch (SocketException e) when (e.SocketErrorCode == SocketError.ConnectionRefused)
            {
                long now = time.GetTimestamp();
                if (refusedSince < 0)
                    refusedSince = now;
                else if (time.GetElapsedTime(refusedSince, now) > RefusedFor)
                    EndOnce($"the process of the master {master.Node} is gone.");
            }
#pragma warning disable CA1031 // No error may end this thread: without it, the worker ends.
            catch (Exception e)
#pragma warning restore CA1031
            {
                // If one of several does not answer, it may be the master, and only be paused.
                if (known.Length > 1)
                    refusedSince = -1;
                // The next attempt shows whether the master is there. The other thread limits the time.
                WorkerStreams.WriteError($"The lifeline to the master {master.Node} is interrupted: {e.Message}\n");
            }

            // The next master is found soon, because there is no pause between the attempts of a round.
            if ((i + 1) % known.Length == 0)
                WaitForNextAttempt();
        }

        left.Set();
        security.Dispose();
    }

    private void WaitForNextAttempt()
    {
        if (parent is null)
        {
            leaving.WaitOne(RetryPause + RetryPauseOfMember * Volatile.Read(ref members));
            return;
        }

        for (TimeSpan waited = default; waited < RetryPause && !leaving.WaitOne(ParentCheck); waited += ParentCheck)
        {
            if (parent.HasEnded)
                EndOnce($"the process of the master {credentials.Master} has exited.");
        }
    }

    private Socket Connect(Lifeline master)
    {
        IPEndPoint? tunnel = HostAddresses.TunnelTo(master.Host, master.Port);
        IPAddress[] addresses = tunnel is null ? HostAddresses.Of(master.Host) : [tunnel.Address];
        Socket socket = new(SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };
        try
        {
            // With standbys, there must be time to try them all, several times.
            TimeSpan patience = credentials.Limits.MasterFailover ? grace / 5 : grace;
            socket.ReceiveTimeout = socket.SendTimeout = (int)Math.Max(1, patience.TotalMilliseconds);
            // A machine that is gone does not answer. Linux would try to connect for two minutes.
            if (credentials.Limits.MasterFailover && OperatingSystem.IsLinux())
                socket.SetRawSocketOption(IpProtoTcp, TcpSynCount, BitConverter.GetBytes(1));
            socket.Connect(addresses, tunnel?.Port ?? master.Port);
            return socket;
        }
        catch
        {
            socket.Dispose();
            throw;
        }
    }

    /// <summary>Sends beats until the connection ends, or the other end is not the master.</summary>
    private void TalkOn(Socket socket, Lifeline master)
    {
        using Stream stream = security.AsWorker(socket, master.Node);
        stream.Write(LifelineFormat.Hello(name, credentials.Incarnation));
        Volatile.Write(ref talking, socket);
        while (true)
        {
            long sentAt = time.GetTimestamp();
            stream.WriteByte(LifelineFormat.Beat);
            int answer = stream.ReadByte();
            if (answer == LifelineFormat.Struck)
                EndOnce($"the master {master.Node} has removed this node from the pool.");
            if (answer != LifelineFormat.Kept)
                return;
            Contact(sentAt, isAnswered: true);
            reached.TrySetResult();
            // On another thread, because it takes locks, and jobs may delay it.
            if (Volatile.Read(ref found) is { } tell)
                ThreadPool.UnsafeQueueUserWorkItem(tell, master.Node, preferLocal: false);
            // The other end sends nothing without a beat. So there is something to read only if the connection has
            // ended.
            bool hasEnded = WaitForNextBeat(socket);
            if (leaving.WaitOne(TimeSpan.Zero))
                break;
            if (hasEnded)
                return;
        }

        // First, because the master may kill this process after the farewell, and Windows has the key in a file.
        security.Dispose();
        stream.WriteByte(LifelineFormat.Farewell);
    }

    /// <returns>Whether the connection has ended.</returns>
    private bool WaitForNextBeat(Socket socket)
    {
        // On Windows, StopTalking does not end the poll.
        TimeSpan step = OperatingSystem.IsWindows() ? RetryPause : pause;
        for (TimeSpan waited = default; waited < pause && !leaving.WaitOne(TimeSpan.Zero); waited += step)
        {
            if (socket.Poll(step, SelectMode.SelectRead))
                return true;
        }

        return false;
    }

    /// <summary>Where the master, or a standby, replies to beats.</summary>
    private sealed record Lifeline(string Node, string Host, int Port);
}

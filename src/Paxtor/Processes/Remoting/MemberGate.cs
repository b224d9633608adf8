using Microsoft.Extensions.Logging;
using Paxtor.Coordination;
using Paxtor.Foundation.Loop;
using Paxtor.Foundation.Wire;
using Paxtor.Loop;
using Paxtor.Sessions;
using Paxtor.Transport;

namespace Paxtor.Processes;

/// <summary>
/// Hides a new connection from <see cref="Remoting"/> until the peer has a session in this node's store. A node on a
/// copy of that store has the same secret and finds this node's address, but has its session in the copy.
/// </summary>
/// <remarks>No release sends a request before it has got the hello frame, so refused ones count as not sent.</remarks>
[OnLoop]
internal sealed partial class MemberGate : INetworkHandler
{
    /// <summary>The member list may lag by seconds, so the store is asked too, this often within 1.3 s.</summary>
    private const int Reads = 8;

    private static readonly Transaction ReadNewest = Transaction.Of(
        Operation.Get(KeyRange.Prefix(SessionRecord.Prefix), SortTarget.CreateRevision, descending: true, limit: 32)
    );

    private readonly ICoordinationStore store;
    private readonly MemberList members;
    private readonly Func<Remoting> remoting;
    private readonly ILogger log;

    /// <summary>The hidden peers with their frames: a hello, and a closing frame if they stop.</summary>
    private readonly Dictionary<PeerId, List<byte[]>> held = [];

    public MemberGate(ICoordinationStore store, MemberList members, Func<Remoting> remoting, ILogger log)
    {
        (this.store, this.members, this.remoting, this.log) = (store, members, remoting, log);
        members.Observe(() => Admit(members.AllSessions));
    }

    public void OnConnected(PeerId peer)
    {
        held[peer] = [];
        Admit(members.AllSessions);
        if (held.TryGetValue(peer, out List<byte[]>? frames))
            LoopTasks.Run(store.Loop, LookUpAsync(peer, frames));
    }

    public void OnDisconnected(PeerId peer)
    {
        if (!held.Remove(peer))
            remoting().OnDisconnected(peer);
    }

    public void OnDialFailed(PeerId peer, string reason) => remoting().OnDialFailed(peer, reason);

    public void OnWritable(PeerId peer) => remoting().OnWritable(peer);

    public void OnFrame(PeerId peer, ReadOnlySpan<byte> frame)
    {
        if (held.Count == 0 || !held.TryGetValue(peer, out List<byte[]>? frames))
            remoting().OnFrame(peer, frame);
        else if (frames.Count < 2)
            frames.Add(frame.ToArray());
    }

    private void Admit(IEnumerable<Member?> sessions)
    {
        INetwork network = remoting().Network;
        foreach ((PeerId peer, List<byte[]> frames) in held.ToArray().Where(h => network.IsConnected(h.Key)))
        {
            (string name, PeerInfo info) = (network.NameOf(peer), network.InfoOf(peer));
            bool isMember = sessions.Any(m => m?.Incarnation == (long)info.Incarnation && m.Name == name);
            // A viewer has no session, and can only ask for counters.
            if (!isMember && info.Access.Role != AccessRole.Viewer)
                continue;
            held.Remove(peer);
            remoting().OnConnected(peer);
            try
            {
                frames.ForEach(frame => remoting().OnFrame(peer, frame));
            }
            catch (WireFormatException e)
            {
                remoting().Drop(peer, e.Message);
            }
        }
    }

    private async ValueTask LookUpAsync(PeerId peer, List<byte[]> frames)
    {
        LoopAutoResetEvent timer = new(store.Loop);
        string reason =
            "It is still waiting for a session, or it uses another database or etcd cluster, such as a copy. Give "
            + "each environment its own secret.";
        for (int read = 0; read < Reads && IsHeld(); read++)
        {
            try
            {
                TransactionResult newest = await store.CommitAsync(ReadNewest);
                Admit(Array.ConvertAll(newest.Results[0].Items, members.Read));
            }
            catch (StoreException e)
            {
                reason = e.Message;
            }

            await timer.WaitAsync(TimeSpan.FromMilliseconds(5 << read));
        }

        if (IsHeld())
            LogRefused(log, remoting().Network.NameOf(peer), reason);

        bool IsHeld() => held.GetValueOrDefault(peer) == frames && !remoting().IsClosed;
    }

    [LoggerMessage(334, LogLevel.Warning, "{Node} is refused until this node finds its session in the store. {Reason}")]
    private static partial void LogRefused(ILogger log, string node, string reason);
}

using Paxtor.Foundation.Loop;

namespace Paxtor.Testing.Hosts;

/// <summary>
/// The connections between the nodes of a <see cref="TestCluster"/>. Two nodes are connected while one of them wants
/// it and both can be reached. Thread-safe.
/// </summary>
internal sealed class MemoryFabric
{
    private readonly Lock gate = new();
    private readonly Dictionary<string, MemoryNetwork> nodes = new(StringComparer.Ordinal);
    private readonly HashSet<string> cutOff = new(StringComparer.Ordinal);
    private readonly HashSet<(string From, string To)> wanted = [];
    private readonly List<MemoryLink> links = [];
    private long posts;

    /// <summary>
    /// The number of messages from one loop to another so far. While it does not change, idle loops stay idle.
    /// </summary>
    public long Posts => Interlocked.Read(ref posts);

    /// <summary>Queues a message from one loop to another, or to the same.</summary>
    public void Post<T>(EventLoop to, Action<T> action, T state)
    {
        Interlocked.Increment(ref posts);
        // Otherwise a node's first frames could overtake the news of their connection, and be lost.
        lock (gate)
            to.Post(action, state);
    }

    /// <summary>Adds a node, and connects it to the nodes that want it.</summary>
    public void Add(MemoryNetwork node)
    {
        lock (gate)
        {
            nodes[node.LocalName] = node;
            ConnectWanted();
        }
    }

    /// <summary>Ends the connections of a node for good.</summary>
    public void Remove(MemoryNetwork node)
    {
        lock (gate)
        {
            if (!nodes.TryGetValue(node.LocalName, out MemoryNetwork? present) || !ReferenceEquals(present, node))
                return;
            nodes.Remove(node.LocalName);
            cutOff.Remove(node.LocalName);
            wanted.RemoveWhere(w => w.From == node.LocalName);
            Break(link => link.Joins(node));
        }
    }

    /// <summary>Breaks the connections of a node until <see cref="Heal"/>.</summary>
    public void CutOff(string node)
    {
        lock (gate)
        {
            cutOff.Add(node);
            Break(link => link.A.LocalName == node || link.B.LocalName == node);
        }
    }

    /// <summary>Lets all nodes reach each other again.</summary>
    public void Heal()
    {
        lock (gate)
        {
            cutOff.Clear();
            ConnectWanted();
        }
    }

    /// <summary>Connects a node to another one, now or as soon as that is possible.</summary>
    /// <returns>Why they are not connected. Null if they are.</returns>
    public string? Dial(MemoryNetwork from, string to)
    {
        lock (gate)
        {
            wanted.Add((from.LocalName, to));
            ConnectWanted();
            return links.Exists(link => link.Joins(from) && link.Other(from).LocalName == to) ? null
                : cutOff.Contains(to) || cutOff.Contains(from.LocalName) ? "the test cluster has cut it off"
                : "it is not running in the test cluster";
        }
    }

    /// <summary>Ends the connection that a node wanted. It begins again if the other node wants it, too.</summary>
    /// <param name="from">The node.</param>
    /// <param name="to">The other node.</param>
    /// <param name="known">
    /// The connection that the node has, or null. If it also ended a newer one, two nodes that want each other would
    /// answer each loss with the next.
    /// </param>
    public void HangUp(MemoryNetwork from, string to, MemoryLink? known)
    {
        lock (gate)
        {
            wanted.Remove((from.LocalName, to));
            Break(link => ReferenceEquals(link, known));
            ConnectWanted();
        }
    }

    private void ConnectWanted()
    {
        foreach ((string from, string to) in wanted)
        {
            if (
                nodes.TryGetValue(from, out MemoryNetwork? a)
                && nodes.TryGetValue(to, out MemoryNetwork? b)
                && !cutOff.Contains(from)
                && !cutOff.Contains(to)
                && !links.Exists(link => link.Joins(a) && link.Joins(b))
            )
            {
                MemoryLink link = new(a, b);
                links.Add(link);
                a.PostConnected(link);
                b.PostConnected(link);
            }
        }
    }

    private void Break(Predicate<MemoryLink> which)
    {
        foreach (MemoryLink link in links.FindAll(which))
        {
            links.Remove(link);
            link.A.PostDisconnected(link);
            link.B.PostDisconnected(link);
        }
    }
}

/// <summary>A connection between two nodes of a <see cref="TestCluster"/>.</summary>
internal sealed record MemoryLink(MemoryNetwork A, MemoryNetwork B)
{
    public bool Joins(MemoryNetwork node) => ReferenceEquals(A, node) || ReferenceEquals(B, node);

    public MemoryNetwork Other(MemoryNetwork node) => ReferenceEquals(A, node) ? B : A;
}

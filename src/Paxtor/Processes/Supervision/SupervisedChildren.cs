using System.Collections;
using Paxtor.Processes;

namespace Paxtor;

/// <summary>A snapshot of the children of a <see cref="Supervisor"/>, in start order.</summary>
public sealed class SupervisedChildren : IReadOnlyList<ChildInfo>, IBuiltInPayload<SupervisedChildren>
{
    private readonly IReadOnlyList<ChildInfo> children;

    internal SupervisedChildren(IReadOnlyList<ChildInfo> children) => this.children = children;

    /// <summary>The number of children, running or not.</summary>
    public int Count => children.Count;

    /// <summary>The number of running children.</summary>
    public int Active => children.Count(static c => c.Pid is not null);

    /// <summary>The number of children that are supervisors, running or not. The others are workers.</summary>
    public int Supervisors => children.Count(static c => c.IsSupervisor);

    /// <inheritdoc/>
    public ChildInfo this[int index] => children[index];

    /// <summary>Finds a child by its key. Returns null when there is none.</summary>
    /// <param name="key">The child's key.</param>
    public ChildInfo? Find(string key) => children.FirstOrDefault(c => c.Key == key);

    /// <summary>Returns a child's pid, or null if the child does not exist or is not running.</summary>
    /// <param name="key">The child's key.</param>
    public Pid? PidOf(string key) => Find(key)?.Pid;

    /// <inheritdoc/>
    public IEnumerator<ChildInfo> GetEnumerator() => children.GetEnumerator();

    IEnumerator IEnumerable.GetEnumerator() => GetEnumerator();

    void IBuiltInPayload.Write(PayloadWriter writer)
    {
        foreach (ChildInfo child in children)
            writer.Write(SupervisedChildrenProto.ChildrenField, child);
    }

    static SupervisedChildren IBuiltInPayload<SupervisedChildren>.Read(PayloadReader reader) =>
        new(reader.FindAll<ChildInfo>(SupervisedChildrenProto.ChildrenField));
}

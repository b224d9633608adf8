namespace Paxtor.Processes;

/// <summary>
/// Tells converters for which node this thread reads or writes, until it is disposed. A serializer cannot know: nodes
/// share it, and the application may wrap it in its own.
/// </summary>
internal readonly ref struct SerializingNode
{
    private readonly ProcessRuntime? outer;

    public SerializingNode(ProcessRuntime? node) => (outer, Current) = (Current, node);

    [field: ThreadStatic]
    public static ProcessRuntime? Current { get; private set; }

    public void Dispose() => Current = outer;
}

namespace Paxtor.Coordination;

/// <summary>The kind of a <see cref="WatchEvent"/>. The numeric values match etcd's.</summary>
internal enum WatchEventKind
{
    /// <summary>The key was written.</summary>
    Put = 0,

    /// <summary>The key was deleted, either by an operation or because its lease expired or was revoked.</summary>
    Delete = 1,
}

/// <summary>A change to a watched key.</summary>
/// <param name="Kind">The kind of change.</param>
/// <param name="Item">
/// For a put, the new state of the key. For a delete, only the key is set, with the revision of the deletion as its mod
/// revision, as in etcd.
/// </param>
internal readonly record struct WatchEvent(WatchEventKind Kind, KeyValue Item);

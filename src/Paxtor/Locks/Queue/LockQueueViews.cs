using Paxtor.Coordination;
using Paxtor.Foundation.Loop;
using Paxtor.Store;

namespace Paxtor.Locks;

/// <summary>The queues in which acquisitions of this node wait, a view for each.</summary>
[OnLoop]
internal sealed class LockQueueViews(ICoordinationStore store, ForeignRecordLog foreign)
{
    private readonly Dictionary<LockKey, LockQueueView> views = [];

    /// <summary>The number of views, for tests.</summary>
    public int Count => views.Count;

    /// <summary>The number of entries that a new view reads at once. Tests make it tiny.</summary>
    public int PageKeys { get; set; } = StoreMirror.DefaultPageKeys;

    /// <summary>Returns the view of a queue. Leave it when you no longer need it.</summary>
    public LockQueueView Join(LockKey key)
    {
        if (!views.TryGetValue(key, out LockQueueView? view))
            views.Add(key, view = new LockQueueView(store, key, foreign, PageKeys));
        view.Users++;
        return view;
    }

    public void Leave(LockKey key, LockQueueView view)
    {
        if (--view.Users > 0)
            return;
        views.Remove(key);
        view.Dispose();
    }
}

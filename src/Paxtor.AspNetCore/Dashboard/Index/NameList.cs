using Paxtor.Coordination;
using Paxtor.Names;

namespace Paxtor.AspNetCore.Dashboard;

/// <summary>The list of all names. Permanent names wait while they have no process.</summary>
internal sealed class NameList : KeyList
{
    public const byte Temporary = 0;
    public const byte Permanent = 1;

    /// <inheritdoc/>
    protected override bool TryPut(KeyValue item)
    {
        (NameKeyKind key, LockKey name) = NameKeys.Read(item.Key);
        Pid owner = default;
        try
        {
            if (key is NameKeyKind.TemporaryClaim or NameKeyKind.PermanentClaim)
                owner = ClaimRecord.Decode(item).Pid;
            else if (key == NameKeyKind.Spec)
                _ = SpecRecord.Decode(item);
        }
        catch (ForeignValueException)
        {
            return false;
        }

        Change(key, name, item.Lease.Value, owner);
        return key != NameKeyKind.Malformed;
    }

    /// <inheritdoc/>
    protected override void Remove(StoreKey key)
    {
        (NameKeyKind kind, LockKey name) = NameKeys.Read(key);
        Change(kind, name, 0, null);
    }

    /// <inheritdoc/>
    protected override bool ReadOwners(Entry entry, List<EntryOwner> owners)
    {
        if (entry.Lease == 0)
            return true;
        owners.Add(new EntryOwner(SessionOf(entry.Lease), entry.Number));
        return false;
    }

    /// <param name="key">The kind of the key in the store.</param>
    /// <param name="name">The name.</param>
    /// <param name="lease">A claim's lease.</param>
    /// <param name="owner">A claim's process. Null when the key was deleted.</param>
    private void Change(NameKeyKind key, LockKey name, long lease, Pid? owner)
    {
        if (key is NameKeyKind.Other or NameKeyKind.Malformed || TextOf(name.Encoded) is not { } text)
            return;
        byte kind = key == NameKeyKind.TemporaryClaim ? Temporary : Permanent;
        Entry? known = Find(text, kind);
        if (known is null && owner is null)
            return;
        Entry entry = known ?? new Entry(text, kind);
        if (known is not null)
            BeginChange(entry);
        if (key == NameKeyKind.Spec)
        {
            entry.Other = owner is null ? 0 : 1;
        }
        else
        {
            entry.Lease = lease;
            entry.Number = owner?.Number ?? 0;
            if (owner is { } pid)
                Know(lease, pid);
        }

        EndChange(entry, isGone: entry is { Lease: 0, Other: 0 });
    }
}

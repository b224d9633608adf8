using Microsoft.EntityFrameworkCore.Update;

namespace Paxtor.EntityFrameworkCore;

/// <summary>
/// Sets the tokens where EF Core turns entities into statements. That is after all overrides, events, interceptors and
/// cascades, so nothing can change an entity any more.
/// </summary>
internal sealed class FenceBatchPreparer(ICommandBatchPreparer inner) : ICommandBatchPreparer
{
    public IEnumerable<ModificationCommandBatch> BatchCommands(
        IList<IUpdateEntry> entries,
        IUpdateAdapter updateAdapter
    )
    {
        if (
            entries is [{ Context: { } context }, ..]
            && EntityTokens.Set(
                context,
                entries.Select(static e => e.ToEntityEntry()),
                updateAdapter.Entries.Select(static e => e.ToEntityEntry())
            )
        )
        {
            // Into the caller's list, whose entities EF Core marks as unchanged after the save.
            foreach (IUpdateEntry owner in updateAdapter.GetEntriesToSave().Except(entries).ToArray())
                entries.Add(owner);
        }

        return inner.BatchCommands(entries, updateAdapter);
    }

    public IEnumerable<ModificationCommandBatch> CreateCommandBatches(
        IEnumerable<IReadOnlyModificationCommand> commandSet,
        bool moreCommandSets
    ) => inner.CreateCommandBatches(commandSet, moreCommandSets);

    public void ResetState() => inner.ResetState();

    public Task ResetStateAsync(CancellationToken cancellationToken = default) =>
        inner.ResetStateAsync(cancellationToken);
}

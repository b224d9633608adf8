using Paxtor.Bench.Names;

namespace Paxtor.Bench.State;

/// <summary>A process that records when it was started with its state. The first start saves it.</summary>
[Process("bench.keeper")]
internal sealed class Keeper(NameTenure tenure, DurableState<SavedCount> state) : IProcessStart
{
    public async ValueTask OnStartAsync(CancellationToken cancellationToken)
    {
        if (!state.HasValue)
            await state.SaveAsync(new SavedCount(1, SavedCount.Usual));
        StartLog.Add(tenure);
    }
}

using Paxtor.Coordination;

namespace Paxtor.Testing.Tests.Runs.JobQueues;

/// <summary>
/// Delays a queue's requests and their answers, and loses some, far more often than the network does. Requests overtake
/// each other, as they do on PostgreSQL's connections.
/// </summary>
internal sealed class UnsteadyStore(RunState run, ICoordinationStore inner) : StoreDecorator(inner)
{
    protected override async ValueTask<TransactionResult> InterceptAsync(Transaction transaction)
    {
        if (!transaction.IsReadOnly && Loop.Random.Next(40) == 0)
        {
            run.Follow(SendLateAsync(transaction));
            throw new OutcomeUnknownException("The run has delayed the request.");
        }

        await DelayAsync().ConfigureAwait(false);
        TransactionResult result = await Inner.CommitAsync(transaction).ConfigureAwait(false);
        await DelayAsync().ConfigureAwait(false);
        if (!result.Succeeded)
            run.Counts.Add("conflicts");
        if (transaction.IsReadOnly || Loop.Random.Next(20) != 0)
            return result;
        run.Counts.Add("answers lost");
        throw new OutcomeUnknownException("The run has lost the answer.");
    }

    private ValueTask<bool> DelayAsync() =>
        Loop.Random.Next(12) == 0 ? RunState.Pause(Loop, TimeSpan.FromMilliseconds(Loop.Random.Next(120))) : default;

    private async Task SendLateAsync(Transaction transaction)
    {
        TimeSpan delay = TimeSpan.FromSeconds(3 * Math.Pow(Loop.Random.NextDouble(), 6));
        await RunState.Pause(Loop, delay).ConfigureAwait(false);
        try
        {
            await Inner.CommitAsync(transaction).ConfigureAwait(false);
            run.Counts.Add("late requests");
        }
        catch (StoreException)
        {
            run.Counts.Add("late requests that failed");
        }
    }
}

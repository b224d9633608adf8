#if !BEFORE_FOURTH_RELEASE
using Microsoft.Extensions.Hosting;

namespace Paxtor.Fixtures;

internal sealed partial class ClusterWriter
{
    /// <summary>Leaves a state with an actor reference, and a topic's stored subscriber.</summary>
    private async Task FollowAsync()
    {
        await using PaxtorNode node = await StartClientAsync("follower", Follower.Declare);
        await node.Names.Get<IFollower>(Follower.Key).FollowAsync(node.Names.Get<ICart>("changed"));
        await node.Names.GetTopic<Basket>(Follower.Topic).AddSubscriberAsync<IFollower>(Follower.Key);
    }

    private async Task CancelRunAsync(PaxtorNode admin)
    {
        using IHost runner = await Jobs.StartEndlessAsync(o => Configure(o, "cancelled"), "cancelled");
        await HasRunAsync(ScheduledJobOutcome.Running);
        await admin.Jobs.CancelAsync("cancelled");
        await HasRunAsync(ScheduledJobOutcome.Cancelled);
        await runner.StopAsync();

        Task HasRunAsync(ScheduledJobOutcome outcome) =>
            UntilAsync(async () =>
                (await admin.Jobs.ListAsync()).Any(j => j.Key == "cancelled" && j.Runs.Any(r => r.Outcome == outcome))
            );
    }
}
#endif

using System.Runtime.CompilerServices;
using Paxtor.Processes;

namespace Paxtor.Names;

/// <summary>The contract of a <see cref="TopicRelay"/>. The bytes are messages of <c>topics.proto</c>.</summary>
[ProcessContract(DeclaredTopic.Relay)]
internal interface ITopicRelay
{
    /// <summary>Lets an actor of this node handle the messages of a topic, up to a position. Idempotent.</summary>
    /// <returns>Its progress. Null if it has exited, and was given nothing.</returns>
    [CallTimeout("infinite")]
    ValueTask<byte[]?> DeliverAsync(
        byte[] topic,
        Pid actor,
        byte[] progress,
        byte[] upTo,
        CancellationToken cancellationToken
    );
}

/// <summary>
/// Delivers to the subscribed actors of this node. It takes the messages from the node's feeds, so topics send it only
/// positions.
/// </summary>
[Process(DeclaredTopic.Relay, FullyInterleaved = true)]
internal sealed class TopicRelay(ProcessContext context) : ITopicRelay
{
    private readonly NameService service = (NameService)((ProcessCell)context).Runtime.ClusterNames!;
    private readonly ConditionalWeakTable<ProcessCell, Dictionary<LockKey, TopicInbox>> inboxes = [];

    public async ValueTask<byte[]?> DeliverAsync(
        byte[] topic,
        Pid actor,
        byte[] progress,
        byte[] upTo,
        CancellationToken cancellationToken
    )
    {
        if (service.Runtime.Find(actor) is not { } cell)
            return null;
        LockKey name = new(topic);
        Dictionary<LockKey, TopicInbox> all = inboxes.GetOrAdd(cell, static _ => []);
        if (!all.TryGetValue(name, out TopicInbox? inbox))
            all.Add(name, inbox = FeedsOf(name.Parts[0].As<string>()).CreateInbox(cell, name.Parts[2]));
        using CancellationTokenSource either = CancellationTokenSource.CreateLinkedTokenSource(
            cancellationToken,
            cell.Stopping
        );
        TopicProgress known = TopicProgress.Read(progress);
        TopicProgress reached = await inbox
            .DeliverAsync(known, TopicPosition.Read(upTo), either.Token)
            .ConfigureAwait(true);
        return reached == known && cell.Phase >= ProcessPhase.Exiting ? null : reached.Encode();
    }

    private ITopicFeeds FeedsOf(string name) =>
        service.Topics.GetValueOrDefault(name)
        ?? throw new ContractException(
            $"{service.Node} does not declare the topic '{name}': call services.AddPaxtorTopic there."
        );
}

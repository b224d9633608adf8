namespace Paxtor.Bench.Topics;

internal sealed record Post(int Number, string Text);

[ProcessContract("bench.listener")]
internal interface IListener
{
    ValueTask ActivateAsync();
}

/// <summary>A subscriber: an actor, or the body of an <c>await foreach</c>.</summary>
[Process("bench.listener")]
internal sealed class Listener : IListener, IPaxtorTopicHandler<Post>
{
    private readonly Tally tally = new();

    public ValueTask ActivateAsync() => ValueTask.CompletedTask;

    public ValueTask OnTopicMessageAsync(PaxtorTopicMessage<Post> message, CancellationToken cancellationToken)
    {
        if (message.IsGap)
            Tally.Fail("A subscriber was told of a gap.");
        else
            tally.Add(message.Value.Number);
        return ValueTask.CompletedTask;
    }
}

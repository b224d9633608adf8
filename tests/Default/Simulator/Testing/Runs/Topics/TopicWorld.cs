using System.Collections.Concurrent;

namespace Paxtor.Testing.Tests.Runs.Topics;

/// <summary>A message. A publisher numbers its own from 1, and gives up its id when a publication fails.</summary>
internal sealed record Line(int Publisher, int Number);

/// <summary>Checks what the subscribers of one topic get against what was published.</summary>
internal sealed class TopicWorld(Random random, RunCounts counts)
{
    private readonly Dictionary<Line, Line> successors = [];

    public static ConcurrentDictionary<(int Seed, int Topic), TopicWorld> All { get; } = new();

    public Random Random => random;

    /// <summary>The last acknowledged number of each publisher.</summary>
    public List<int> Published { get; } = [];

    public Dictionary<string, Ear> Ears { get; } = [];

    /// <summary>Whether nothing fails, so that there may be no gap.</summary>
    public bool IsCalm { get; set; }

    public string? Violation { get; private set; }

    public void Check(bool holds, string violation) => Violation ??= holds ? null : violation;

    /// <summary>Called when a subscription has begun. The next message of each publisher may precede it.</summary>
    public void OnSubscribed(string name) => Ears[name] = new Ear([.. Published.Select(static n => n + 1)]);

    public void OnMessage(string name, PaxtorTopicMessage<Line> message)
    {
        Ear ear = Ears[name];
        counts.Add(message.IsGap ? "gaps" : "deliveries");
        if (message.IsGap)
        {
            Check(!IsCalm || ear.MayGetGap, $"{name} got a gap without a fault.");
            (ear.HasFailed, ear.MayGetGap) = (false, false);
            (ear.Gaps, ear.Previous) = (ear.Gaps + 1, null);
            return;
        }

        Line line = message.Value;
        ear.MayGetGap = false;
        Check(
            line.Number > ear.Last.GetValueOrDefault(line.Publisher).Number,
            $"{name} got {line} again, or out of order."
        );
        Check(!ear.HasFailed, $"{name} silently missed the message before {line}, since its handler failed.");
        Check(ear.Knows(line.Publisher, line.Number - 1), $"{name} silently missed the message before {line}.");
        if (ear.Previous is { } previous && !successors.TryAdd(previous, line))
            Check(successors[previous] == line, $"{name} got {line} after {previous}, unlike another subscriber.");
        (ear.Last[line.Publisher], ear.Previous) = ((line.Number, ear.Gaps), line);
    }

    /// <summary>Checks that all have got each acknowledged message, or were told of a gap.</summary>
    public void CheckEnd(bool allowsGaps)
    {
        foreach ((string name, Ear ear) in Ears)
        {
            Check(!ear.HasFailed, $"{name} silently missed its last message, since its handler failed.");
            for (int i = 0; i < Published.Count; i++)
                Check(ear.Knows(i, Published[i]), $"{name} silently missed the end of publisher {i}.");
            Check(
                allowsGaps
                    || (Published[^1] > 0 && ear.Last.GetValueOrDefault(Published.Count - 1).Number == Published[^1]),
                $"{name} has stopped receiving."
            );
        }
    }

    /// <summary>What one subscriber has got.</summary>
    internal sealed class Ear(int[] before)
    {
        public Dictionary<int, (int Number, int Gaps)> Last { get; } = [];

        public int Gaps { get; set; }

        /// <summary>Whether its last handler has thrown, so that a gap must follow.</summary>
        public bool HasFailed { get; set; }

        public bool MayGetGap { get; set; }

        public Line? Previous { get; set; }

        public bool Knows(int publisher, int number) =>
            Last.TryGetValue(publisher, out (int Number, int Gaps) last)
                ? number <= last.Number || Gaps > last.Gaps
                : number <= before.ElementAtOrDefault(publisher) || Gaps > 0;
    }
}

[ProcessContract("listener")]
internal interface IListener;

[Process("listener")]
internal sealed class Listener(
    [StartArgument] int seed,
    [StartArgument] int number,
    ProcessContext context,
    INames names
) : IListener, IPaxtorTopicHandler<Line>
{
    public async ValueTask OnTopicMessageAsync(PaxtorTopicMessage<Line> message, CancellationToken cancellationToken)
    {
        TopicWorld world = TopicWorld.All[(seed, message.Key.As<int>())];
        world.OnMessage($"actor {number}", message);
        TopicWorld.Ear ear = world.Ears[$"actor {number}"];
        int gaps = ear.Gaps;
        try
        {
            await ActAsync(world, ear, message, cancellationToken);
        }
        // A paused activation can fail after its successor has got the gap.
        catch (Exception) when (ear.Gaps == gaps)
        {
            (ear.HasFailed, ear.MayGetGap) = (true, true);
            throw;
        }
    }

    private async Task ActAsync(
        TopicWorld world,
        TopicWorld.Ear ear,
        PaxtorTopicMessage<Line> message,
        CancellationToken cancellationToken
    )
    {
        switch (world.Random.Next(message.IsGap ? 10 : 200))
        {
            case 0:
                context.Exit();
                break;
            case 1:
                throw new InvalidOperationException("A handler fails.");
            case 2 or 3:
                // It waits for its own topic, which may be moving, and then cannot wait for the outcome.
                ear.MayGetGap = true;
                await names
                    .GetTopic<Line>(message.Key)
                    .AddSubscriberAsync<IListener>((seed, number), cancellationToken);
                break;
            case < 10:
                await context.WorkAsync(world.Random.Next(300));
                cancellationToken.ThrowIfCancellationRequested();
                break;
        }
    }
}

using Paxtor.Foundation.Loop;
using Paxtor.Foundation.Time;
using Paxtor.Loop;
using Paxtor.Processes;
using Paxtor.Sessions;
using Paxtor.Transport;

namespace Paxtor.Names;

/// <summary>Hands idle names of this node over to nodes that have fewer, so that a new node gets its share.</summary>
/// <remarks>
/// <para>A name moves only from a node with more names than the mean to one with fewer, and only while the difference
/// is two or more. So each move makes the counts more equal, and no name returns.</para>
/// <para>A process moves by its end. It is made to exit only if its mailbox is empty at that moment. So it drops no
/// message, and calls that arrive later go to the next process, as when a node leaves (<see cref="NameHandover"/>).
/// </para>
/// </remarks>
[OnLoop]
internal sealed class NameBalancer(NameService service, SessionManager sessions)
{
    /// <summary>The time without moves after a node that hosts names has come or gone.</summary>
    private static readonly TimeSpan QuietTime = TimeSpan.FromMinutes(1);

    /// <summary>The pause between two looks while the names are spread evenly.</summary>
    private static readonly TimeSpan EvenPause = TimeSpan.FromMinutes(10);

    /// <summary>The longest time for handing over before the other nodes are asked for their counts again.</summary>
    private static readonly TimeSpan RoundTime = TimeSpan.FromSeconds(10);

    /// <summary>Up to <see cref="MovesPerBeat"/> names begin to move at each beat: 100 a second.</summary>
    private static readonly TimeSpan Beat = TimeSpan.FromMilliseconds(100);

    private const int MovesPerBeat = 10;

    /// <summary>The part of the mean by which a count must differ before names move.</summary>
    private const double Tolerance = 0.1;

    /// <summary>The most nodes that are asked in a round. They are chosen by chance.</summary>
    private const int MaxAsked = 32;

    private readonly Dictionary<string, ProcessDeclaration> classes = service
        .Runtime.Declarations.All.Where(static d =>
            d is { Info.StateType: not null, Names: { Stays: false, Placement: null } }
        )
        .ToDictionary(static d => d.Name, StringComparer.Ordinal);
    private readonly LoopAutoResetEvent wake = new(service.Loop);
    private Member[] hosts = [];
    private long quietUntil;

    /// <summary>The number of names that have moved since the counts were even.</summary>
    private int moved;
    private bool closed;

    private EventLoop Loop => service.Loop;

    private bool MayMove =>
        !closed
        && Loop.Time.Until(quietUntil) <= TimeSpan.Zero
        && service is { Store.HasQuorum: true, Starvation.IsStarved: false }
        && sessions.Valid is not null;

    /// <summary>Begins. On a node without classes whose names can move, it does nothing.</summary>
    public void Start()
    {
        if (classes.Count == 0)
            return;
        service.Members.Observe(OnMembersChanged);
        LoopTasks.Run(Loop, RunAsync());
    }

    public void Close()
    {
        closed = true;
        wake.Set();
    }

    private void OnMembersChanged()
    {
        // Commands and other nodes that host no names come and go at any time.
        Member[] now = [.. service.Members.Hosts];
        if (now.AsSpan().SequenceEqual(hosts))
            return;
        hosts = now;
        quietUntil = Loop.Time.GetTimestamp() + Loop.Time.ToTimestamp(QuietTime);
        wake.Set();
    }

    private async ValueTask RunAsync()
    {
        TimeSpan pause = QuietTime;
        while (!closed)
        {
            await wake.WaitAsync(pause);
            TimeSpan quiet = Loop.Time.Until(quietUntil);
            // The nodes begin one after the other. Otherwise all of them would first hand a name to the same node.
            pause = quiet > TimeSpan.Zero ? quiet + (RoundTime * Loop.Random.NextDouble()) : await BalanceAsync();
        }
    }

    /// <returns>The pause until the next round.</returns>
    private async ValueTask<TimeSpan> BalanceAsync()
    {
        Round round = new();
        bool isUneven = false;
        if (MayMove && service.Host.Count > 0)
        {
            List<NameTaker> takers = await FindTakersAsync();
            double mean = (service.Host.Count + takers.Sum(static t => (double)t.Names)) / (takers.Count + 1);
            isUneven =
                service.Host.Count > mean * (1 + Tolerance)
                || (service.Host.Count > mean && takers.Exists(t => t.Names < mean * (1 - Tolerance)));
            if (isUneven && MayMove)
                await HandOverAsync(round, takers, mean);
        }

        if (round is { Moved: > 0, Failed: 0 })
            return RoundTime;
        if (moved > 0)
            NameLogMessages.Balanced(service.Log, moved, service.Host.Count);
        moved = 0;
        return isUneven ? QuietTime : EvenPause;
    }

    /// <summary>Asks other nodes how many names they have, and which they can take.</summary>
    private async ValueTask<List<NameTaker>> FindTakersAsync()
    {
        Member[] others = [.. hosts.Where(m => m.Name != service.Node && classes.Keys.Any(m.Declares))];
        Loop.Random.Shuffle(others);
        ValueTask<NameTaker?>[] asked = [.. others.Take(MaxAsked).Select(AskAsync)];
        List<NameTaker> takers = [];
        foreach (ValueTask<NameTaker?> reply in asked)
        {
            if (await reply is { } taker && classes.Values.Any(taker.Declares))
                takers.Add(taker);
        }

        return takers;
    }

    /// <returns>Null when the node does not reply.</returns>
    private async ValueTask<NameTaker?> AskAsync(Member member)
    {
        try
        {
            return await service.Remoting.RequestOnLoopAsync(
                member.Name,
                $"The request for the actor count of {member.Name}",
                NameCountCodec.WriteRequest,
                static (in ReplyFrame reply, NodeLink link) =>
                    new NameTaker(link.Name, link.Access, NameCountCodec.Read(reply.Payload)),
                service.Loop.Timeouts.PeerReply,
                member.Left
            );
        }
        catch (Exception e)
            when (e is PaxtorException or TimeoutException or OperationCanceledException or ObjectDisposedException)
        {
            return null;
        }
    }

    private async ValueTask HandOverAsync(Round round, List<NameTaker> takers, double mean)
    {
        LoopAutoResetEvent timer = new(Loop);
        Queue<Activation> names = new(service.Host.All);
        long end = Loop.Time.GetTimestamp() + Loop.Time.ToTimestamp(RoundTime);
        while (MayMove && round.Failed == 0 && Loop.Time.GetTimestamp() < end)
        {
            // At first one name moves alone, then two at a time, and so on. So a node that cannot start them gets few.
            for (
                int begun = 0;
                begun < MovesPerBeat
                    && round.Moving <= round.Moved
                    && service.Host.Count - round.Moving > mean
                    && names.TryDequeue(out Activation? next);

            )
            {
                if (next is StatefulActivation name && TryMove(round, name, takers, mean))
                    begun++;
            }

            if (round.Moving == 0)
                break;
            await timer.WaitAsync(Beat);
        }
    }

    private bool TryMove(Round round, StatefulActivation name, List<NameTaker> takers, double mean)
    {
        if (
            !name.IsIdle
            || !name.Request.IsOfClass
            || !classes.TryGetValue(name.Request.Class, out ProcessDeclaration? type)
        )
            return false;
        NameTaker? taker = takers
            .Where(t =>
                t.Names < mean
                && t.Names + 1 < service.Host.Count - round.Moving
                && t.Declares(type)
                && service.Versions.IsAsGood(t.Node, name)
                && !service.HostedCounts.IsFailing(t.Node, type.Name)
                && KeyAccess.Refuse(t.Access, t.Node, name.Key) is null
            )
            .MinBy(static t => t.Names);
        if (taker is null || !name.TryMoveTo(taker.Node))
            return false;
        if (moved + round.Moving == 0)
            NameLogMessages.Balances(service.Log, service.Host.Count, takers.Count + 1, mean);
        round.Moving++;
        taker.Names++;
        LoopTasks.Run(Loop, FollowAsync(round, name, taker));
        return true;
    }

    private async ValueTask FollowAsync(Round round, StatefulActivation name, NameTaker taker)
    {
        await name.WaitReleasedAsync();
        round.Moving--;
        if (name.MovedTo is null)
        {
            round.Failed++;
            return;
        }

        round.Moved++;
        moved++;
        // Others may hand names to that node too. Its replies say how many it has.
        taker.Names = Math.Max(taker.Names, service.HostedCounts.Of(taker.Node));
    }

    /// <summary>The names that this node hands over between two questions for the counts of the others.</summary>
    private sealed class Round
    {
        public int Moving { get; set; }

        public int Moved { get; set; }

        public int Failed { get; set; }
    }

    /// <summary>A node that can take names.</summary>
    private sealed record NameTaker(string Node, PeerAccess Access, NameCount Count)
    {
        /// <summary>The number of its names, with those that are on their way to it.</summary>
        public int Names { get; set; } = Count.Names;

        /// <summary>Whether it can start a class with the states that this node may have saved.</summary>
        public bool Declares(ProcessDeclaration type) =>
            Count.Classes.TryGetValue(ClassId.Of(type.Name), out int version) && version >= type.Info.StateVersion;
    }
}

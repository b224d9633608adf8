namespace Paxtor.Raft.Tests.Fuzz;

/// <summary>
/// A group on busy machines: voters stand still for a while, alone or together, disks are slow, and messages are late.
/// No node fails, so each election but the first is due to a pause. A tick is 10 ms.
/// </summary>
internal sealed class BusyGroup
{
    /// <summary>The settings that <c>QuorumVoterOptions</c> has by default.</summary>
    private const int HeartbeatTicks = 10;

    private const int ElectionTicks = 80;
    private const int CalmElectionTicks = 40;

    private readonly Random _random;
    private readonly Voter[] _voters;

    /// <summary>The average time between two pauses of a voter.</summary>
    private readonly double _pauseEvery;
    private readonly double _pauseMax;

    /// <summary>The average time between two pauses of all voters at once; 0 if there are none.</summary>
    private readonly int _commonPauseEvery;
    private readonly int _syncMax;
    private readonly int _writeEvery;
    private readonly int _latencyMax;
    private int _nextCommonPause = int.MaxValue;
    private int _now;

    /// <summary>Prepares a run.</summary>
    /// <param name="seed">Decides all that happens.</param>
    /// <param name="adapts">Whether a voter that has seen no delays campaigns earlier.</param>
    public BusyGroup(int seed, bool adapts)
    {
        _random = new Random(seed);
        _pauseEvery = 10 * Math.Pow(1_200, _random.NextDouble()); // from 100 ms to 2 minutes
        _pauseMax = 2 * Math.Pow(60, _random.NextDouble()); // from 20 ms to 1.2 s
        _commonPauseEvery = _random.Next(3) == 0 ? 3_000 : 0;
        _syncMax = _random.Next(2) * _random.Next(1, 100);
        _writeEvery = _random.Next(2) * _random.Next(5, 100);
        _latencyMax = _random.Next(3) == 0 ? _random.Next(1, 20) : 0;
        if (_commonPauseEvery > 0)
            _nextCommonPause = After(_commonPauseEvery);
        var count = _random.Next(4) == 0 ? 5 : 3;
        var first = new RaftSnapshot(0, 0, new RaftConfiguration(Enumerable.Range(1, count).Select(id => (ulong)id)));
        _voters =
        [
            .. Enumerable
                .Range(1, count)
                .Select(id => new Voter(
                    new RaftNode(
                        new RaftOptions
                        {
                            Id = (ulong)id,
                            HeartbeatTicks = HeartbeatTicks,
                            ElectionTicks = ElectionTicks,
                            CalmElectionTicks = adapts ? CalmElectionTicks : 0,
                        },
                        new RaftInitialState { Snapshot = first },
                        new Random(_random.Next())
                    ),
                    count
                )
                {
                    LastHeartbeat = -_random.Next(HeartbeatTicks),
                    NextPause = After(_pauseEvery),
                }),
        ];
    }

    /// <summary>The number of leaders that were elected.</summary>
    public int Elections { get; private set; }

    public void Run(int ticks)
    {
        for (var end = _now + ticks; _now < end; _now++)
        {
            if (_now >= _nextCommonPause)
            {
                var length = PauseLength();
                foreach (var voter in _voters)
                    voter.PausedUntil = Math.Max(voter.PausedUntil, _now + length);
                _nextCommonPause = After(_commonPauseEvery);
            }

            foreach (var voter in _voters)
                Step(voter);
            for (var moved = true; moved; )
            {
                moved = false;
                foreach (var voter in _voters)
                    moved |= voter.PausedUntil <= _now && Receive(voter);
            }
        }
    }

    private int After(double average) => _now + 1 + (int)(-Math.Log(1 - _random.NextDouble()) * average);

    /// <summary>Short pauses are more frequent than long ones.</summary>
    private int PauseLength() => (int)Math.Ceiling(_pauseMax * Math.Pow(_random.NextDouble(), 2));

    private void Step(Voter voter)
    {
        if (_now >= voter.NextPause)
        {
            voter.PausedUntil = Math.Max(voter.PausedUntil, _now + PauseLength());
            voter.NextPause = After(_pauseEvery) + voter.PausedUntil - _now;
        }

        if (voter.PausedUntil > _now)
            return;
        // After a pause, a timer may run before the frames that have arrived meanwhile.
        if (voter.PausedUntil != _now || _random.Next(2) == 0)
            Receive(voter);
        var acts = Tick(voter);
        if (_writeEvery > 0 && voter.Raft.Role == RaftRole.Leader && _random.Next(_writeEvery) == 0)
            acts |= voter.Raft.TryPropose(RaftEntryKind.Normal, default, out _) == RaftProposeResult.Accepted;
        if (acts)
            Turn(voter);
    }

    /// <summary>Reports ticks as <c>QuorumVoter</c> does: at the end of a heartbeat interval, or to campaign.</summary>
    private bool Tick(Voter voter)
    {
        var passed = _now - voter.LastHeartbeat;
        var reported = voter.TicksReported;
        if (passed >= HeartbeatTicks)
        {
            voter.Raft.Late(passed - HeartbeatTicks);
            for (; reported < HeartbeatTicks; reported++)
                voter.Raft.Tick();
            // Timers are a little late. So the intervals of two voters shift against each other.
            (voter.TicksReported, voter.LastHeartbeat) = (0, _now + (_random.Next(20) == 0 ? 1 : 0));
            return true;
        }

        if (voter.Raft.TicksToCampaign > passed - reported)
            return false;
        for (; reported < passed; reported++)
            voter.Raft.Tick();
        voter.TicksReported = reported;
        return true;
    }

    /// <summary>Handles what has arrived, and the writes that have ended. Returns whether there was any.</summary>
    private bool Receive(Voter voter)
    {
        var any = false;
        for (var from = 0; voter.FramesUnderWay > 0 && from < voter.Links.Length; from++)
        {
            for (; voter.Links[from].TryPeek(out var frame) && frame.Due <= _now; any = true)
            {
                voter.Links[from].Dequeue();
                voter.FramesUnderWay--;
                voter.Raft.Step(frame.Message);
            }
        }

        for (; voter.Writes.TryPeek(out var write) && write.Due <= _now; any = true)
        {
            voter.Writes.Dequeue();
            voter.Raft.Persisted(write.Sequence);
        }

        if (any)
            Turn(voter);
        return any;
    }

    private void Turn(Voter voter)
    {
        while (voter.Raft.TakeOutput(voter.Output))
        {
            foreach (ref readonly var message in voter.Output.Messages)
            {
                var to = _voters[message.To - 1];
                to.Links[message.From - 1].Enqueue((_now + _random.Next(_latencyMax + 1), message));
                to.FramesUnderWay++;
            }

            if (!voter.Output.Persist.IsEmpty)
            {
                var slow = _syncMax > 0 && _random.Next(10) == 0 ? _random.Next(_syncMax) : 0;
                voter.DiskBusyUntil = Math.Max(voter.DiskBusyUntil, _now) + slow;
                voter.Writes.Enqueue((voter.DiskBusyUntil, voter.Output.Persist.Sequence));
            }

            if (voter.Raft.Role != RaftRole.Leader || voter.Raft.Term == voter.LedTerm)
                continue;
            voter.LedTerm = voter.Raft.Term;
            Elections++;
        }
    }

    private sealed class Voter(RaftNode raft, int voters)
    {
        public RaftNode Raft { get; } = raft;

        public RaftOutput Output { get; } = new();

        /// <summary>The frames from each voter, in order.</summary>
        public Queue<(int Due, RaftMessage Message)>[] Links { get; } =
        [.. Enumerable.Range(0, voters).Select(_ => new Queue<(int, RaftMessage)>())];

        public int FramesUnderWay { get; set; }

        public Queue<(int Due, ulong Sequence)> Writes { get; } = new();

        public int DiskBusyUntil { get; set; }

        public int LastHeartbeat { get; set; }

        public int TicksReported { get; set; }

        public int PausedUntil { get; set; }

        public int NextPause { get; set; }

        public ulong LedTerm { get; set; }
    }
}

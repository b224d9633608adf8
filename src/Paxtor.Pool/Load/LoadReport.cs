using Paxtor.Foundation.Wire;
using Paxtor.Processes;

namespace Paxtor.Pool.Load;

/// <summary>
/// The load of a member, as it reports it. It is sent with every report, and with every reply to the start of a job. In
/// a reply, the new job is included.
/// </summary>
/// <param name="QueueId">
/// The id of the run queue, drawn once at random. So a report of a node that died is not taken for one of the next node
/// of its name.
/// </param>
/// <param name="Number">
/// Grows with each report of one queue. Of two reports, the one with the greater number is the newer, whichever
/// way it came.
/// </param>
/// <param name="Ready">The run queue: work of jobs that is ready to run, but not running.</param>
/// <param name="Running">Work of jobs that is running.</param>
/// <param name="Cores">How many pieces of work can run at a time.</param>
/// <param name="Arrived">The number of all jobs that have come.</param>
/// <param name="Rate">
/// The pieces of work that the member finishes in a second while its cores are busy, as measured lately. 0 if it is not
/// known yet.
/// </param>
/// <param name="Held">
/// The number of cores that have been busy with one piece of work for several times the mean.
/// </param>
/// <param name="HeldSeconds">For how many seconds they have been, on average.</param>
internal sealed record LoadReport(
    long QueueId,
    long Number,
    int Ready,
    int Running,
    int Cores,
    long Arrived,
    double Rate,
    int Held,
    double HeldSeconds
) : IBuiltInPayload<LoadReport>
{
    private const int FieldCount = 9;

    /// <summary>All work, ready or running.</summary>
    public int Backlog => Ready + Running;

    /// <summary>
    /// Whether this report is news for a node that knows the other one. It is if the load has changed. It is also if
    /// there is still work, because others expect it to be done by now. A member that is idle and was idle has no news.
    /// </summary>
    public bool SaysMoreThan(LoadReport? other) =>
        other is null
        || QueueId != other.QueueId
        || Backlog > 0
        || Backlog != other.Backlog
        || Arrived != other.Arrived;

    /// <summary>
    /// Returns the part of the backlog that should be done between two moments. A core that is held is expected back
    /// after as long again as it has been held. Where sizes have heavy tails, a piece that has run long may be expected
    /// to run for about that long yet.
    /// </summary>
    /// <param name="from">The first moment, in seconds since the report.</param>
    /// <param name="to">The second moment, in seconds since the report.</param>
    public double DoneBetween(double from, double to) =>
        Rate / Cores * (((Cores - Held) * (to - from)) + (Held * Math.Max(0, to - Math.Max(from, HeldSeconds))));

    void IBuiltInPayload.Write(PayloadWriter writer)
    {
        writer.Write(1, QueueId);
        writer.Write(2, Number);
        writer.Write(3, Ready);
        writer.Write(4, Running);
        writer.Write(5, Cores);
        writer.Write(6, Arrived);
        writer.Write(7, Rate);
        writer.Write(8, Held);
        writer.Write(9, HeldSeconds);
    }

    static LoadReport IBuiltInPayload<LoadReport>.Read(PayloadReader reader)
    {
        long id = 0,
            number = 0,
            arrived = 0;
        int ready = 0,
            running = 0,
            cores = 0,
            held = 0,
            fields = 0;
        double rate = 0,
            heldSeconds = 0;
        for (; reader.Next(out int field); fields++)
        {
            switch (field)
            {
                case 1:
                    id = reader.Read<long>();
                    break;
                case 2:
                    number = reader.Read<long>();
                    break;
                case 3:
                    ready = reader.Read<int>();
                    break;
                case 4:
                    running = reader.Read<int>();
                    break;
                case 5:
                    cores = reader.Read<int>();
                    break;
                case 6:
                    arrived = reader.Read<long>();
                    break;
                case 7:
                    rate = reader.Read<double>();
                    break;
                case 8:
                    held = reader.Read<int>();
                    break;
                case 9:
                    heldSeconds = reader.Read<double>();
                    break;
                default:
                    reader.Skip();
                    break;
            }
        }

        bool isSound =
            fields >= FieldCount
            && ready >= 0
            && running >= 0
            && ready <= int.MaxValue - running
            && cores > 0
            && arrived >= 0
            && held >= 0
            && held <= cores
            && rate >= 0
            && double.IsFinite(rate)
            && heldSeconds >= 0
            && double.IsFinite(heldSeconds);
        return isSound
            ? new LoadReport(id, number, ready, running, cores, arrived, rate, held, heldSeconds)
            : throw new WireFormatException("a load report is invalid");
    }
}

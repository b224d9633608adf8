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
        writer.Write(LoadReportProto.QueueIdField, QueueId);
        writer.Write(LoadReportProto.NumberField, Number);
        writer.Write(LoadReportProto.ReadyField, Ready);
        writer.Write(LoadReportProto.RunningField, Running);
        writer.Write(LoadReportProto.CoresField, Cores);
        writer.Write(LoadReportProto.ArrivedField, Arrived);
        writer.Write(LoadReportProto.RateField, Rate);
        writer.Write(LoadReportProto.HeldField, Held);
        writer.Write(LoadReportProto.HeldSecondsField, HeldSeconds);
    }

    static LoadReport IBuiltInPayload<LoadReport>.Read(PayloadReader reader)
    {
        LoadReport read = new(
            reader.Find<long>(LoadReportProto.QueueIdField),
            reader.Find<long>(LoadReportProto.NumberField),
            reader.Find(LoadReportProto.ReadyField, missing: -1),
            reader.Find(LoadReportProto.RunningField, missing: -1),
            reader.Find(LoadReportProto.CoresField, missing: -1),
            reader.Find(LoadReportProto.ArrivedField, missing: -1L),
            reader.Find(LoadReportProto.RateField, missing: -1.0),
            reader.Find(LoadReportProto.HeldField, missing: -1),
            reader.Find(LoadReportProto.HeldSecondsField, missing: -1.0)
        );
        bool isSound =
            read is { Ready: >= 0, Running: >= 0, Cores: > 0, Arrived: >= 0, Held: >= 0, Rate: >= 0, HeldSeconds: >= 0 }
            && read.Ready <= int.MaxValue - read.Running
            && read.Held <= read.Cores
            && double.IsFinite(read.Rate)
            && double.IsFinite(read.HeldSeconds);
        return isSound ? read : throw new WireFormatException("a load report is invalid");
    }
}

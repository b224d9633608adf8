using Paxtor.Pool.Load;

namespace Paxtor.Placing;

/// <summary>An algorithm that chooses a member for each job, by the reports that it gets.</summary>
internal interface IPlacementAlgorithm
{
    /// <summary>Chooses a member.</summary>
    /// <param name="placer">The index of the node that places the job.</param>
    int Choose(int placer);

    /// <summary>
    /// Takes a member's report, which comes to all nodes that place jobs. Members send reports at fixed intervals. The
    /// algorithm decides whether an unchanged report counts.
    /// </summary>
    void Report(int member, LoadReport report);

    /// <summary>Takes the reply to the start of a job.</summary>
    void Answer(int placer, int member, LoadReport report);

    /// <summary>
    /// Takes the result of a job of the first placer's map, with a report and the time that the job ran.
    /// </summary>
    void Result(int placer, int member, LoadReport report, double seconds);

    /// <summary>
    /// Chooses a member for a job of the first placer's map. Returns -1 if the job must wait. Only ours lets jobs wait.
    /// </summary>
    int ChooseWhereRoom();
}

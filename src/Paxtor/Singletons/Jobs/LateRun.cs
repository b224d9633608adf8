namespace Paxtor;

/// <summary>Specifies what a scheduled job does about a missed or interrupted run.</summary>
public enum LateRun
{
    /// <summary>
    /// Runs the job as soon as possible. If several due times have passed, it runs once, for the latest.
    /// </summary>
    Run,

    /// <summary>Skips the run and waits for the next due time.</summary>
    Skip,
}

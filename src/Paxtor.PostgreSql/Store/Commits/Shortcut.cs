namespace Paxtor.PostgreSql;

/// <summary>A faster way to run a step. <c>commit.sql</c> has the same list of names.</summary>
/// <remarks>The routine may give a shortcut up, or not know it, so the steps must be right without it.</remarks>
internal enum Shortcut
{
    None,

    // The StepSets. Their reach is their last step, counted from 1.
    CompareAll,
    GetAll,
    PutAll,
    DeleteAll,

    /// <summary>For a get with <see cref="Coordination.Operation.UniquePrefixBytes"/>, which are its reach.</summary>
    GetLastOfGroups,

    /// <summary>For a put that <see cref="Coordination.Operation.IsOnlyWatched"/>.</summary>
    Announce,
}

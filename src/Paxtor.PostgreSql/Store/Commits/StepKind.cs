namespace Paxtor.PostgreSql;

/// <summary>What a step of <c>paxtor_commit</c> does. <c>commit.sql</c> has the same list of names.</summary>
/// <remarks>
/// A condition that fails sets its number to 1 and jumps. <see cref="Holds"/>, <see cref="GetRange"/>, <see
/// cref="Put"/> and <see cref="DeleteRange"/> could do everything; the other kinds are faster forms of them.
/// </remarks>
internal enum StepKind
{
    /// <summary>Ends a branch and jumps. Its number is the revision.</summary>
    End,

    /// <summary>Repeats the verdict of an earlier condition.</summary>
    SameAs,
    LeaseLives,
    RevisionIs,
    IsEmpty,
    Holds,

    /// <summary>Writes a short key that is known not to exist.</summary>
    Insert,
    DeleteKey,
    GetNewest,
    GetOldest,
    GetKey,
    GetRange,
    Put,
    Count,
    DeleteRange,

    /// <summary>Its number is a <see cref="GrantOutcome"/>.</summary>
    Grant,

    /// <summary>Its number is a <see cref="RevokeOutcome"/>.</summary>
    Revoke,

    // The members of a LockRun. The first runs them all, up to its jump. Its number is the revision before them.
    EnterAll,
    LeaveAll,
}

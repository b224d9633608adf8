namespace Paxtor.Quorum.Wire;

/// <summary>
/// The steps of a voter while its cluster is formed; see <see cref="Formation.FormationProtocol"/>. The numbers are
/// part of the disk and wire formats.
/// </summary>
internal enum FormationState
{
    /// <summary>The voter belongs to no cluster.</summary>
    Empty = 0,

    /// <summary>
    /// The voter knows the id of the new cluster. No voter has a log yet. The voter goes back to <see cref="Empty"/> if
    /// another cluster works already.
    /// </summary>
    Prepared = 1,

    /// <summary>
    /// The voter belongs to the cluster for ever, because all voters were prepared. It has no log yet.
    /// </summary>
    Promised = 2,

    /// <summary>The voter has a log, because all voters have promised.</summary>
    Formed = 3,
}

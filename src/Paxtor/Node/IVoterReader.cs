namespace Paxtor.Node;

/// <summary>Reads the state of the servers that vote, such as the members of etcd. For a store or an engine.</summary>
internal interface IVoterReader
{
    /// <summary>
    /// Reads the servers that vote. Needs no quorum. Call it on the loop. The task may complete on another thread.
    /// </summary>
    Task<IReadOnlyList<PaxtorVoterStatus>> ReadVotersAsync();
}

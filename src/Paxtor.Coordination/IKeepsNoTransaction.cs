namespace Paxtor.Coordination;

/// <summary>
/// A store that does not use a transaction after it has returned the result. So callers may change it.
/// </summary>
internal interface IKeepsNoTransaction;

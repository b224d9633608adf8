using Paxtor.Foundation.Loop;

namespace Paxtor.Store;

/// <summary>A store that can be missing from its server.</summary>
[OnLoop]
internal interface IStorePresence
{
    /// <summary>The last answer, if the server lacks the database or the tables. Each attempt has its own.</summary>
    object? Absence { get; }
}

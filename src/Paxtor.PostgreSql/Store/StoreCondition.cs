namespace Paxtor.PostgreSql;

/// <summary>What the connections of a store have found out. A command decides by it whether to wait.</summary>
/// <param name="IsOpen">Whether the server has answered a poll. It may still hold back sessions.</param>
/// <param name="Failure">Why there is no connection; null if there is one, and during the first attempt.</param>
/// <param name="Overdue">The number of leases that look overdue by the server's clock.</param>
internal readonly record struct StoreCondition(bool IsOpen, CallFailure? Failure, int Overdue);

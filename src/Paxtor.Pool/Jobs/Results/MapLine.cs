namespace Paxtor.Pool.Jobs;

/// <summary>
/// The jobs of one map on one member. They begin in the order in which they were sent, each after the result of the
/// slot's previous job has left. So if the member is lost, only the first ones without a result can have begun.
/// </summary>
/// <remarks>
/// This needs no message for the begin of each job. It is no proof, since a worker that is cut off goes on with its
/// line. So only jobs that may run twice are sent ahead.
/// </remarks>
/// <param name="Map">Identifies the map.</param>
/// <param name="AtOnce">How many of its jobs fit into the member's slots.</param>
internal readonly record struct MapLine(object Map, int AtOnce);

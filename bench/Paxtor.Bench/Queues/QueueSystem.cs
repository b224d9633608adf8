namespace Paxtor.Bench.Queues;

/// <summary>A queue that the suite can measure.</summary>
/// <param name="Word">Its name for <c>--systems</c>.</param>
/// <param name="Name">Its name in tables.</param>
/// <param name="IsPeer">Whether it is in the program of bench/Queues.</param>
internal sealed record QueueSystem(string Word, string Name, bool IsPeer)
{
    public static readonly QueueSystem Embedded = new("paxtor", "Paxtor, embedded", IsPeer: false);
    public static readonly QueueSystem Postgres = new("paxtor-postgres", "Paxtor on PostgreSQL", IsPeer: false);
    public static readonly QueueSystem Etcd = new("paxtor-etcd", "Paxtor on etcd", IsPeer: false);
    public static readonly QueueSystem Table = new("table", "plain table", IsPeer: true);
    public static readonly QueueSystem Hangfire = new("hangfire", "Hangfire", IsPeer: true);
    public static readonly QueueSystem Quartz = new("quartz", "Quartz", IsPeer: true);

    /// <summary>In the order of a run. A machine's speed drifts, so the closest rivals are neighbours.</summary>
    public static readonly QueueSystem[] All = [Etcd, Embedded, Table, Postgres, Quartz, Hangfire];
}

namespace Paxtor.PostgreSql;

/// <summary>
/// Finds out whether PostgreSQL can use the index <c>paxtor_kv_queue</c>. Until then, a step with a
/// <see cref="LockQueueFloors">floor</see> would read the whole table. On the thread of one connection.
/// </summary>
/// <remarks>The planner may ignore a new index until all transactions that wrote before it have ended.</remarks>
/// <param name="schema">The quoted schema.</param>
/// <param name="run">Runs a query, and returns its value.</param>
internal sealed class FloorIndex(string schema, Func<string, object?> run)
{
    private const int BatchesPerCheck = 100;

    private bool isUsable;
    private int batchesUntilCheck;

    /// <summary>Whether a batch may send its floors.</summary>
    public bool MayUse(Batch batch)
    {
        if (isUsable || !batch.Floors.Exists(static floor => floor != 0) || --batchesUntilCheck > 0)
            return isUsable;
        batchesUntilCheck = BatchesPerCheck;
        // The age of a frozen row can wrap around, and is then negative.
        object? answer = run(
            $"""
            SELECT indisvalid AND (NOT indcheckxmin
              OR age(xmin) NOT BETWEEN 0 AND age(pg_snapshot_xmin(pg_current_snapshot())::xid))
            FROM pg_index WHERE indexrelid = to_regclass('{schema}.paxtor_kv_queue')
            """
        );
        isUsable = answer is true;
        return isUsable;
    }
}

using System.Data.Common;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Infrastructure;
using Microsoft.EntityFrameworkCore.Metadata;
using Microsoft.EntityFrameworkCore.Storage;
using Paxtor.JobQueues;
using Row = System.Collections.Generic.Dictionary<string, object>;

namespace Paxtor.EntityFrameworkCore;

/// <summary>A row that is not marked, and whether it is a copy of one that was relayed.</summary>
internal sealed record WaitingRow(OutboxRow Row, bool IsCopy);

/// <summary>The outbox table of a context.</summary>
/// <remarks>
/// <para>A relayed row is marked, and deleted only later: if the answer to its commit was lost, EF Core inserts a copy
/// with the same id, which the mark identifies.</para>
/// <para>Most statements are plain SQL. EF Core would log each poll, and <c>SaveChanges</c> would run the
/// application's overrides.</para>
/// </remarks>
internal sealed class OutboxTable
{
    /// <summary>The mark of a damaged row. A waiting row has 0, a relayed one the milliseconds since 1970.</summary>
    public const long Unreadable = -1;

    public const string EntityName = "PaxtorJobOutbox";
    private const string Sequence = "sequence";
    private const string Id = "id";
    private const string Queue = "queue";
    private const string JobId = "job_id";
    private const string Job = "job";
    private const string Replaces = "replaces";
    private const string Relayed = "relayed";

    /// <summary>One statement deletes the rows of at most so many milliseconds, or it might always time out.</summary>
    private const long DeletionSpan = 60_000;

    private readonly DbContext context;
    private readonly IEntityType entity;

    public OutboxTable(DbContext context)
    {
        this.context = context;
        entity = context.Model.FindEntityType(EntityName)
            ?? throw new InvalidOperationException(
                $"{context.GetType().Name} has no job outbox. Call configurationBuilder.AddJobOutbox() in "
                    + "ConfigureConventions, or modelBuilder.AddJobOutbox() at the end of OnModelCreating, and add a "
                    + "migration."
            );
        if (!context.Database.IsRelational())
            throw new InvalidOperationException(
                $"A job outbox needs a relational database, but {context.GetType().Name} uses "
                    + $"{context.Database.ProviderName}. In a test, use a SQLite file."
            );
    }

    /// <summary>The table's name with its schema, if the model has one.</summary>
    public string Name => entity.GetSchemaQualifiedTableName()!;

    private ISqlGenerationHelper Sql => context.GetService<ISqlGenerationHelper>();

    private string Table => Sql.DelimitIdentifier(entity.GetTableName()!, entity.GetSchema());

    /// <remarks>
    /// The entity type is a property bag, because proxies and compiled models would need a public class. A class would
    /// also get the columns of every loop that skips shared types, which changes the tables that applications have.
    /// </remarks>
    public static void AddTo(IMutableModel model, string table, string? schema)
    {
        IMutableEntityType row = model.FindEntityType(EntityName) ?? AddEntityType(model);
        row.SetTableName(table);
        row.SetSchema(schema);
    }

    public void Add(string queue, OutboxRow row)
    {
        Row values = new(StringComparer.Ordinal)
        {
            [Id] = row.Id,
            [Queue] = queue,
            [JobId] = row.JobId,
            [Job] = row.Job,
            [Replaces] = row.Replaces,
            [Relayed] = 0L,
        };
        context.Set<Row>(EntityName).Add(values);
    }

    /// <summary>Returns the next queue that has waiting rows, or null. DISTINCT would read a whole backlog.</summary>
    public async Task<string?> NextQueueAsync(string after, CancellationToken cancellationToken)
    {
        string sql = $"""
            SELECT MIN({Column(Queue)}) FROM {Table} WHERE {Column(Relayed)} = 0 AND {Column(Queue)} > {Parameter(0)}
            """;
        List<object> found = await RunAsync(sql, [(Queue, after)], cancellationToken).ConfigureAwait(false);
        return (string?)found.FirstOrDefault();
    }

    /// <summary>Returns the first waiting rows of a queue.</summary>
    /// <remarks>The same statement finds the copies: after a pause, a second one could miss a deleted mark.</remarks>
    public Task<List<WaitingRow>> ReadAsync(string queue, CancellationToken cancellationToken)
    {
        IQueryable<Row> rows = context.Set<Row>(EntityName);
        return rows.IgnoreQueryFilters()
            .Where(row => (long)row[Relayed] == 0 && (string)row[Queue] == queue)
            .OrderBy(static row => (long)row[Sequence])
            .Take(OutboxTarget.PageSize)
            .Select(row => new WaitingRow(
                new OutboxRow((string)row[Id], (string)row[JobId], (byte[])row[Job], (bool)row[Replaces]),
                rows.Any(other => (string)other[Id] == (string)row[Id] && (long)other[Relayed] > 0)
            ))
            .ToListAsync(cancellationToken);
    }

    /// <summary>Returns those of the ids that a relayed row has.</summary>
    public async Task<List<string>> FindRelayedAsync(string[] ids, CancellationToken cancellationToken)
    {
        string sql = $"SELECT {Column(Id)} FROM {Table} WHERE {Column(Relayed)} > 0 AND {HasId(ids)}";
        List<object> found = await RunAsync(sql, ValuesOf(ids), cancellationToken).ConfigureAwait(false);
        return [.. found.Cast<string>()];
    }

    /// <summary>Marks the rows that have one of the ids.</summary>
    public Task MarkAsync(string[] ids, long mark, CancellationToken cancellationToken)
    {
        if (ids.Length == 0)
            return Task.CompletedTask;
        string sql = $"UPDATE {Table} SET {Column(Relayed)} = {Parameter(ids.Length)} WHERE {HasId(ids)}";
        return RunAsync(sql, [.. ValuesOf(ids), (Relayed, mark)], cancellationToken);
    }

    /// <summary>Deletes the oldest rows that were relayed before a time, except those of which a copy waits.</summary>
    public async Task DeleteAsync(long before, CancellationToken cancellationToken)
    {
        string obsolete = $"""
            FROM {Table} WHERE {Column(Relayed)} > 0 AND {Column(Relayed)} < {Parameter(0)} AND NOT EXISTS (
              SELECT 1 FROM {Table} c WHERE c.{Column(Id)} = {Table}.{Column(Id)} AND c.{Column(Relayed)} = 0)
            """;
        string findOldest = $"SELECT MIN({Column(Relayed)}) {obsolete}";
        List<object> oldest = await RunAsync(findOldest, [(Relayed, before)], cancellationToken).ConfigureAwait(false);
        if (oldest.Count == 0)
            return;
        long end = Math.Min(before, (long)oldest[0] + DeletionSpan);
        await RunAsync($"DELETE {obsolete}", [(Relayed, end)], cancellationToken).ConfigureAwait(false);
    }

    private static IMutableEntityType AddEntityType(IMutableModel model)
    {
        IMutableEntityType row = model.AddEntityType(EntityName, typeof(Row));
        IMutableProperty sequence = AddColumn(Sequence, typeof(long));
        sequence.ValueGenerated = ValueGenerated.OnAdd;
        row.SetPrimaryKey(sequence);
        IMutableProperty id = AddColumn(Id, typeof(string), OutboxRow.IdChars);
        IMutableProperty queue = AddColumn(Queue, typeof(string), OutboxRow.MaxQueueChars);
        AddColumn(JobId, typeof(string), NewJob.MaxTextChars).SetIsUnicode(true);
        AddColumn(Job, typeof(byte[]));
        AddColumn(Replaces, typeof(bool));
        IMutableProperty relayed = AddColumn(Relayed, typeof(long));
        row.AddIndex(id);
        row.AddIndex([relayed, queue, sequence]);
        return row;

        IMutableProperty AddColumn(string name, Type type, int? maxLength = null)
        {
            IMutableProperty column = row.AddIndexerProperty(name, type);
            column.IsNullable = false;
            if (maxLength is not null)
                column.SetMaxLength(maxLength);
            return column;
        }
    }

    private static (string, object)[] ValuesOf(string[] ids) => [.. ids.Select(static id => (Id, (object)id))];

    /// <summary>A naming convention may have renamed it.</summary>
    private string Column(string property) => Sql.DelimitIdentifier(entity.GetProperty(property).GetColumnName());

    private string Parameter(int index) => Sql.GenerateParameterNamePlaceholder($"p{index}");

    private string HasId(string[] ids) =>
        $"{Column(Id)} IN ({string.Join(", ", Enumerable.Range(0, ids.Length).Select(Parameter))})";

    /// <summary>Runs a statement, and returns the values of its first column that are not null.</summary>
    private async Task<List<object>> RunAsync(
        string sql,
        (string Property, object Value)[] parameters,
        CancellationToken cancellationToken
    )
    {
        // Through EF Core, whose interceptors may supply the credentials.
        await context.Database.OpenConnectionAsync(cancellationToken).ConfigureAwait(false);
        try
        {
            using DbCommand command = context.Database.GetDbConnection().CreateCommand();
#pragma warning disable CA2100 // It consists of constants and the model's quoted names.
            command.CommandText = sql;
#pragma warning restore CA2100
            command.CommandTimeout = context.Database.GetCommandTimeout() ?? command.CommandTimeout;
            foreach ((string property, object value) in parameters)
            {
                string name = Sql.GenerateParameterName($"p{command.Parameters.Count}");
                RelationalTypeMapping type = entity.GetProperty(property).GetRelationalTypeMapping();
                command.Parameters.Add(type.CreateParameter(command, name, value));
            }

            using DbDataReader reader = await command.ExecuteReaderAsync(cancellationToken).ConfigureAwait(false);
            List<object> values = [];
            while (await reader.ReadAsync(cancellationToken).ConfigureAwait(false))
                values.Add(reader.GetValue(0));
            return values.FindAll(static value => value is not DBNull);
        }
        finally
        {
            await context.Database.CloseConnectionAsync().ConfigureAwait(false);
        }
    }
}

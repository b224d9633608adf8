using Microsoft.EntityFrameworkCore.Metadata;
using Microsoft.EntityFrameworkCore.Metadata.Builders;
using Microsoft.EntityFrameworkCore.Metadata.Conventions;

namespace Paxtor.EntityFrameworkCore;

/// <summary>Adds the outbox table after <c>OnModelCreating</c>, where no loop over the entity types finds it.</summary>
internal sealed class OutboxConvention(string table, string? schema) : IModelFinalizingConvention
{
    public void ProcessModelFinalizing(
        IConventionModelBuilder modelBuilder,
        IConventionContext<IConventionModelBuilder> context
    )
    {
        // OnModelCreating may have added it too, to customize it.
        if (modelBuilder.Metadata.FindEntityType(OutboxTable.EntityName) is not null)
            return;
        if (modelBuilder.Metadata.GetAnnotations().Any(SelectsKeySequences))
            throw new InvalidOperationException(
                "The model calls UseKeySequences, whose sequences are created before ConfigureConventions can add "
                    + "the job outbox. Call modelBuilder.AddJobOutbox() at the end of OnModelCreating instead."
            );
        OutboxTable.AddTo((IMutableModel)modelBuilder.Metadata, table, schema);
    }

    /// <summary>Npgsql and SQL Server each have their own prefix and enum for it.</summary>
    private static bool SelectsKeySequences(IConventionAnnotation annotation) =>
        annotation.Name.EndsWith(":ValueGenerationStrategy", StringComparison.Ordinal)
        && annotation.Value?.ToString() == "Sequence";
}

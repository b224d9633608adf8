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
    ) => OutboxTable.AddTo((IMutableModel)modelBuilder.Metadata, table, schema);
}

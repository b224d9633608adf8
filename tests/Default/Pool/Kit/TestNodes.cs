namespace Paxtor.Pool.Tests.Kit;

/// <summary>Nodes of an application's own cluster, in the test's process.</summary>
internal static class TestNodes
{
    /// <param name="name">The first part of its name.</param>
    /// <param name="voter">The only voter of its cluster; null for itself.</param>
    public static PaxtorOptions Options(string name, PaxtorNode? voter = null) =>
        new PaxtorOptions
        {
            Name = $"{name}@localhost",
            Listen = "localhost:0",
            Durability = DurabilityMode.Memory,
            Quorum = { voter is null ? PaxtorOptions.SingleQuorum : $"{voter.Name}:{voter.LocalEndPoint!.Port}" },
        }.Patient();
}

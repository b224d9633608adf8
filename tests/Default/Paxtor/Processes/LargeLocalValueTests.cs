namespace Paxtor.Tests.Processes;

/// <summary>What fits into the memory of one node works there, with one warning.</summary>
public sealed class LargeLocalValueTests
{
    private readonly TestLog log = new();
    private readonly byte[] data = new byte[20 << 20];

    [Fact]
    public async Task VirtualActor_WithArgumentsLargerThanAFrame_Starts()
    {
        await using PaxtorNode node = await StartAsync();
        for (int key = 0; key < 2; key++)
        {
            ProcessRef name = node.Names.Name(key, ProcessSpec.For<Blob>(data));
            Assert.Equal(data.Length, await node.Processes.Get<IBlob>(name, Deadlines.PatientCalls).LengthAsync());
        }

        Assert.Equal(1, log.CountOf("take over 16 MiB"));
    }

    private Task<PaxtorNode> StartAsync()
    {
        PaxtorOptions options = new() { Quorum = { "single" }, Durability = DurabilityMode.Memory };
        options.Processes.Add<Blob>();
        return PaxtorNode.StartAsync(options.Patient(), log);
    }

    [ProcessContract("large.blob")]
    public interface IBlob
    {
        Task<int> LengthAsync();
    }

    [Process("large.blob")]
    public sealed class Blob([StartArgument] byte[] content) : IBlob
    {
        public Task<int> LengthAsync() => Task.FromResult(content.Length);
    }
}

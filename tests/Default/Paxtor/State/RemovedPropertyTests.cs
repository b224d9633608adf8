using System.Text.Json.Serialization;
using Microsoft.Extensions.Logging;
using Paxtor.Testing;
using Paxtor.Tests.Serialization;
using Paxtor.Tests.States;

namespace Paxtor.Tests.State;

[ProcessContract("contact")]
public interface IContact
{
    /// <summary>Saves the state as it is, or else the given JSON, and returns it as text.</summary>
    ValueTask<string> SaveAsync(string? json = null);
}

/// <summary>Releases of an application that once stored fax numbers.</summary>
public sealed partial class RemovedPropertyTests
{
    private const string Stored = """{"Name":"Ada","Fax":"fax-1","Deputy":{"Name":"Bob","Fax":"fax-2"}}""";

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task RemovedProperty_IsKeptWithOneWarning_UntilItIsIgnored(bool isExternal)
    {
        await using TestCluster cluster = new();
        MemoryStateStore? store = isExternal ? new() : null;
        TestLog log = new(LogLevel.Warning);
        await using (PaxtorNode first = await StartAsync<WithFax>())
        {
            foreach (int key in Enumerable.Range(0, 5))
                await first.Names.Get<IContact>(key).SaveAsync(Stored);
        }

        Assert.All(await SaveAllAsync<WithNickname>(), static s => Assert.Matches("Ada.*Bob", s));
        Assert.Equal(1, log.CountOf("WithNickname.Fax"));
        Assert.All(await SaveAllAsync<WithFax>(), static s => Assert.Matches("fax-1.*fax-2", s));

        await SaveAllAsync<Erasing>();
        Assert.All(await SaveAllAsync<WithFax>(), static s => Assert.Matches("Ada, Fax = ,.*Bob, Fax = ,", s));
        Assert.False(log.Has("fax-"), log.ToString());

        Task<PaxtorNode> StartAsync<T>() =>
            cluster.StartNodeAsync(null, o => o.Processes.Add<Contact<T>>(n => n.StateStore = store), log);

        async Task<string[]> SaveAllAsync<T>()
        {
            await using PaxtorNode node = await StartAsync<T>();
            StoredKeyPage page = await node.Names.ListKeysAsync<IContact>();
            Assert.Equal(5, page.Keys.Count);
            return await Task.WhenAll(page.Keys.Select(k => node.Names.Get<IContact>(k).SaveAsync().AsTask()));
        }
    }

    [Fact]
    public async Task IgnoredProperty_IsErasedWithoutALogEntry_HoweverItIsDeclared()
    {
        await ErasesAsync<Erasing>(new() { Stored = Stored });
        await ErasesAsync<Erasing>(new() { Stored = Stored, ClassVersion = 1 });
        await ErasesAsync<ErasingParameter>(new() { Stored = Stored });
        await ErasesAsync<ErasingSetter>(new() { Stored = Stored });
        await ErasesAsync<Dictionary<int, Erasing[]>>(new() { Stored = $$"""{"1":[{{Stored}}]}""" });
        await ErasesAsync<Erasing>(
            new(serializer: new JsonPayloadSerializer(ErasingJson.Default.Options)) { Stored = Stored }
        );

        static async Task ErasesAsync<T>(Saves saves)
        {
            DurableState<T> state = saves.Start<T>();
            await state.SaveAsync(state.Value!);
            Assert.Matches("Ada.*Bob", saves.Stored);
            Assert.DoesNotContain("fax", saves.Stored, StringComparison.OrdinalIgnoreCase);
            Assert.Empty(saves.Log.Lines);
        }
    }

    [Process("contact")]
    public sealed class Contact<T>(DurableState<T> state) : IContact
    {
        public async ValueTask<string> SaveAsync(string? json) =>
            $"{await state.UpdateAsync(old => old ?? System.Text.Json.JsonSerializer.Deserialize<T>(json!)!)}";
    }

    public sealed record WithFax(string Name, string? Fax, WithFax? Deputy);

    public sealed record WithNickname(string Name, string? Nickname, WithNickname? Deputy);

    public sealed record Erasing(string Name, Erasing? Deputy)
    {
        [JsonIgnore]
        public string? Fax { get; }
    }

    public sealed record ErasingParameter(string Name, [property: JsonIgnore] string? Fax, ErasingParameter? Deputy);

    public sealed record ErasingSetter(string Name, ErasingSetter? Deputy)
    {
        [JsonIgnore]
        [JsonPropertyName("Fax")]
        public string? Telefax { get; init; }
    }

    [JsonSerializable(typeof(Erasing))]
    private sealed partial class ErasingJson : JsonSerializerContext;
}

using System.Net.Http.Json;
using System.Text.Json.Nodes;

namespace Paxtor.Quorum.Tests.StateMachine.Etcd;

/// <summary>A real etcd with an empty store, asked through its JSON gateway. Gone with the object.</summary>
internal sealed class EtcdServer : IDisposable
{
    private readonly HttpClient client = new() { Timeout = Wait.Limit };
    private readonly EtcdCluster cluster = new(1);

    /// <summary>Waits until it answers.</summary>
    public Task ReadyAsync() =>
        Wait.RetryAsync(() => Ask("kv/range", new() { ["key"] = "YQ==" }), static e => e is HttpRequestException);

    /// <summary>Makes one request.</summary>
    /// <returns>The answer; an error has a <c>code</c>.</returns>
    public async Task<JsonNode> Ask(string path, JsonObject request)
    {
        string url = $"{cluster.Members[0].ClientUrl}/v3/{path}";
        using HttpResponseMessage response = await client.PostAsJsonAsync(url, request);
        return (await response.Content.ReadFromJsonAsync<JsonNode>())!;
    }

    public void Dispose()
    {
        client.Dispose();
        cluster.Dispose();
    }
}

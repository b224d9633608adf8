using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using Paxtor.Foundation.Boundary;

namespace Paxtor.Serialization;

/// <summary>
/// Lets a plug-in's serialized types unload. System.Text.Json caches their accessors in a static field for a second,
/// but evicts them only when it reflects on another type.
/// </summary>
internal static class AccessorEviction
{
    private static readonly Lazy<ITimer> Timer = new(static () => Detached.CreateTimer(TimeProvider.System, Run, null));

    public static void Request(JsonTypeInfo info)
    {
        if (info.Type.IsCollectible)
            Timer.Value.Change(TimeSpan.FromSeconds(1.5), Timeout.InfiniteTimeSpan);
    }

    private static void Run(object? state) =>
        JsonMetadata.Reflection().GetTypeInfo(typeof(KeyValuePair<string, string>), new JsonSerializerOptions());
}

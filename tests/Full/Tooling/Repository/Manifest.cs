using System.Text.Json.Nodes;
using YamlDotNet.Serialization;

namespace Repository;

/// <summary><c>deploy/kubernetes.yaml</c> as JSON. Each value is a string.</summary>
internal static class Manifest
{
    private static readonly Dictionary<string, JsonNode> Objects = Read("deploy/kubernetes.yaml");

    public static JsonNode Secret => Objects["Secret paxtor"];

    public static JsonNode Service => Objects["Service paxtor"];

    public static JsonNode Budget => Objects["PodDisruptionBudget paxtor"]["spec"]!;

    public static JsonNode Voters => Objects["StatefulSet paxtor"]["spec"]!;

    /// <summary>The job of <c>deploy/recover.yaml</c>.</summary>
    public static JsonNode Recovery => Read("deploy/recover.yaml").Values.Single()["spec"]!;

    public static JsonNode Clients => Objects["Deployment shop"]["spec"]!;

    /// <summary>The value at a path such as <c>spec.ports.0.port</c>; null if there is none.</summary>
    public static string? At(this JsonNode node, string path) => node.Find(path)?.ToString();

    /// <summary>The part at a path; null if there is none.</summary>
    public static JsonNode? Find(this JsonNode node, string path)
    {
        JsonNode? at = node;
        foreach (string step in path.Split('.'))
            at = at is JsonArray list ? list.ElementAtOrDefault(int.Parse(step)) : at?[step];
        return at;
    }

    /// <summary>
    /// The environment of a container, as Kubernetes makes it: <c>$(NAME)</c> is a variable defined before.
    /// </summary>
    /// <param name="pod">The specification of the pod, with one container.</param>
    /// <param name="fields">The fields of the pod that variables refer to.</param>
    public static Dictionary<string, string> Environment(this JsonNode pod, IReadOnlyDictionary<string, string> fields)
    {
        Dictionary<string, string> variables = [];
        foreach (JsonNode? variable in pod.Find("containers.0.env")!.AsArray())
        {
            string value = variable!.At("valueFrom.fieldRef.fieldPath") is { } field
                ? fields[field]
                : variable!.At("value")!;
            foreach ((string name, string known) in variables)
                value = value.Replace($"$({name})", known, StringComparison.Ordinal);
            variables[variable!.At("name")!] = value;
        }

        return variables;
    }

    /// <summary>The objects of a manifest by kind and name, such as <c>Service paxtor</c>.</summary>
    public static Dictionary<string, JsonNode> Parse(string manifest)
    {
        IDeserializer yaml = new DeserializerBuilder().Build();
        ISerializer json = new SerializerBuilder().JsonCompatible().Build();
        return manifest
            .Split("\n---\n")
            .Select(text => JsonNode.Parse(json.Serialize(yaml.Deserialize<object>(text)))!)
            .ToDictionary(static o => $"{o.At("kind")} {o.At("metadata.name")}", StringComparer.Ordinal);
    }

    private static Dictionary<string, JsonNode> Read(string file) => Parse(Tree.Read(file));
}

using System.Buffers;
using System.Text;
using System.Text.Json;
using Paxtor.Pool.Hosts;
using Paxtor.Pool.Launching;
using Paxtor.Pool.Members;

namespace Paxtor.Pool.Master;

/// <summary>What the next master of a pool must know. Written as JSON, without secrets.</summary>
internal sealed record MasterRecord
{
    /// <summary>The number of masters before this one.</summary>
    public required int Term { get; init; }

    /// <summary>The master that has written it.</summary>
    public required string Master { get; init; }

    /// <summary>The members.</summary>
    public required IReadOnlyList<PoolMemberInfo> Members { get; init; }

    /// <summary>The workers that shall run: the host of each, by the name of its node.</summary>
    public required IReadOnlyDictionary<string, PoolHost> Workers { get; init; }

    /// <summary>The settings by which workers are started. The others are those of the first master alone.</summary>
    public required PoolOptions Options { get; init; }

    public string Write()
    {
        ArrayBufferWriter<byte> buffer = new();
        using (Utf8JsonWriter json = new(buffer))
        {
            json.WriteStartObject();
            json.WriteNumber("term", Term);
            json.WriteString("master", Master);
            json.WriteString("members", MemberListFormat.Write(Members));
            json.WriteStartArray("workers");
            foreach ((string node, PoolHost host) in Workers)
            {
                json.WriteStartObject();
                json.WriteString("node", node);
                WorkerSettings.WriteHost(json, host);
                json.WriteEndObject();
            }

            json.WriteEndArray();
            json.WriteString("name", Options.Name);
            WriteAll(json, "arguments", Options.Arguments);
            json.WriteString("workingDirectory", Options.WorkingDirectory);
            // Values may be secret. The next master has them, because it was started with them.
            WriteAll(json, "environment", Options.Environment.Keys);
            json.WriteString("remoteShell", Options.RemoteShell);
            WriteAll(json, "remoteShellArguments", Options.RemoteShellArguments);
            json.WriteString("dotNet", Options.DotNet);
            json.WriteNumber("startTimeout", Options.StartTimeout.Ticks);
            json.WriteEndObject();
        }

        return Encoding.UTF8.GetString(buffer.WrittenSpan);
    }

    /// <exception cref="PoolException">The text is malformed.</exception>
    public static MasterRecord Read(string text)
    {
        try
        {
            using JsonDocument document = JsonDocument.Parse(text);
            JsonElement json = document.RootElement;
            return new MasterRecord
            {
                Term = json.GetProperty("term").GetInt32(),
                Master = WorkerSettings.Text(json, "master"),
                Members = MemberListFormat.Read(WorkerSettings.Text(json, "members")),
                Workers = json.GetProperty("workers")
                    .EnumerateArray()
                    .ToDictionary(
                        static w => WorkerSettings.Text(w, "node"),
                        static w => WorkerSettings.ReadHost(w.GetProperty("host")),
                        StringComparer.Ordinal
                    ),
                Options = new PoolOptions
                {
                    Name = WorkerSettings.Text(json, "name"),
                    Hosts = [],
                    Arguments = ReadAll(json, "arguments"),
                    WorkingDirectory = json.GetProperty("workingDirectory").GetString(),
                    Environment = ReadAll(json, "environment")
                        .ToDictionary(
                            static n => n,
                            static n => Environment.GetEnvironmentVariable(n) ?? "",
                            StringComparer.Ordinal
                        ),
                    RemoteShell = WorkerSettings.Text(json, "remoteShell"),
                    RemoteShellArguments = ReadAll(json, "remoteShellArguments"),
                    DotNet = json.GetProperty("dotNet").GetString(),
                    StartTimeout = new TimeSpan(json.GetProperty("startTimeout").GetInt64()),
                    MasterFailover = true,
                },
            };
        }
        catch (Exception e)
            when (e
                    is JsonException
                        or KeyNotFoundException
                        or InvalidOperationException
                        or FormatException
                        or ArgumentException
            )
        {
            throw new PoolException($"The pool's master record cannot be read: {e.Message}", e);
        }
    }

    private static void WriteAll(Utf8JsonWriter json, string name, IEnumerable<string> values)
    {
        json.WriteStartArray(name);
        foreach (string value in values)
            json.WriteStringValue(value);
        json.WriteEndArray();
    }

    private static string[] ReadAll(JsonElement json, string name) =>
        [.. json.GetProperty(name).EnumerateArray().Select(static v => v.GetString() ?? throw new FormatException())];
}

using System.Buffers;
using System.Text;
using System.Text.Json;
using Paxtor.Foundation.Wire;
using Paxtor.Pool.Globalization;
using Paxtor.Pool.Master;
using Paxtor.Pool.Members;
using Paxtor.Pool.Programs;
using Paxtor.Pool.Workers;

namespace Paxtor.Pool.Launching;

/// <summary>The settings that a worker reads from its standard input, as one line of JSON.</summary>
/// <param name="Name">The name of its node.</param>
/// <param name="Credentials">The credentials that it joins the pool with.</param>
/// <param name="Host">
/// What its host has for jobs, and how many workers share it. Null for a node that is attached.
/// </param>
internal sealed record WorkerSettings(string Name, JoinCredentials Credentials, PoolHost? Host = null)
{
    /// <summary>Whether it takes no jobs, and becomes the master when that is lost.</summary>
    public bool IsStandby { get; init; }

    /// <summary>
    /// The process id of the master, if its end ends the worker and both are on one machine. Otherwise 0.
    /// </summary>
    public int MasterProcess { get; init; }

    /// <summary>Whether nobody has chosen the master's address, so that another one may be tried.</summary>
    public bool MayGuessMaster { get; init; }

    /// <summary>Whether the master can open a tunnel if the worker cannot reach it.</summary>
    public bool MayTunnel { get; init; }

    /// <summary>The ports of the worker's host that lead to the master. Null without a tunnel.</summary>
    public TunnelPorts? Tunnel { get; init; }

    /// <summary>The master's runtime identifier.</summary>
    public string Platform { get; init; } = ApplicationFiles.PlatformOfThisProcess;

    /// <summary>The line end of the master, where the output of jobs is shown.</summary>
    public string NewLine => Platform.StartsWith("win-", StringComparison.Ordinal) ? "\r\n" : "\n";

    /// <summary>The worker's share of its host. Read it on that host.</summary>
    public WorkerResources? Resources =>
        Host is null ? null : WorkerResources.ShareOf(Host, WorkerLocation.NumberOf(Name, Credentials.Pool));

    /// <summary>The default cultures of its process. Null for a node that is attached.</summary>
    public JobCulture? Culture { get; init; }

    public string Write()
    {
        ArrayBufferWriter<byte> buffer = new();
        using (Utf8JsonWriter json = new(buffer))
        {
            json.WriteStartObject();
            json.WriteString("name", Name);
            json.WriteString("pool", Credentials.Pool);
            json.WriteString("network", Credentials.Network);
            json.WriteString("master", Credentials.Master);
            json.WriteString("endpoint", Credentials.Endpoint);
            json.WriteString("secret", Credentials.Secret);
            json.WriteBoolean("loopback", Credentials.IsLoopbackOnly);
            json.WriteNumber("lifeline", Credentials.LifelinePort);
            json.WriteNumber("life", Credentials.Incarnation);
            json.WriteBoolean("masterTakesJobs", Credentials.Limits.MasterTakesJobs);
            json.WriteNumber("reportInterval", Credentials.Limits.ReportInterval.Ticks);
            json.WriteNumber("masterGrace", Credentials.Limits.MasterGrace.Ticks);
            json.WriteNumber("startTimeout", Credentials.Limits.StartTimeout.Ticks);
            json.WriteNumber("jobExitTimeout", Credentials.Limits.JobExitTimeout.Ticks);
            json.WriteBoolean("masterFailover", Credentials.Limits.MasterFailover);
            if (Credentials.Limits.Serializer is { } serializer)
                json.WriteBase64String("serializer", serializer);
            Credentials.Limits.Program?.Write(json, "program");
            json.WriteBoolean("guess", MayGuessMaster);
            json.WriteBoolean("standby", IsStandby);
            json.WriteNumber("masterProcess", MasterProcess);
            json.WriteString("platform", Platform);
            json.WriteBoolean("mayTunnel", MayTunnel);
            if (Tunnel is not null)
                json.WriteString("tunnel", Tunnel.Write());
            if (Culture is not null)
                json.WriteBase64String("culture", Culture.Bytes);
            if (Host is not null)
                WriteHost(json, Host);
            json.WriteEndObject();
        }

        return Encoding.UTF8.GetString(buffer.WrittenSpan);
    }

    /// <exception cref="PoolException">
    /// The line is malformed. The message does not repeat it, because it may contain a secret.
    /// </exception>
    public static WorkerSettings Read(string line)
    {
        try
        {
            using JsonDocument document = JsonDocument.Parse(line);
            JsonElement json = document.RootElement;
            return new WorkerSettings(
                Text(json, "name"),
                new JoinCredentials
                {
                    Pool = Text(json, "pool"),
                    Network = Text(json, "network"),
                    Master = Text(json, "master"),
                    Endpoint = Text(json, "endpoint"),
                    Secret = Text(json, "secret"),
                    IsLoopbackOnly = json.GetProperty("loopback").GetBoolean(),
                    LifelinePort = json.GetProperty("lifeline").GetInt32(),
                    Incarnation = json.GetProperty("life").GetInt64(),
                    Limits = new PoolLimits
                    {
                        MasterTakesJobs = json.GetProperty("masterTakesJobs").GetBoolean(),
                        ReportInterval = new TimeSpan(json.GetProperty("reportInterval").GetInt64()),
                        MasterGrace = new TimeSpan(json.GetProperty("masterGrace").GetInt64()),
                        StartTimeout = new TimeSpan(json.GetProperty("startTimeout").GetInt64()),
                        JobExitTimeout = new TimeSpan(json.GetProperty("jobExitTimeout").GetInt64()),
                        MasterFailover = json.GetProperty("masterFailover").GetBoolean(),
                        Serializer = json.TryGetProperty("serializer", out JsonElement serializer)
                            ? serializer.GetBytesFromBase64()
                            : null,
                        Program = json.TryGetProperty("program", out JsonElement program)
                            ? ProgramSettings.Read(program)
                            : null,
                    },
                },
                json.TryGetProperty("host", out JsonElement host) ? ReadHost(host) : null
            )
            {
                MayGuessMaster = json.GetProperty("guess").GetBoolean(),
                Culture = json.TryGetProperty("culture", out JsonElement culture)
                    ? JobCulture.Of(culture.GetBytesFromBase64())
                    : null,
                IsStandby = json.GetProperty("standby").GetBoolean(),
                MasterProcess = json.GetProperty("masterProcess").GetInt32(),
                Platform = Text(json, "platform"),
                MayTunnel = json.GetProperty("mayTunnel").GetBoolean(),
                Tunnel = json.TryGetProperty("tunnel", out _) ? TunnelPorts.Read(Text(json, "tunnel")) : null,
            };
        }
        catch (Exception e)
            when (e
                    is JsonException
                        or KeyNotFoundException
                        or InvalidOperationException
                        or FormatException
                        or WireFormatException
            )
        {
            throw new PoolException("Standard input does not contain worker settings.");
        }
    }

    internal static void WriteHost(Utf8JsonWriter json, PoolHost host)
    {
        json.WriteStartObject("host");
        json.WriteString("name", host.Name);
        json.WriteNumber("workers", host.Workers);
        if (host.Slots is { } slots)
            json.WriteNumber("slots", slots);
        if (host.MemoryBytes is { } memory)
            json.WriteNumber("memory", memory);
        json.WriteStartArray("labels");
        foreach (string label in host.Labels)
            json.WriteStringValue(label);
        json.WriteEndArray();
        json.WriteEndObject();
    }

    internal static PoolHost ReadHost(JsonElement json)
    {
        PoolHost host = new(
            Text(json, "name"),
            json.TryGetProperty("slots", out JsonElement slots) ? slots.GetInt32() : null
        )
        {
            Workers = json.GetProperty("workers").GetInt32(),
            MemoryBytes = json.TryGetProperty("memory", out JsonElement memory) ? memory.GetInt64() : null,
            Labels = [.. json.GetProperty("labels").EnumerateArray().Select(static l => l.GetString() ?? "")],
        };
        return host.Workers > 0 ? host : throw new FormatException("workers");
    }

    internal static string Text(JsonElement json, string name) =>
        json.GetProperty(name).GetString() ?? throw new FormatException(name);
}

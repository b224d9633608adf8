using System.Buffers;
using System.Reflection;
using System.Text.Json;
using System.Text.Json.Serialization;
using Paxtor.State;

namespace Paxtor.Tests.Serialization;

/// <summary>Paxtor's public types in messages and states.</summary>
public sealed partial class OwnTypeTests
{
    private static readonly DateTimeOffset Noon = new(2026, 7, 1, 12, 0, 0, TimeSpan.Zero);
    private static readonly Schedule Often = Schedule.Cron("*/10 * * * * *", "Europe/Berlin");
    private static readonly Pid Owner = Pid.Parse("<web@host#1.42>", null);

    private static readonly object[] Samples =
    [
        "text",
        true,
        7,
        7L,
        7.5,
        Noon,
        TimeSpan.FromMinutes(7),
        new ReadOnlyMemory<byte>([7]),
        Often,
        Owner,
        (LockKey)"key",
        (ProcessRef)Owner,
        LockMode.Shared,
        LockFence.Parse("7 all [\"a\", \"b\"]"),
        ExitReason.Custom("done"),
        new FaultInfo("IOException", "No disk."),
    ];

    /// <summary>The records and structs that can hold code or a resource of their node.</summary>
    private static readonly string[] Refused =
    [
        "ChildSpec",
        "JobOptions",
        "LockResult",
        "MapOptions",
        "NameOptions",
        "NodeStartAnswer",
        "StartAnswer",
        "SupervisorSpec",
    ];

    private static IEnumerable<Type> PublicTypes =>
        Directory
            .GetFiles(AppContext.BaseDirectory, "Paxtor*.dll")
            .SelectMany(static file => Assembly.Load(AssemblyName.GetAssemblyName(file)).GetExportedTypes())
            .Where(static t => t.Namespace == "Paxtor" && !t.IsByRefLike && !t.IsGenericType);

    [Fact]
    public async Task EachRecordAndStruct_SurvivesAMessageAndASave_UnlessItIsRefused()
    {
        ILookup<bool, Type> byRefusal = PublicTypes
            .Where(static t => t.IsValueType || t.GetMethod("<Clone>$") is not null)
            .ToLookup(static t => Refusal(t) is not null);
        await Assert.AllAsync(byRefusal[false], type => (Task)SurvivesAsync((dynamic)Sample(type)));
        Assert.Equal(Refused, byRefusal[true].Select(static t => t.Name).Order(StringComparer.Ordinal));
    }

    [Fact]
    public void NoRefusal_AsksToChangeATypeOfPaxtor()
    {
        Assert.All(PublicTypes.Append(typeof(JobResult<int, int>)).Select(Refusal), static message =>
            Assert.DoesNotMatch(@"Add |\[Json|constructor", message ?? "")
        );
        Assert.Contains("LockFence.Of", Refusal(typeof(Box<LockHandle>)), StringComparison.Ordinal);
    }

    [Fact]
    public async Task ValuesWithHiddenParts_Survive_AlsoWithGeneratedMetadata()
    {
        Values values = new(
            [Often, Schedule.At(Noon), Schedule.In(TimeSpan.Zero), Schedule.Every(TimeSpan.FromDays(2))],
            [LockMode.Exclusive, LockMode.Shared, LockMode.Upgradeable, LockMode.Semaphore(3)],
            [LockFence.Parse("7 all [\"a\", \"b\"]"), LockFence.Parse("7 [\"a\", \"b\"]")],
            new LockQueueEntry(Owner, 7, Noon, true, Noon) { UpgradingSince = 9, IsStandby = true },
            ScheduledJobInfo.Of("k", Often, new RunRecord(Often, Noon), new JobRecord(), "web@host")
        );
        JsonPayloadSerializer generated = new(ValuesJson.Default.Options);
        generated.Check(typeof(Values));
        string web = JsonSerializer.Serialize(values, ValuesJson.Default.Values);
        Assert.Contains("""{"limit":3,"name":"semaphore"}""", web, StringComparison.Ordinal);
        Values[] copies =
        [
            await new Saves(verifies: true).SaveAsync(values),
            await new Saves(verifies: true, generated).SaveAsync(values),
            JsonSerializer.Deserialize(web, ValuesJson.Default.Values)!,
        ];
        Assert.All(copies, copy => Assert.Equal(web, JsonSerializer.Serialize(copy, ValuesJson.Default.Values)));
    }

    [Fact]
    public void JsonOfOlderReleases_IsRead_AndAnUnknownModeIsNot()
    {
        Assert.Equal(LockMode.Exclusive, Saves.Json.Deserialize<LockMode>("""{"Limit":0}"""u8));
        Assert.Equal(new LockFence(1, 7), Saves.Json.Deserialize<LockFence>("""{"Key":"1","Token":7}"""u8));
        Assert.Throws<JsonException>(static () => Saves.Json.Deserialize<LockMode>("""{"Name":"read"}"""u8));
    }

    private static string? Refusal(Type type) => Record.Exception(() => Saves.Json.Check(type))?.Message;

    private static async Task SurvivesAsync<T>(T value)
    {
        T saved = await new Saves(verifies: true).SaveAsync(value);
        Assert.Equal(Message(value), Message(Saves.Json.Deserialize<T>(Message(saved))));
    }

    private static byte[] Message<T>(T value)
    {
        ArrayBufferWriter<byte> bytes = new();
        Saves.Json.Serialize(bytes, value);
        return bytes.WrittenSpan.ToArray();
    }

    /// <summary>Returns a value with all its public properties set.</summary>
    private static object Sample(Type declared)
    {
        Type type = Nullable.GetUnderlyingType(declared) ?? declared;
        if (Array.Find(Samples, type.IsInstanceOfType) is { } known)
            return known;
        if (type.IsEnum)
            return Enum.GetValues(type).Cast<object>().Last();
        if (type.GenericTypeArguments is [var item])
        {
            Array list = Array.CreateInstance(item, 1);
            list.SetValue(Sample(item), 0);
            return list;
        }

        ParameterInfo[] parameters = type.GetConstructors().FirstOrDefault()?.GetParameters() ?? [];
        object value = Activator.CreateInstance(type, [.. parameters.Select(static p => Sample(p.ParameterType))])!;
        foreach (PropertyInfo property in type.GetProperties().Where(static p => p.CanWrite))
            property.SetValue(value, Sample(property.PropertyType));
        return value;
    }

    internal sealed record Values(
        Schedule[] Schedules,
        LockMode[] Modes,
        LockFence[] Fences,
        LockQueueEntry Entry,
        ScheduledJobInfo Job
    );

    [JsonSourceGenerationOptions(JsonSerializerDefaults.Web)]
    [JsonSerializable(typeof(Values))]
    internal sealed partial class ValuesJson : JsonSerializerContext;
}

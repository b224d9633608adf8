using System.Text.Json;

namespace Paxtor.Pool.Workers;

/// <summary>What a worker adopts from the master's process, so that jobs behave as they would there.</summary>
/// <param name="Machine">The name of the master's machine.</param>
/// <param name="BaseDirectory">The program's directory on that machine, which has its data files.</param>
/// <param name="TimeZone">The time zone. Null if workers have one of their own.</param>
/// <param name="Switches">The switches of <see cref="AppContext"/>.</param>
internal sealed record ProgramSettings(
    string Machine,
    string BaseDirectory,
    LocalTimeZone? TimeZone,
    IReadOnlyDictionary<string, bool> Switches
)
{
    /// <param name="variables">The environment variables that workers get.</param>
    public static ProgramSettings OfThisProcess(IReadOnlyDictionary<string, string> variables) =>
        new(
            Environment.MachineName,
            AppContext.BaseDirectory,
            variables.ContainsKey(LocalTimeZone.Variable) ? null : LocalTimeZone.OfThisProcess(),
            SwitchListener.ReadAll()
        );

    public static ProgramSettings Read(JsonElement json) =>
        new(
            Text(json, "machine"),
            Text(json, "directory"),
            json.TryGetProperty("zone", out _) ? new LocalTimeZone(Text(json, "zone"), Text(json, "offsets")) : null,
            json.GetProperty("switches")
                .EnumerateObject()
                .ToDictionary(static s => s.Name, static s => s.Value.GetBoolean(), StringComparer.Ordinal)
        );

    public void Write(Utf8JsonWriter json, string name)
    {
        json.WriteStartObject(name);
        json.WriteString("machine", Machine);
        json.WriteString("directory", BaseDirectory);
        if (TimeZone is not null)
        {
            json.WriteString("zone", TimeZone.Id);
            json.WriteString("offsets", TimeZone.Offsets);
        }

        json.WriteStartObject("switches");
        foreach ((string key, bool isOn) in Switches)
            json.WriteBoolean(key, isOn);
        json.WriteEndObject();
        json.WriteEndObject();
    }

    /// <summary>Changes this process, which must be a worker.</summary>
    /// <exception cref="PoolException">This host lacks the time zone.</exception>
    public void Adopt()
    {
        TimeZone?.Adopt();
        foreach ((string name, bool isOn) in Switches)
            AppContext.SetSwitch(name, isOn);
        // On another machine, a directory with the same path may have other files.
        if (Machine == Environment.MachineName && Directory.Exists(BaseDirectory))
            AppContext.SetData("APP_CONTEXT_BASE_DIRECTORY", BaseDirectory);
    }

    private static string Text(JsonElement json, string name) =>
        json.GetProperty(name).GetString() ?? throw new FormatException(name);
}

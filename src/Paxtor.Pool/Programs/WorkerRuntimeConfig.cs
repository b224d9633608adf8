using System.Buffers;
using System.Reflection;
using System.Text.Json;
using Paxtor.Pool.Globalization;

namespace Paxtor.Pool.Programs;

/// <summary>
/// Writes the <c>runtimeconfig.json</c> of workers. It has the <c>configProperties</c> of this program, so that
/// libraries behave in a job as they do here.
/// </summary>
internal static class WorkerRuntimeConfig
{
    private const string Extension = ".runtimeconfig.json";
    private const string Collector = "System.GC.";

    /// <summary>
    /// The settings of the garbage collector that suit any machine. The others are limits, heap counts and processor
    /// masks for the master's machine, or name files on it.
    /// </summary>
    private static readonly string[] CollectorModes =
    [
        "Server",
        "Concurrent",
        "ConserveMemory",
        "RetainVM",
        "LOHThreshold",
        "DynamicAdaptationMode",
    ];

    /// <summary>The beginnings of the names of other properties that workers do not get.</summary>
    private static readonly string[] Local =
    [
        // A worker needs its own number of threads to stay responsive, and these would override it.
        "System.Threading.ThreadPool.MinThreads",
        "System.Threading.ThreadPool.MaxThreads",
        // These refer to files that a worker does not have when it starts.
        "System.Globalization.AppLocalIcu",
        "Microsoft.NETCore.DotNetHostPolicy.",
        "STARTUP_HOOKS",
        "APP_PATHS",
        "APP_NI_PATHS",
        "APP_CONTEXT_",
        "TRUSTED_PLATFORM_ASSEMBLIES",
        "NATIVE_DLL_SEARCH_DIRECTORIES",
        "PLATFORM_RESOURCE_ROOTS",
        "PROBING_DIRECTORIES",
    ];

    /// <summary>Requires the runtime version of this process, or a later patch of it.</summary>
    /// <exception cref="PoolException">The file of this program cannot be read.</exception>
    public static byte[] OfThisProcess()
    {
        string version = Environment.Version.ToString(2);
        ArrayBufferWriter<byte> buffer = new();
        using (Utf8JsonWriter json = new(buffer, new JsonWriterOptions { Indented = true }))
        {
            json.WriteStartObject();
            json.WriteStartObject("runtimeOptions");
            json.WriteString("tfm", $"net{version}");
            json.WriteStartObject("framework");
            json.WriteString("name", "Microsoft.NETCore.App");
            json.WriteString("version", $"{version}.0");
            json.WriteEndObject();
            json.WriteStartObject("configProperties");
            // The host passes every value to the runtime as a string.
            foreach ((string name, string value) in Properties())
                json.WriteString(name, value);
            json.WriteEndObject();
            json.WriteEndObject();
            json.WriteEndObject();
        }

        return buffer.WrittenSpan.ToArray();
    }

    private static SortedDictionary<string, string> Properties()
    {
        // The compiler takes no measurements, because most jobs are loops, which it sees running anyway.
        SortedDictionary<string, string> properties = new(StringComparer.Ordinal)
        {
            ["System.Runtime.TieredPGO"] = "false",
            // After the usual 30 calls, each worker would recompile the pool's own code during its first jobs, for
            // most of a second. Hot methods get here at once, and long loops are optimized while they run.
            ["System.Runtime.TieredCompilation.CallCountThreshold"] = "5000",
            // After each message, threads of the thread pool would spin on the processors that the jobs need.
            ["System.Threading.ThreadPool.UnfairSemaphoreSpinLimit"] = "0",
        };
        // AppContext has the values that are in effect, but cannot list their names.
        foreach (string name in Files().Where(File.Exists).SelectMany(NamesIn).Where(Travels))
        {
            if (AppContext.GetData(name) is string value)
                properties[name] = value;
        }

        // An environment variable may have set it.
        properties["System.Globalization.Invariant"] = CultureFormat.IsInvariantMode ? "true" : "false";
        return properties;
    }

    private static bool Travels(string name) =>
        name.StartsWith(Collector, StringComparison.Ordinal)
            ? CollectorModes.Contains(name[Collector.Length..])
            : !Local.Any(start => name.StartsWith(start, StringComparison.Ordinal));

    /// <summary>
    /// The paths that the program's file may have. Under a test runner, only the <c>.deps.json</c> has its name.
    /// </summary>
    private static IEnumerable<string> Files()
    {
        if (Assembly.GetEntryAssembly()?.Location is { Length: > 0 } entry)
            yield return Path.ChangeExtension(entry, Extension);
        if ((AppContext.GetData("APP_CONTEXT_DEPS_FILES") as string)?.Split(';') is [{ Length: > 0 } first, ..])
            yield return first.Replace(".deps.json", Extension, StringComparison.Ordinal);
    }

    private static string[] NamesIn(string path)
    {
        try
        {
            using FileStream file = File.OpenRead(path);
            using JsonDocument document = JsonDocument.Parse(
                file,
                new JsonDocumentOptions { CommentHandling = JsonCommentHandling.Skip, AllowTrailingCommas = true }
            );
            return
                document.RootElement.TryGetProperty("runtimeOptions", out JsonElement options)
                && options.ValueKind == JsonValueKind.Object
                && options.TryGetProperty("configProperties", out JsonElement properties)
                ? [.. properties.EnumerateObject().Select(static p => p.Name)]
                : [];
        }
        catch (Exception e)
            when (e is IOException or UnauthorizedAccessException or JsonException or InvalidOperationException)
        {
            throw new PoolException(
                $"Workers need the switches in {path}, which cannot be read: {e.Message} Restore the file, and "
                    + "restart the program.",
                e
            );
        }
    }
}

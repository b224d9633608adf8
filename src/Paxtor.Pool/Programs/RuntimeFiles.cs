using System.Reflection;
using System.Text.Json;

namespace Paxtor.Pool.Programs;

/// <summary>
/// Tells the files of Microsoft.NETCore.App, which every worker has, from those of the application. A self-contained
/// program has both in one directory. Its <c>.deps.json</c> says which files came with the runtime. Only a program
/// without that file is judged by the keys that signed its assemblies. They are not reliable: libraries from packages,
/// such as System.Drawing.Common, have the runtime's key, and no worker has them. The assemblies of other shared
/// frameworks, such as ASP.NET Core, belong to the application.
/// </summary>
/// <param name="runtime">The directory of the runtime.</param>
/// <param name="application">The directory of the application.</param>
/// <param name="lists">
/// The paths of the <c>.deps.json</c> files. Only the program's own file can name a runtime that the program contains.
/// </param>
internal sealed class RuntimeFiles(string runtime, string application, IEnumerable<string> lists)
{
    /// <summary>The name, in these files, of the library with the runtime's files. A platform follows.</summary>
    private const string Pack = "runtimepack.Microsoft.NETCore.App.Runtime.";

    /// <summary>The keys that sign the assemblies of Microsoft.NETCore.App.</summary>
    private static readonly HashSet<string> RuntimeTokens =
    [
        "7cec85d7bea7798e",
        "b03f5f7f11d50a3a",
        "b77a5c561934e089",
        "cc7b13ffcd2ddd51",
        "31bf3856ad364e35",
    ];

    private readonly HashSet<string>? listed = Same(runtime, application) ? Read(lists) : null;

    /// <summary>The files of this process.</summary>
    public static RuntimeFiles OfThisProcess { get; } =
        new(
            Path.GetDirectoryName(typeof(object).Assembly.Location) ?? "",
            AppContext.BaseDirectory,
            (AppContext.GetData("APP_CONTEXT_DEPS_FILES") as string ?? "").Split(
                ';',
                StringSplitOptions.RemoveEmptyEntries
            )
        );

    /// <summary>Whether the application has a runtime in its own directory.</summary>
    public bool AreBesideTheApplication { get; } = Same(runtime, application);

    /// <summary>Whether an assembly belongs to the runtime.</summary>
    public bool HasAssembly(string path)
    {
        if (!Same(Path.GetDirectoryName(path) ?? "", runtime))
            return false;
        if (!AreBesideTheApplication)
            return true;
        return listed?.Contains(Path.GetFileName(path)) ?? IsOfRuntime(AssemblyName.GetAssemblyName(path));
    }

    /// <summary>
    /// Whether a native file beside the application belongs to the runtime. Without a list, it does if the runtime has
    /// a file with the same name.
    /// </summary>
    public bool HasNative(string path)
    {
        string name = Path.GetFileName(path);
        return listed?.Contains(name) ?? File.Exists(Path.Combine(runtime, name));
    }

    /// <summary>Whether an assembly is signed with a key of the .NET runtime.</summary>
    public static bool IsOfRuntime(AssemblyName assembly) =>
        assembly.GetPublicKeyToken() is { Length: 8 } token && RuntimeTokens.Contains(Convert.ToHexStringLower(token));

    private static bool Same(string one, string other) =>
        string.Equals(
            Path.TrimEndingDirectorySeparator(one),
            Path.TrimEndingDirectorySeparator(other),
            StringComparison.Ordinal
        );

    private static HashSet<string>? Read(IEnumerable<string> lists)
    {
        HashSet<string> names = new(StringComparer.OrdinalIgnoreCase);
        foreach (string list in lists.Where(File.Exists))
        {
            using FileStream file = File.OpenRead(list);
            using JsonDocument document = JsonDocument.Parse(
                file,
                new JsonDocumentOptions { CommentHandling = JsonCommentHandling.Skip, AllowTrailingCommas = true }
            );
            if (!document.RootElement.TryGetProperty("targets", out JsonElement targets))
                continue;
            foreach (
                JsonProperty library in targets
                    .EnumerateObject()
                    .SelectMany(static t => t.Value.EnumerateObject())
                    .Where(static l => l.Name.StartsWith(Pack, StringComparison.Ordinal))
            )
            {
                foreach (string kind in (string[])["runtime", "native"])
                {
                    if (library.Value.TryGetProperty(kind, out JsonElement files))
                        names.UnionWith(files.EnumerateObject().Select(static f => Path.GetFileName(f.Name)));
                }
            }
        }

        return names.Count > 0 ? names : null;
    }
}

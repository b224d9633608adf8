using System.Diagnostics;
using System.Text.Json;
using System.Text.RegularExpressions;

namespace Samples.Tests.Started;

/// <summary>
/// Starts the samples' programs from where the build put them, in a folder of the test's own, on ports that are free.
/// </summary>
internal sealed partial class Sample : IDisposable
{
    private readonly TempFolder folder = new();
    private readonly Dictionary<string, string> ports = new(StringComparer.Ordinal);

    /// <summary>The working directory of what is started.</summary>
    public string Folder => folder.Path;

    public ChildProcess Start(string name, string[] arguments, Action<ProcessStartInfo>? configure = null)
    {
        string program = Path.Combine(Tree.OutputOf($"samples/{name}"), name);
        Assert.True(File.Exists(program), program);
        return ChildProcess.Start(program, arguments, info =>
        {
            info.WorkingDirectory = Folder;
            configure?.Invoke(info);
        });
    }

    /// <summary>
    /// As <c>dotnet run --launch-profile</c> does, but for the ports of this machine, each of which becomes a free one.
    /// </summary>
    public ChildProcess StartProfile(string name, string profile, params string[] arguments)
    {
        string project = Path.Combine(Tree.Root, "samples", name);
        using JsonDocument settings = JsonDocument.Parse(
            File.ReadAllText(Path.Combine(project, "Properties", "launchSettings.json"))
        );
        // Written once, because an instance that has started may be reading it.
        string file = Path.Combine(Folder, "appsettings.json");
        if (!File.Exists(file))
            File.WriteAllText(file, FreePorts(File.ReadAllText(Path.Combine(project, "appsettings.json"))));
        return Start(name, arguments, info =>
        {
            foreach (
                JsonProperty variable in settings
                    .RootElement.GetProperty("profiles")
                    .GetProperty(profile)
                    .GetProperty("environmentVariables")
                    .EnumerateObject()
            )
                info.Environment[variable.Name] = FreePorts(variable.Value.GetString()!);
        });
    }

    /// <summary>Text of a sample with each port replaced by a free one, the same for the same port.</summary>
    public string FreePorts(string text) =>
        PortOfThisMachine()
            .Replace(text, m =>
            {
                if (!ports.ContainsKey(m.Value))
                    ports[m.Value] = OwnPorts.Take().ToString(null, null);
                return ports[m.Value];
            });

    public void Dispose() => folder.Dispose();

    [GeneratedRegex(@"(?<=(?:127\.0\.0\.1|localhost):)\d+")]
    private static partial Regex PortOfThisMachine();
}

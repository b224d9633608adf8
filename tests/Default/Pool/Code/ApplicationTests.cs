using System.Runtime.InteropServices;
using System.Text.Json.Nodes;
using Paxtor.Pool.Tests.Kit;

namespace Paxtor.Pool.Tests.Code;

/// <summary>
/// A program of its own, with a dependency, a satellite and a native file, in a directory of its own: its workers have
/// nothing of it.
/// </summary>
public sealed class ApplicationTests(ITestOutputHelper output)
{
    [Theory]
    [Trait("Run", "Full")]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Program_RunsItsCodeOnWorkersThatHaveNothingOfIt(bool bringsItsRuntime)
    {
        using TempFolder folder = new();
        string directory = folder["my app"];
        CopyApplication(directory);
        // A native library that no worker finds by itself: one of the runtime's, under another name.
        File.Copy(
            Path.Combine(RuntimeEnvironment.GetRuntimeDirectory(), "libSystem.IO.Compression.Native.so"),
            Path.Combine(directory, "libpoolapp.so")
        );
        if (bringsItsRuntime)
            SelfContained.Make(directory, "PoolApp");
        string dotnet =
            Environment.ProcessPath is { } path && Path.GetFileNameWithoutExtension(path) == "dotnet" ? path : "dotnet";
        string[] lines = await (
            bringsItsRuntime
                ? RunAsync(directory, Path.Combine(directory, "PoolApp"), "app")
                : RunAsync(directory, dotnet, "PoolApp.dll", "app")
        );
        foreach (string line in lines)
            output.WriteLine(line);
        Assert.Equal(
            [
                "where: code of app-master@localhost Default",
                "process: another",
                "hello: hello bonjour",
                "native: 1438416925",
                "greet: good day x@y",
                "web: /jobs?name=a%20b from the framework of code of app-master@localhost",
                "printed 0",
                "printed 1",
                "printed 2",
                "print: done",
                "raw text",
                "raw: done",
                "file: through",
                "throw: PoolApp.Refused not today at its line",
                "map: 332833500",
                "never begun",
                "never: OperationCanceledException",
                "leave: JobLostException",
                "after: 49",
            ],
            lines[..19]
        );
        Assert.Equal(["beside: 64", "spin begun", "spin: True", "stopped"], lines[19..].Order(StringComparer.Ordinal));
        Assert.Equal("through", await File.ReadAllTextAsync(Path.Combine(directory, "from-job.txt")));
    }

    [Fact]
    [Trait("Run", "Full")]
    public async Task Jobs_HaveTheCultureAndTheSwitchesOfTheProgram()
    {
        using TempFolder folder = new();
        string directory = folder["app"];
        CopyApplication(directory);
        string path = Path.Combine(directory, "PoolApp.runtimeconfig.json");
        JsonNode config = JsonNode.Parse(await File.ReadAllTextAsync(path))!;
        config["runtimeOptions"]!["configProperties"] = new JsonObject
        {
            ["App.Switch"] = true,
            ["App.Text"] = "a\"b",
            ["App.Number"] = 42,
            ["System.Text.Json.JsonSerializer.IsReflectionEnabledByDefault"] = false,
            ["System.GC.Concurrent"] = false,
            ["System.GC.HeapHardLimit"] = 1 << 30,
            ["APP_PATHS"] = directory,
        };
        await File.WriteAllTextAsync(path, config.ToJsonString());
        await using ChildProcess process = ChildProcess.Start(
            "dotnet",
            [Path.Combine(directory, "PoolApp.dll"), "surroundings"],
            start =>
            {
                start.Environment["LC_ALL"] = "de_DE.UTF-8";
                start.Environment["HOME"] = folder.Path;
                start.Environment.Remove("DOTNET_SYSTEM_GLOBALIZATION_INVARIANT");
            }
        );
        (int code, string text, string errors) = await process.EndAsync();
        Assert.Equal((0, ""), (code, errors));
        Assert.Equal(
            [
                "parsed: True",
                "switches: True a\"b 42 False Batch unlimited none",
                "resource: bonjour",
                "outside jobs: de-DE de-DE",
            ],
            text.Split('\n', StringSplitOptions.RemoveEmptyEntries)
        );
        Assert.Contains("start-up code", await File.ReadAllLinesAsync(folder[".paxtor.worker.out.localhost"]));
    }

    [Fact]
    [Trait("Run", "Full")]
    public async Task Jobs_HaveTheTypesTheSettingsAndTheTimeZoneOfTheProgram()
    {
        using TempFolder folder = new();
        CopyApplication(folder["app"]);
        await File.WriteAllTextAsync(folder["app/appsettings.json"], """{ "Size": "large" }""");
        await using ChildProcess process = ChildProcess.Start(
            "dotnet",
            [folder["app/PoolApp.dll"], "identity", "America/New_York"],
            start =>
            {
                start.WorkingDirectory = Directory.CreateDirectory(folder["work"]).FullName;
                start.Environment["TZ"] = "Asia/Kolkata";
            }
        );
        const string Seen = "5 SizeConverter True PoolApp 05:30 True True work\n";
        Assert.Equal((0, Seen + Seen, ""), await process.EndAsync());
    }

    private static void CopyApplication(string directory)
    {
        Copy(Tree.OutputOf("tests/Workers/PoolApp"), directory);
        // Precompiled, as they are in the packages.
        foreach (string assembly in Directory.GetFiles(directory, "Paxtor*.dll"))
            File.Copy(Path.Combine(AppContext.BaseDirectory, Path.GetFileName(assembly)), assembly, overwrite: true);
    }

    private static void Copy(string from, string to)
    {
        foreach (string file in Directory.EnumerateFiles(from, "*", SearchOption.AllDirectories))
        {
            string target = Path.Combine(to, Path.GetRelativePath(from, file));
            Directory.CreateDirectory(Path.GetDirectoryName(target)!);
            File.Copy(file, target);
        }
    }

    private static async Task<string[]> RunAsync(string directory, string program, params string[] arguments)
    {
        await using ChildProcess process = ChildProcess.Start(program, arguments, s => s.WorkingDirectory = directory);
        (int code, string text, string errors) = await process.EndAsync();
        Assert.True(code == 0, $"{program} ended with {code}: {text} {errors}");
        return text.Split('\n', StringSplitOptions.RemoveEmptyEntries);
    }
}

using System.Diagnostics;
using System.Text.Json;
using System.Text.RegularExpressions;

namespace Repository;

/// <summary>
/// The files that the Dockerfile puts into the image, in a folder. Its commands make them from what the build has made.
/// Programs run as the image's user if this user may choose another one.
/// </summary>
[CollectionDefinition(nameof(ContainerImage))]
public sealed partial class ContainerImage : IAsyncLifetime, ICollectionFixture<ContainerImage>
{
    /// <summary>The user of Microsoft's images for .NET, APP_UID.</summary>
    public const string User = "1654";

    private static readonly string Dockerfile = Tree.Read("Dockerfile");

    private readonly TempFolder folder = new();

    /// <summary>The root of the image's own files.</summary>
    public string Root => folder.Path;

    private static bool IsRoot => Environment.UserName == "root";

    public async ValueTask InitializeAsync()
    {
        SetMode(Root, (UnixFileMode)0b111_101_101);
        string configuration = new DirectoryInfo(AppContext.BaseDirectory).Parent!.Name;
        Assert.Equal("Release", configuration);
        foreach (Match run in RunLine().Matches(Dockerfile))
        {
            string command = run.Groups[1]
                .Value.Replace("/image", Root, StringComparison.Ordinal)
                .Replace("dotnet publish", "dotnet publish --no-build", StringComparison.Ordinal);
            await using ChildProcess shell = ChildProcess.Start("sh", ["-c", command], static start =>
            {
                start.WorkingDirectory = Tree.Root;
                start.Environment["MSBUILDDISABLENODEREUSE"] = "1"; // Such a node would keep the output open.
            });
            (int code, string output, string errors) = await shell.EndAsync();
            Assert.True(code == 0, $"{command} ended with {code}:\n{output}{errors}");
        }
    }

    public ValueTask DisposeAsync()
    {
        folder.Dispose();
        return default;
    }

    /// <summary>Starts the image's entry point.</summary>
    internal ChildProcess Run(IEnumerable<string> arguments, IReadOnlyDictionary<string, string>? environment = null)
    {
        string[] entry = JsonSerializer.Deserialize<string[]>(EntryPoint().Match(Dockerfile).Groups[1].ValueSpan)!;
        string[] command = [Path.Combine(Root, "usr/local/bin", entry[0]), .. entry[1..], .. arguments];
        if (IsRoot)
            command = ["setpriv", "--reuid", User, "--regid", User, "--clear-groups", .. command];
        return ChildProcess.Start(command[0], command[1..], start => Configure(start, environment));
    }

    /// <summary>Gives a file or folder to the image's group, as Kubernetes does by <c>fsGroup</c>.</summary>
    internal static async Task ShareAsync(string path, UnixFileMode mode)
    {
        SetMode(path, mode);
        if (IsRoot)
            Assert.Equal(0, (await ChildProcess.RunAsync("chgrp", User, path)).Code);
    }

    /// <summary>Sets the mode of a file or folder. The tests run on Linux alone.</summary>
    internal static void SetMode(string path, UnixFileMode mode)
    {
        if (!OperatingSystem.IsWindows())
            File.SetUnixFileMode(path, mode);
    }

    private static void Configure(ProcessStartInfo start, IReadOnlyDictionary<string, string>? environment)
    {
        start.Environment.Clear();
        start.Environment["PATH"] = "/usr/sbin:/usr/bin:/sbin:/bin";
        start.Environment["HOME"] = "/home/app"; // The runtime of the container takes it from the image's passwd.

        // Like every command that a test starts, it waits longer for an answer, since the machine may be busy.
        start.Environment["PAXTOR_REQUEST_TIMEOUT"] = $"{TestOptions.RequestTimeout.TotalSeconds}";
        foreach ((string name, string value) in environment ?? new Dictionary<string, string>())
            start.Environment[name] = value;
    }

    [GeneratedRegex("^RUN (.+)$", RegexOptions.Multiline)]
    private static partial Regex RunLine();

    [GeneratedRegex("^ENTRYPOINT (.+)$", RegexOptions.Multiline)]
    private static partial Regex EntryPoint();
}

/// <summary>What is in the image, and that it works for a user without rights.</summary>
[Collection(nameof(ContainerImage))]
public sealed class ContainerImageTests(ContainerImage image)
{
    [Fact]
    public async Task Image_HoldsTheProgramAlone_AndItsUserCanRunIt()
    {
        string[] files =
        [
            .. Directory
                .EnumerateFiles(image.Root, "*", SearchOption.AllDirectories)
                .Select(f => Path.GetRelativePath(image.Root, f)),
        ];
        Assert.Contains("opt/paxtor/Paxtor.Cli.dll", files);
        Assert.All(files, static f =>
            Assert.True(f.StartsWith("opt/paxtor/", StringComparison.Ordinal) || f == "usr/local/bin/paxtor", f)
        );
        Assert.DoesNotContain(files, static f =>
            f.EndsWith(".xml", StringComparison.Ordinal) || f.EndsWith(".resources.dll", StringComparison.Ordinal)
        );
        await using ChildProcess secret = image.Run(["secret", "new"]);
        (int code, string output, string errors) = await secret.EndAsync();
        Assert.True(code == 0, errors);
        Assert.StartsWith("pxs1_", output, StringComparison.Ordinal);
    }

    [Fact]
    public void Dockerfile_EndsWithAnotherUserThanRoot() =>
        Assert.Contains("\nUSER $APP_UID\n", Tree.Read("Dockerfile"), StringComparison.Ordinal);
}

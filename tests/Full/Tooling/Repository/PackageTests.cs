using System.Diagnostics;
using System.IO.Compression;
using System.Text.Json;
using System.Xml.Linq;

namespace Repository;

/// <summary>Which packages the build takes: exact ones, without known vulnerabilities.</summary>
public sealed class PackageTests
{
    private static readonly string[] Projects =
    [
        .. new[] { "src", "tests", "samples", "bench" }
            .SelectMany(static f => Tree.Files(f, "*.?sproj"))
            .Select(Tree.Relative),
        "templates/Paxtor.Templates.csproj",
    ];

    [Fact]
    public async Task EveryProject_HasItsLockFileInGit()
    {
        Assert.SkipUnless(Path.Exists(Path.Combine(Tree.Root, ".git")), "This is no checkout of git.");
        // The build makes a missing one. Only git tells whether it is kept.
        ProcessStartInfo start = new("git", ["ls-files", "*packages.lock.json"])
        {
            WorkingDirectory = Tree.Root,
            RedirectStandardOutput = true,
        };
        using Process git = Process.Start(start)!;
        string[] kept = (await git.StandardOutput.ReadToEndAsync()).Split('\n', StringSplitOptions.RemoveEmptyEntries);
        await git.WaitForExitAsync();
        Assert.Equal(
            Projects.Select(static p => Path.GetDirectoryName(p) + "/packages.lock.json").Order(StringComparer.Ordinal),
            kept.Order(StringComparer.Ordinal)
        );
    }

    /// <summary>The solution's restore checks this too, but leaves out the peers of the benchmarks.</summary>
    [Fact]
    public void LockFiles_RequestTheCentralVersions()
    {
        ILookup<string?, string> central = XDocument
            .Parse(Tree.Read("Directory.Packages.props"))
            .Descendants("PackageVersion")
            .ToLookup(
                static p => (string?)p.Attribute("Include"),
                static p => $"[{p.Attribute("Version")?.Value}, )",
                StringComparer.Ordinal
            );
        JsonProperty[] requested =
        [
            .. Tree.Files("bench", "packages.lock.json")
                .SelectMany(static f =>
                    JsonElement.Parse(File.ReadAllText(f)).GetProperty("dependencies").EnumerateObject()
                )
                .SelectMany(static framework => framework.Value.EnumerateObject())
                .Where(p => central.Contains(p.Name) && p.Value.TryGetProperty("requested", out _)),
        ];
        Assert.NotEmpty(requested);
        Assert.All(requested, p => Assert.Contains(p.Value.GetProperty("requested").GetString(), central[p.Name]));
    }

    [Fact]
    public void KnownVulnerabilities_FailTheStrictBuild()
    {
        Dictionary<string, string> settings = Properties("Directory.Build.props")
            .Where(static p => (p.Attribute("Condition") ?? p.Parent!.Attribute("Condition")) is null)
            .ToDictionary(static p => p.Name.LocalName, static p => p.Value, StringComparer.Ordinal);
        Assert.Equal(
            ("true", "true", "all", "true"),
            (
                settings["TreatWarningsAsErrors"],
                settings["NuGetAudit"],
                settings["NuGetAuditMode"],
                settings["RestorePackagesWithLockFile"]
            )
        );
        Assert.DoesNotContain("NuGetAuditLevel", settings.Keys);
        Assert.Contains("RestoreLockedMode=true", Tree.Read("test.sh"), StringComparison.Ordinal);
    }

    [Fact]
    public void WarningsAboutPackages_AreNotSilenced_InTheStrictBuild()
    {
        // These two only say that there is no list of vulnerabilities. One project says it for all.
        string[] silenced =
        [
            .. from file in Projects
                .Concat(Tree.Files("tests", "*.props"))
                .Append("Directory.Build.props")
                .Append("Directory.Packages.props")
            from property in Properties(file)
            where property.Name.LocalName is "NoWarn" or "WarningsNotAsErrors" or "NuGetAuditSuppress"
            where property.Parent!.Attribute("Condition")?.Value != "'$(PaxtorStrict)' != 'true'"
            from code in property.Value.Split(';', StringSplitOptions.TrimEntries)
            where code.StartsWith("NU", StringComparison.OrdinalIgnoreCase) && code is not ("NU1900" or "NU1905")
            select $"{file}: {code}",
        ];
        Assert.Empty(silenced);
    }

    private static IEnumerable<XElement> Properties(string file) =>
        XDocument.Parse(Tree.Read(file)).Descendants("PropertyGroup").Elements();

    [Collection(nameof(PackedPackages))]
    public sealed class ToInstall(PackedPackages packages)
    {
        [Fact]
        public void PackagesOfPaxtor_DependOnEachOthersExactVersion()
        {
            (string Package, string On, string? Version)[] dependencies =
            [
                .. from file in Directory.GetFiles(Path.Combine(packages.Folder, "packages"), "*.nupkg")
                from dependency in Manifest(file).Descendants()
                where dependency.Name.LocalName == "dependency"
                let id = dependency.Attribute("id")!.Value
                where id.StartsWith("Paxtor", StringComparison.Ordinal)
                select (Path.GetFileName(file), id, dependency.Attribute("version")?.Value),
            ];
            Assert.NotEmpty(dependencies);
            Assert.All(dependencies, d => Assert.Equal($"[{packages.Version}]", d.Version));
        }

        private static XDocument Manifest(string package)
        {
            using ZipArchive archive = ZipFile.OpenRead(package);
            using Stream manifest = archive.Entries.Single(static e => Path.GetExtension(e.Name) == ".nuspec").Open();
            return XDocument.Load(manifest);
        }
    }
}

using System.IO.Compression;
using System.Reflection.PortableExecutable;
using System.Text.Json;
using System.Text.RegularExpressions;

namespace Repository;

/// <summary>Which packages a user gets, and in which versions.</summary>
[Collection(nameof(PackedPackages))]
public sealed partial class PackageListTests(PackedPackages packages)
{
    /// <summary>The first column of the manual's table of packages.</summary>
    private static readonly string[] Documented =
    [
        .. PackageName()
            .Matches(Tree.Read("docs/start/concepts.md"))
            .Select(static name => name.Value)
            .Order(StringComparer.Ordinal),
    ];

    private string Feed => Path.Combine(packages.Folder, "packages");

    [Fact]
    public void OnlyThePackagesOfTheManual_ArePacked() =>
        Assert.Equal(
            Documented,
            Directory
                .GetFiles(Feed, "*.nupkg")
                .Select(file => Path.GetFileName(file).Replace($".{packages.Version}.nupkg", ""))
                .Order(StringComparer.Ordinal)
        );

    [Fact]
    public async Task AProjectWithAllLibraries_GetsNoOtherPackageOfPaxtor_AndTheLatestDependencies()
    {
        string[] libraries = [.. Documented.Except(["Paxtor.Cli", "Paxtor.Templates"])];
        User.Write(
            Path.Combine(packages.Folder, "all/all.csproj"),
            $"""
            <Project Sdk="Microsoft.NET.Sdk">
              <PropertyGroup>
                <TargetFramework>net11.0</TargetFramework>
                <NuGetAudit>false</NuGetAudit>
              </PropertyGroup>
              <ItemGroup>
                <PackageReference Include="{string.Join(';', libraries)}" Version="{packages.Version}" />
              </ItemGroup>
            </Project>
            """
        );
        User.SeesNoWarning(await packages.RunAsync("all", "dotnet", "restore"));
        string list = await packages.RunAsync(
            "all",
            "dotnet",
            ["list", "package", "--include-transitive", "--format", "json", "--no-restore"]
        );
        JsonElement found = JsonElement.Parse(list).GetProperty("projects")[0].GetProperty("frameworks")[0];
        Dictionary<string, string> versions = found
            .GetProperty("topLevelPackages")
            .EnumerateArray()
            .Concat(found.GetProperty("transitivePackages").EnumerateArray())
            .ToDictionary(
                static package => package.GetProperty("id").GetString()!,
                static package => package.GetProperty("resolvedVersion").GetString()!
            );

        Assert.Equal(
            libraries,
            versions.Keys.Where(static id => id.StartsWith("Paxtor")).Order(StringComparer.Ordinal)
        );
        Assert.StartsWith("11.", versions["Npgsql"]);
        Assert.StartsWith("11.", versions["Microsoft.EntityFrameworkCore"]);
        Assert.StartsWith("17.", versions["Aspire.Hosting"]);
    }

    [Theory]
    [InlineData("Paxtor", "Paxtor.Coordination Paxtor.Foundation Paxtor.Quorum Paxtor.Raft Paxtor.Transport", true)]
    [InlineData("Paxtor.Pool", "Paxtor.Worker", false)]
    public void ABundledAssembly_ComesWithSymbolsDocsAndPrecompiledCode(string id, string bundled, bool hasDocs)
    {
        using ZipArchive package = ZipFile.OpenRead(Path.Combine(Feed, $"{id}.{packages.Version}.nupkg"));
        using ZipArchive symbols = ZipFile.OpenRead(Path.Combine(Feed, $"{id}.{packages.Version}.snupkg"));
        Assert.All(bundled.Split(' '), name =>
        {
            Assert.False(IsPrecompiled(package, $"lib/net11.0/{name}.dll"));
            Assert.True(IsPrecompiled(package, $"runtimes/linux-x64/lib/net11.0/{name}.dll"));
            Assert.Equal(hasDocs, package.GetEntry($"lib/net11.0/{name}.xml") is not null);
            Assert.NotNull(symbols.GetEntry($"lib/net11.0/{name}.pdb"));
        });
    }

    private static bool IsPrecompiled(ZipArchive package, string path)
    {
        using Stream packed = Assert.Single(package.Entries, entry => entry.FullName == path).Open();
        using MemoryStream content = new();
        packed.CopyTo(content);
        content.Position = 0;
        using PEReader assembly = new(content);
        return assembly.PEHeaders.CorHeader!.ManagedNativeHeaderDirectory.Size > 0;
    }

    [GeneratedRegex(@"(?<=^\|[^|\n]*`)Paxtor[\w.]*(?=`)", RegexOptions.Multiline)]
    private static partial Regex PackageName();
}

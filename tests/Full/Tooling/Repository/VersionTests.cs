using System.Text.Json.Nodes;

namespace Repository;

/// <summary>The version that each way to get the sources packs as, in a repository with one empty project.</summary>
[Trait("Run", "Long")]
public sealed class VersionTests : IAsyncLifetime
{
    private const string Time = "20300102030405";

    private readonly TempFolder folder = new();

    public async ValueTask InitializeAsync()
    {
        Assert.SkipUnless(Path.Exists(Path.Combine(Tree.Root, ".git")), "This is no checkout of git.");
        await User.TypesAsync(
            Tree.Root,
            $"""
            mkdir '{folder["origin"]}'
            cp -R --parents .gitattributes Directory.* src/*.props src/*.targets src/commit.txt \
                src/ProjectReference src/Paxtor.Raft/*.csproj '{folder["origin"]}'
            cd '{folder["origin"]}'
            sed -i 's/<NextRelease>[^<]*/<NextRelease>0.1.0/' src/Version.targets
            git init -q; git add .; git commit -qm first
            GIT_COMMITTER_DATE=2030-01-02T05:04:05+02:00 git commit -qm second --allow-empty
            """
        );
    }

    public ValueTask DisposeAsync()
    {
        folder.Dispose();
        return default;
    }

    [Fact]
    public async Task ACommit_HasOneVersion_HoweverItIsFetched()
    {
        await User.TypesAsync(
            folder.Path,
            """
            git init -q; git commit -qm outer --allow-empty; git tag v9.0.0
            git clone -q --depth 1 "file://$PWD/origin" 'shallow clone'
            git -c protocol.file.allow=always submodule -q add "file://$PWD/origin" submodule
            git -C origin archive --prefix=archive/ HEAD | tar -x
            """
        );
        string expected = $"0.1.0-alpha.{Time}.g{await HashAsync()} 0.1.0.0";
        foreach (string sources in new[] { "origin", "shallow clone", "submodule", "archive" })
            Assert.Equal((sources, expected), (sources, await VersionAsync(sources)));
    }

    [Fact]
    public async Task ACopy_IsNamedByItsNewestFile_AndNotByTheRepositoryAroundIt()
    {
        await User.TypesAsync(
            folder.Path,
            """
            git init -q; git commit -qm outer --allow-empty; git tag v9.0.0
            rm -rf origin/.git
            touch -d 2030-01-02T03:04:05Z origin/src/Paxtor.Raft/Changed.cs
            mkdir origin/src/Paxtor.Raft/obj; touch -d 2031-01-01 origin/src/Paxtor.Raft/obj/Built.cs
            """
        );
        Assert.Equal($"0.1.0-alpha.{Time}.copy 0.1.0.0", await VersionAsync("origin"));

        // A submodule that was copied without its parent, as into a container.
        User.Write(folder["origin/.git"], "gitdir: ../.git/modules/paxtor\n");
        Assert.Equal($"0.1.0-alpha.{Time}.copy 0.1.0.0", await VersionAsync("origin"));
    }

    [Theory]
    [InlineData("v1.2.3", "1.2.4-alpha", "1.2.4.0")]
    [InlineData("v1.2.3-rc.1", "1.2.3-rc.1", "1.2.3.0")]
    public async Task ATag_IsTheVersion_AndLaterCommitsSortAboveIt(string tag, string later, string laterAssembly)
    {
        await User.TypesAsync(folder["origin"], $"git tag {tag} HEAD~; git archive --prefix=old/ {tag} | tar -xC ..");
        Assert.Equal($"{tag[1..]} 1.2.3.0", await VersionAsync("old"));
        Assert.Equal($"{later}.{Time}.g{await HashAsync()} {laterAssembly}", await VersionAsync("origin"));
    }

    [Fact]
    public async Task AGivenVersion_IsPacked_ButThatOfAPublishedProgramIsNotTaken()
    {
        await User.TypesAsync(folder["origin"], "git tag v1.2.3");
        Assert.Equal("7.0.0 7.0.0.0", await VersionAsync("origin", "-p:_IsPacking=true -p:Version=7.0.0"));
        Assert.EndsWith(
            " 1.2.3.0",
            await VersionAsync("origin", "-p:_IsPublishing=true -p:Version=7.0.0"),
            StringComparison.Ordinal
        );
    }

    private async Task<string> HashAsync() => (await User.TypesAsync(folder["origin"], "git rev-parse HEAD"))[..8];

    /// <summary>The versions of the package and of the assembly.</summary>
    private async Task<string> VersionAsync(string sources, string options = "-p:_IsPacking=true")
    {
        string json = await User.TypesAsync(
            folder[sources],
            $"dotnet msbuild src/Paxtor.Raft -warnAsError {options} -getProperty:PackageVersion,AssemblyVersion "
                + "'-t:GetAssemblyVersion;InitializeSourceControlInformation'"
        );
        JsonNode properties = JsonNode.Parse(json)!["Properties"]!;
        return $"{properties["PackageVersion"]} {properties["AssemblyVersion"]}";
    }
}

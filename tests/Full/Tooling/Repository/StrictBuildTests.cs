namespace Repository;

/// <summary>What fails the strict build of CI costs a user's build nothing.</summary>
public sealed class StrictBuildTests
{
    /// <summary>The strict build comes second, when the assembly is up to date.</summary>
    [Fact]
    [Trait("Run", "Long")]
    public async Task BannedCall_FailsOnlyTheStrictBuild()
    {
        using TempFolder copy = new();
        await User.TypesAsync(
            Tree.Root,
            $"""
            cp -R --parents .editorconfig BannedSymbols.txt Directory.* src/*.props src/*.targets src/ProjectReference \
                src/Paxtor.Raft/*.csproj src/Paxtor.Raft/packages.lock.json '{copy}'
            """
        );
        User.Write(
            copy["src/Paxtor.Raft/Clock.cs"],
            "namespace Paxtor;\ninternal static class Clock { public static DateTime Now => DateTime.UtcNow; }\n"
        );

        string output = await User.TypesAsync(
            copy["src/Paxtor.Raft"],
            """
            dotnet build -p:UseSharedCompilation=false
            ! PaxtorStrict=true dotnet build --no-restore -p:UseSharedCompilation=false
            """
        );

        Assert.Contains("error RS0030", output, StringComparison.Ordinal);
    }
}

using Paxtor.Tests.PostgreSql;

namespace Repository;

/// <summary>Installs the packages into trimmed, native and file-based programs, and runs them.</summary>
[Collection(nameof(PackedPackages))]
[Trait("Run", "Long")]
public sealed class TrimmingPublishTests(PackedPackages packages)
{
    [Theory]
    [InlineData("PublishTrimmed")]
    [InlineData("PublishAot")]
    public async Task APublishedProgram_HasNoWarning_AndSharesAClusterWithAPlainOne(string setting)
    {
        Write(
            $"{setting}/NativeWorker.csproj",
            $"""
            <Project Sdk="Microsoft.NET.Sdk.Web">
              <PropertyGroup>
                <TargetFramework>net11.0</TargetFramework>
                <ImplicitUsings>enable</ImplicitUsings>
                <Nullable>enable</Nullable>
                <UseSharedCompilation>false</UseSharedCompilation>
                <InvariantGlobalization>true</InvariantGlobalization>
                <NuGetAudit>false</NuGetAudit>
                <NoWarn>SYSLIB1038</NoWarn>
                <TrimmerSingleWarn>false</TrimmerSingleWarn>
                <{setting}>true</{setting}>
              </PropertyGroup>
              <ItemGroup>
                <Compile Include="{Tree.Root}/tests/Workers/NativeWorker/*.cs" />
                <PackageReference Include="Paxtor.AspNetCore;Paxtor.Etcd" Version="{packages.Version}" />
                <PackageReference Include="Paxtor.PostgreSql" Version="{packages.Version}" />
              </ItemGroup>
            </Project>
            """
        );
        string log = await packages.RunAsync(setting, "dotnet", "publish", "--use-current-runtime", "-o", "out");
        Assert.False(log.Contains("warning", StringComparison.OrdinalIgnoreCase), log);

        NativeWorker published = new(Path.Combine(packages.Folder, setting, "out/NativeWorker"));
        await published.HandOverToAsync(NativeWorker.Plain);
        await NativeWorker.Plain.HandOverToAsync(published);
        await published.RefusesUnlistedStateAsync();
        using EtcdCluster etcd = new(1);
        await published.HandOverToAsync(published, $"--Paxtor:Etcd:Endpoints:0={etcd.Members[0].ClientUrl}");
        using PostgreSqlServer database = new();
        await published.HandOverToAsync(published, $"--Paxtor:PostgreSql:ConnectionString={database.ConnectionString}");
    }

    [Fact]
    public async Task TheFirstProgram_RunsAsOneFile()
    {
        Write("one/app.cs", $"#:package Paxtor@*-*\n{Tree.Read("samples/QuickStart/Program.cs")}");
        string output = await packages.RunAsync(
            "one",
            "dotnet",
            "run",
            "app.cs",
            "-p:UseSharedCompilation=false",
            "-p:NuGetAudit=false"
        );
        Assert.StartsWith("Only this program owns \"nightly-report\"", output, StringComparison.Ordinal);
    }

    [Fact]
    public async Task APool_IsRefusedWhenAFileIsBuilt()
    {
        Write("pool/app.cs", $"#:package Paxtor.Pool@{packages.Version}\nreturn 0;");
        string output = await packages.RunAsync("pool", "sh", "-c", "! dotnet build app.cs");
        Assert.Contains("error PAXTORPOOL1", output, StringComparison.Ordinal);
        Assert.Contains("#:property PublishAot=false", output, StringComparison.Ordinal);
    }

    [Fact]
    public async Task TheSettingsOfACommandLine_DoNotReachTheGeneratorOfAReferencedPaxtor()
    {
        string value = await packages.RunAsync(
            Tree.Root,
            "dotnet",
            "msbuild",
            "src/Paxtor.Generators",
            "-p:PublishAot=true;PublishTrimmed=true",
            "-getProperty:PublishTrimmed"
        );
        Assert.Empty(value.Trim());
    }

    private void Write(string file, string text)
    {
        string path = Path.Combine(packages.Folder, file);
        Directory.CreateDirectory(Path.GetDirectoryName(path)!);
        File.WriteAllText(path, text);
    }
}

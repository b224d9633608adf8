using System.Diagnostics;
using System.Text;

namespace Platforms;

/// <summary>
/// Publishes the README's programs, the command and Published/Checks.cs into one folder, with the runtime of a
/// platform. The projects are outside the checkout and refer to its built assemblies, so nothing in it changes.
/// </summary>
internal static class Programs
{
    public const string Command = "Paxtor.Cli";

    /// <summary>The README's programs, by a text that only they contain.</summary>
    private static readonly Dictionary<string, string> Readme = new()
    {
        ["Lock"] = "AcquireAsync",
        ["Job"] = "AddClusterSingleton",
        ["Cart"] = "AddProcess",
        ["Queue"] = "AddJobQueue",
        ["Pool"] = "WorkerPool",
    };

    /// <summary>The folder of the command as it was built for this machine, with all of Paxtor's assemblies.</summary>
    public static string Built { get; } = $"{Tree.Root}/src/Paxtor.Cli/bin/Release/net11.0";

    public static IEnumerable<string> All => [.. Readme.Keys, Command, "Checks", "Mixed", "Paxtor.Worker"];

    /// <summary>Publishes into <c>programs</c> below a folder, and returns that.</summary>
    public static async Task<string> PublishAsync(string folder, string runtime, bool precompiles)
    {
        // A block without that line is a fragment.
        CodeBlock[] blocks =
        [
            .. Page.Read("README.md")
                .Blocks.Where(static b => b.Code.Contains("using Paxtor", StringComparison.Ordinal)),
        ];
        Assert.Equal(Readme.Count, blocks.Length);
        foreach ((string name, string word) in Readme)
        {
            string code = blocks.Single(b => b.Code.Contains(word, StringComparison.Ordinal)).Code;
            WriteProject(folder, name, code.Replace("#:", "//", StringComparison.Ordinal), "");
        }

        WriteProject(
            folder,
            "Checks",
            Tree.Read("tests/Full/Tooling/Platforms/Published/Checks.cs"),
            """<ItemGroup><ProjectReference Include="../*/*.csproj" Exclude="../Checks/*" /></ItemGroup>""",
            $"<RuntimeIdentifier>{runtime}</RuntimeIdentifier><SelfContained>true</SelfContained>"
                + "<GenerateDependencyFile>true</GenerateDependencyFile>"
                + $"<PublishReadyToRun>{precompiles}</PublishReadyToRun>"
        );
        string programs = $"{folder}/programs";
        await DotNetAsync("publish", $"{folder}/Checks", "-o", programs);
        foreach (string name in All.Where(static n => n != "Checks"))
            AddLauncher(programs, name, runtime.StartsWith("win", StringComparison.Ordinal) ? ".exe" : "");
        return programs;
    }

    /// <summary>Builds Published/Mixed.cs below a folder, and returns its assembly.</summary>
    /// <param name="folder">The folder.</param>
    /// <param name="runtime">The only platform that it is for. Empty for all.</param>
    public static async Task<string> BuildMixedAsync(string folder, string runtime)
    {
        WriteProject(
            folder,
            "Mixed",
            Tree.Read("tests/Full/Tooling/Platforms/Published/Mixed.cs"),
            $"""
            <ItemGroup>
              <Compile Include="{Tree.Root}/tests/Workers/PoolApp/Tours/*.cs" />
              <PackageReference Include="Microsoft.Data.Sqlite" Version="11.0.1" />
              <PackageReference Include="SSH.NET" Version="2026.0.1" />
              <PackageReference Include="System.IO.Ports" Version="11.0.1" />
            </ItemGroup>
            """,
            $"<RuntimeIdentifier>{runtime}</RuntimeIdentifier><GenerateDependencyFile>true</GenerateDependencyFile>"
                + "<InvariantGlobalization>true</InvariantGlobalization><UseAppHost>false</UseAppHost>"
        );
        await DotNetAsync("build", $"{folder}/Mixed", "-o", $"{folder}/built");
        return $"{folder}/built/Mixed.dll";
    }

    /// <summary>
    /// Replaces a published library by a build in which Published/StandInKey.cs makes the keys, and a secret is proven
    /// without TLS. As with TLS, that proof does not depend on addresses, which a tunnel changes.
    /// </summary>
    public static async Task ReplaceKeysAsync(string folder, string library)
    {
        WriteProject(
            folder,
            library,
            Tree.Read("tests/Full/Tooling/Platforms/Published/StandInKey.cs"),
            $"""
            <ItemGroup>
              <Reference Remove="{Built}/Paxtor.dll;{Built}/{library}.dll" />
              <Using Remove="Microsoft.*" />
              <Compile Include="{Tree.Root}/src/{library}/obj/Release/net11.0/{library}.AssemblyInfo.cs" />
              <AdditionalFiles Include="{Tree.Root}/src/{library}/Protos/*.proto" />
              <Analyzer Include="{Tree.Root}/src/Paxtor.Generators.Protobuf/bin/Release/netstandard2.0/*.dll" />
            </ItemGroup>
            """,
            "<OutputType>Library</OutputType><GenerateAssemblyInfo>false</GenerateAssemblyInfo>"
        );
        foreach ((int i, string file) in Tree.Files($"src/{library}", "*.cs").Index())
            await File.WriteAllTextAsync(
                $"{folder}/{library}/{i}.cs",
                (await File.ReadAllTextAsync(file))
                    .Replace("ECDsa.Create(", "StandInKey.Create(", StringComparison.Ordinal)
                    .Replace(
                        "new SecretSecurity(secrets)",
                        "new LoopbackSecurity(secrets[^1])",
                        StringComparison.Ordinal
                    )
                    .Replace("EndPoint? listener) =>", "EndPoint? listener) => true ? [] :", StringComparison.Ordinal)
            );
        await DotNetAsync("build", $"{folder}/{library}", "-c", "Release");
        File.Copy(
            $"{folder}/{library}/bin/Release/net11.0/{library}.dll",
            $"{folder}/programs/{library}.dll",
            overwrite: true
        );
    }

    /// <summary>Replaces a string in a native program by one that fits in its place.</summary>
    public static void Patch(string program, string text, string replacement)
    {
        byte[] bytes = File.ReadAllBytes(program);
        int at = bytes.AsSpan().IndexOf(Encoding.ASCII.GetBytes(text + '\0'));
        Assert.True(at >= 0, $"{program} does not contain {text}.");
        Encoding.ASCII.GetBytes(replacement.PadRight(text.Length, '\0')).CopyTo(bytes, at);
        File.WriteAllBytes(program, bytes);
    }

    /// <summary>.NET's launchers differ only in the name of the assembly, for which they have 1 KiB.</summary>
    private static void AddLauncher(string programs, string name, string extension)
    {
        File.Copy($"{programs}/Checks{extension}", $"{programs}/{name}{extension}", overwrite: true);
        Patch($"{programs}/{name}{extension}", "Checks.dll", $"{name}.dll");
        File.Copy($"{programs}/Checks.runtimeconfig.json", $"{programs}/{name}.runtimeconfig.json", overwrite: true);
        File.Copy($"{programs}/Checks.deps.json", $"{programs}/{name}.deps.json", overwrite: true);
    }

    private static void WriteProject(string folder, string name, string code, string items, string properties = "")
    {
        Directory.CreateDirectory($"{folder}/{name}");
        File.WriteAllText($"{folder}/{name}/Program.cs", code);
        File.WriteAllText(
            $"{folder}/{name}/{name}.csproj",
            $"""
            <Project Sdk="Microsoft.NET.Sdk.Web">
              <PropertyGroup>
                <TargetFramework>net11.0</TargetFramework>
                <ImplicitUsings>enable</ImplicitUsings>
                <Nullable>enable</Nullable>
                <AllowUnsafeBlocks>true</AllowUnsafeBlocks>
                <NuGetAudit>false</NuGetAudit>
                <RunAnalyzers>false</RunAnalyzers>
                <StaticWebAssetsEnabled>false</StaticWebAssetsEnabled>
                <GenerateDependencyFile>false</GenerateDependencyFile>
                <ValidateExecutableReferencesMatchSelfContained>false</ValidateExecutableReferencesMatchSelfContained>
                {properties}
              </PropertyGroup>
              <ItemGroup>
                <Reference Include="{Built}/*.dll" Exclude="{Built}/Microsoft.Extensions.*;{Built}/System.Diagnostics.*" />
                <Analyzer Include="{Tree.Root}/src/Paxtor.Generators/bin/Release/netstandard2.0/Paxtor.Generators.dll" />
              </ItemGroup>
              {items}
            </Project>
            """
        );
    }

    // Not a ChildProcess, since the download of a runtime may be silent for longer than that waits.
    private static async Task DotNetAsync(params string[] arguments)
    {
        // A build node that stays would keep the output open.
        ProcessStartInfo info = new("dotnet", [.. arguments, "-m:1", "-nodeReuse:false"])
        {
            RedirectStandardOutput = true,
        };
        using Process process = Process.Start(info)!;
        string output = await process.StandardOutput.ReadToEndAsync();
        await process.WaitForExitAsync();
        Assert.True(process.ExitCode == 0, output);
    }
}

using System.Buffers.Binary;
using System.Reflection.PortableExecutable;
using System.Runtime.InteropServices;
using System.Runtime.Loader;
using Paxtor.Pool.Code;
using Paxtor.Pool.Programs;
using static Paxtor.Pool.Programs.CodeFileKind;

namespace Paxtor.Pool.Tests.Code;

/// <summary>Which files a member on another platform gets.</summary>
public sealed class PlatformFilesTests
{
    private static readonly CodeFile[] OfWindows =
    [
        Entry(Assembly, "App.dll", ""),
        Entry(Assembly, "Sql.dll", "win"),
        Entry(Assembly, "Messages.dll", "win"),
        Entry(OtherBuild, "any/Sql.dll", ""),
        Entry(OtherBuild, "unix/Sql.dll", "unix"),
        Entry(OtherBuild, "x64/Sql.dll", "linux-x64"),
        Entry(Native, "win/draw.dll", "win-x64"),
        Entry(Native, "win/sni.dll", "win-x64"),
        Entry(Native, "x64/libdraw.so", "linux-x64"),
        Entry(Native, "musl/libdraw.so", "linux-musl-x64"),
        Entry(Native, "osx/libdraw.dylib", "osx"),
    ];

    [Theory]
    [InlineData("win-x64", "App.dll Sql.dll Messages.dll win/draw.dll win/sni.dll")]
    [InlineData("linux-x64", "App.dll x64/Sql.dll x64/libdraw.so")]
    [InlineData("linux-musl-x64", "App.dll x64/Sql.dll musl/libdraw.so")]
    [InlineData("linux-arm64", "App.dll unix/Sql.dll")]
    [InlineData("osx-arm64", "App.dll unix/Sql.dll osx/libdraw.dylib")]
    public void PortableProgram_RunsWithTheFilesOfEachPlatform(string platform, string expected)
    {
        PlatformFiles files = new(Manifest(isPortable: true), platform);

        Assert.Null(files.Misfit());
        Assert.Equal(expected, string.Join(' ', files.Chosen.Select(static f => f.Path)));
    }

    [Fact]
    public void LibraryThatOnlyTheMasterHas_IsExplainedWhenAJobNeedsIt()
    {
        PlatformFiles files = new(Manifest(isPortable: true), "linux-arm64");

        Assert.Matches("win/draw.dll targets win-x64.*linux-arm64. Reference the package", files.WhyMissing("libdraw"));
        Assert.Null(files.WhyMissing("libc"));
    }

    [Theory]
    [InlineData(false, "linux-x64", "Messages.dll targets win.*without a runtime identifier")]
    [InlineData(false, "linux-arm64", "App was compiled for win-x64 only.*without a runtime identifier")]
    [InlineData(true, "linux-arm64", "App was compiled for win-x64 only.*AnyCPU")]
    public void ProgramForOnePlatform_IsRefusedWithTheRemedy(bool isPortable, string platform, string expected) =>
        Assert.Matches(expected, new PlatformFiles(Manifest(isPortable, needsProcessor: true), platform).Misfit());

    [Fact]
    public void DependencyList_HasEachBuildThatExists()
    {
        using TempFolder folder = new();
        const string List = """
            {"targets": {".NETCoreApp,Version=v10.0": {
              "App/1": {"runtime": {"App.dll": {}}},
              "Sql/1": {"runtime": {"lib/net11.0/Sql.dll": {}}, "runtimeTargets": {
                "runtimes/unix/Sql.dll": {"rid": "unix", "assetType": "runtime"},
                "runtimes/unix/sni.so": {"rid": "unix", "assetType": "native"},
                "runtimes/osx/Sql.dll": {"rid": "osx", "assetType": "runtime"}}}}}}
            """;
        Directory.CreateDirectory(folder["runtimes/unix"]);
        foreach (
            string name in (string[])["list", "App.dll", "Sql.dll", "runtimes/unix/Sql.dll", "runtimes/unix/sni.so"]
        )
            File.WriteAllText(folder[name], List);

        DependencyList list = DependencyList.Read(folder["list"], folder.Path);

        Assert.Equal((true, 2), (list.IsPortable, list.Builds.Count));
        Assert.Equal(Path.GetFullPath(folder["runtimes/unix/Sql.dll"]), list.Find("Sql.dll", "osx-arm64"));
        Assert.Equal(folder["Sql.dll"], list.Find("Sql.dll", "win-x64"));
    }

    [Fact]
    public void AssemblyThatIsPrecompiledForAnotherSystem_RunsItsIL()
    {
        const string Name = "System.Web.HttpUtility";
        using TempFolder folder = new();
        byte[] image = File.ReadAllBytes(Path.Combine(RuntimeEnvironment.GetRuntimeDirectory(), $"{Name}.dll"));
        PEHeaders headers = new(new MemoryStream(image));
        Assert.False(PrecompiledCode.IsForeign(headers, ApplicationFiles.PlatformOfThisProcess));
        const ushort FreeBsdX64 = (ushort)Machine.Amd64 ^ 0xADC4;
        BinaryPrimitives.WriteUInt16LittleEndian(image.AsSpan(headers.CoffHeaderStartOffset), FreeBsdX64);
        File.WriteAllBytes(folder["foreign.dll"], image);
        // If .NET learns to load it, PrecompiledCode can go. Windows might keep the file open.
        if (!OperatingSystem.IsWindows())
            Assert.ThrowsAny<SystemException>(() =>
                new AssemblyLoadContext(null).LoadFromAssemblyPath(folder["foreign.dll"])
            );

        CodeContext context = new("test", [(Entry(Assembly, $"{Name}.dll", ""), folder["foreign.dll"])]);
        Type type = context.LoadFromAssemblyName(new(Name)).GetType(Name)!;

        Assert.Same(context, AssemblyLoadContext.GetLoadContext(type.Assembly));
        Assert.Equal("a+b", type.GetMethod("UrlEncode", [typeof(string)])!.Invoke(null, ["a b"]));
    }

    private static CodeFile Entry(CodeFileKind kind, string path, string platform) => new(kind, path, "", 1, platform);

    private static CodeManifest Manifest(bool isPortable, bool needsProcessor = false) =>
        new()
        {
            Runtime = Environment.Version,
            Platform = "win-x64",
            Entry = "App",
            IsPortable = isPortable,
            NeedsProcessor = needsProcessor,
            Files = OfWindows,
        };
}

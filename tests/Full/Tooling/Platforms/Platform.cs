using System.Diagnostics;

namespace Platforms;

/// <summary>Another platform, on a Linux x64 machine. Its <see cref="Programs"/> are published once.</summary>
/// <param name="runtime">Its runtime identifier.</param>
/// <param name="precompiles">Whether to compile the assemblies here, because its own JIT compiler is slow.</param>
public abstract class Platform(string runtime, bool precompiles = false) : IAsyncLifetime
{
    /// <summary>On the disk, since it takes hundreds of megabytes.</summary>
    protected TempFolder Folder { get; } = TempFolder.OnDisk();

    protected string Published { get; private set; } = "";

    /// <summary>The environment variables of all its programs.</summary>
    protected Dictionary<string, string> Variables { get; } = [];

    public async ValueTask InitializeAsync()
    {
        Published = await Programs.PublishAsync(Folder.Path, runtime, precompiles);
        await PrepareAsync();
    }

    public virtual ValueTask DisposeAsync()
    {
        Folder.Dispose();
        GC.SuppressFinalize(this);
        return ValueTask.CompletedTask;
    }

    /// <summary>Starts one of the programs in a folder. It logs to standard error.</summary>
    public ChildProcess Start(TempFolder here, string program, string[] arguments)
    {
        string[] words = CommandOf(here, program);
        return ChildProcess.Start(words[0], [.. words[1..], .. arguments], info =>
        {
            SetVariables(info);
            info.WorkingDirectory = here.Path;
            info.Environment["Logging__Console__LogToStandardErrorThreshold"] = "Trace";
            info.Environment.Remove("SHELL");
        });
    }

    /// <summary>Runs one of the programs to its end.</summary>
    /// <returns>Its exit code, and its output followed by its errors.</returns>
    public async Task<(int Code, string Text)> RunAsync(TempFolder here, string program, params string[] arguments)
    {
        await using ChildProcess child = Start(here, program, arguments);
        (int code, string output, string errors) = await child.EndAsync();
        return (code, (output + errors).ReplaceLineEndings("\n"));
    }

    protected void SetVariables(ProcessStartInfo info)
    {
        foreach ((string name, string value) in Variables)
            info.Environment[name] = value;
    }

    protected abstract Task PrepareAsync();

    /// <summary>Returns the words that run a program in a folder.</summary>
    protected abstract string[] CommandOf(TempFolder here, string program);
}

/// <summary>
/// The C library of Alpine, at native speed. Debian builds no C++ library and no OpenSSL for it, so those for glibc are
/// loaded, with Published/musl-shim.c.
/// </summary>
/// <param name="suite">The Debian release that has the wanted version.</param>
public abstract class Musl(string suite) : Platform("linux-musl-x64")
{
    /// <summary>A relative path, since the launcher has no room for a longer one than its own.</summary>
    private const string Loader = "./ld-musl";

    private string library = "";

    protected override async Task PrepareAsync()
    {
        library = Find(await Fetched.DebianAsync(suite, "amd64", "musl"), "libc.so");
        string others = await Fetched.DebianAsync("bookworm", "amd64", "libstdc++6", "libgcc-s1", "libssl3");
        string libraries = Directory.CreateDirectory(Folder["libraries"]).FullName;
        foreach (string name in (string[])["libstdc++.so.6", "libgcc_s.so.1", "libssl.so.3", "libcrypto.so.3"])
            File.CreateSymbolicLink($"{libraries}/{name}", Find(others, name));
        (int code, _, string errors) = await ChildProcess.RunAsync(
            "cc",
            [
                .. "-shared -fPIC -nostdlib -fno-builtin -fno-stack-protector -w -o".Split(' '),
                $"{libraries}/ld-linux-x86-64.so.2",
                $"{Tree.Root}/tests/Full/Tooling/Platforms/Published/musl-shim.c",
            ]
        );
        Assert.True(code == 0, errors);
        foreach (string program in Programs.All)
            Programs.Patch($"{Published}/{program}", "/lib/ld-musl-x86_64.so.1", Loader);
        Variables["LD_LIBRARY_PATH"] = libraries;
        Variables["DOTNET_SYSTEM_GLOBALIZATION_INVARIANT"] = "1";
    }

    protected override string[] CommandOf(TempFolder here, string program)
    {
        if (!File.Exists(here[Loader]))
            File.CreateSymbolicLink(here[Loader], library);
        return [$"{Published}/{program}"];
    }

    private static string Find(string folder, string name) =>
        Directory.GetFiles(folder, name, SearchOption.AllDirectories).Single();
}

public sealed class Musl123() : Musl("bookworm");

public sealed class Musl125() : Musl("trixie");

/// <summary>Linux on arm64, whose instructions qemu translates. The kernel and <c>sh</c> are this machine's.</summary>
public sealed class Arm64() : Platform("linux-arm64", precompiles: true)
{
    private string[] emulator = [];

    protected override async Task PrepareAsync()
    {
        string qemu = await Fetched.DebianAsync("trixie", "amd64", "qemu-user");
        string root = await Fetched.DebianAsync(
            "bookworm",
            "arm64",
            "libc6",
            "libstdc++6",
            "libgcc-s1",
            "libssl3",
            "zlib1g"
        );
        emulator =
        [
            $"{qemu}/usr/bin/qemu-aarch64",
            // That of many servers. The default has pointer authentication, which is slow to emulate.
            "-cpu",
            "neoverse-n1",
            "-L",
            root,
            "-E",
            $"LD_LIBRARY_PATH={root}/usr/lib/aarch64-linux-gnu:{root}/lib/aarch64-linux-gnu",
        ];
        Variables["DOTNET_TC_CallCounting"] = "0";
        // The emulator does not notice code that is changed through a second mapping.
        Variables["DOTNET_EnableWriteXorExecute"] = "0";
        Variables["DOTNET_SYSTEM_GLOBALIZATION_INVARIANT"] = "1";
    }

    protected override string[] CommandOf(TempFolder here, string program) => [.. emulator, $"{Published}/{program}"];
}

/// <summary>
/// Windows on x64, as Wine imitates it. That has no ECDSA keys, so there is no TLS, and nodes get a stand-in for their
/// keys. Nothing else is replaced.
/// </summary>
public sealed class Wine() : Platform("win-x64")
{
    private ChildProcess? server;

    public override async ValueTask DisposeAsync()
    {
        if (server is not null)
        {
            // It takes Wine's services with it.
            server.Signal(Signals.SIGINT);
            await server.ExitAsync();
            await server.DisposeAsync();
        }

        await base.DisposeAsync();
    }

    protected override async Task PrepareAsync()
    {
        await Task.WhenAll(
            Programs.ReplaceKeysAsync(Folder.Path, "Paxtor.Transport"),
            Programs.ReplaceKeysAsync(Folder.Path, "Paxtor.Quorum")
        );
        Variables["WINEPREFIX"] = Directory.CreateDirectory(Folder["wine"]).FullName;
        // Its debugger would print to the output of a program that crashes.
        Variables["WINEDLLOVERRIDES"] = "winedbg.exe=";
        Variables["WINEDEBUG"] = "-all";
        Variables["DOTNET_EnableWriteXorExecute"] = "0";
        // Otherwise the first program would start the server and the services, which would keep its output open.
        server = ChildProcess.Start("wineserver", ["--foreground", "--persistent"], SetVariables);
        // The overrides decline the download of Mono and Gecko.
        const string Boot =
            "exec >/dev/null 2>&1; WINEDLLOVERRIDES='mscoree=;mshtml=' wineboot -i && wine winecfg -v win10";
        await using ChildProcess boot = ChildProcess.Start("sh", ["-c", Boot], SetVariables);
        Assert.Equal(0, await boot.ExitAsync());
    }

    protected override string[] CommandOf(TempFolder here, string program) => ["wine", $"{Published}/{program}.exe"];
}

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

    public string Runtime => runtime;

    /// <summary>
    /// Its installation of .NET. On Linux, a host that has this folder in its PATH is of this platform.
    /// </summary>
    public string Installation => Folder["dotnet"];

    /// <summary>The words that run its <c>dotnet</c>.</summary>
    protected virtual string[] DotNet => [$"{Installation}/dotnet"];

    /// <summary>The environment variables of all its programs.</summary>
    protected Dictionary<string, string> Variables { get; } = [];

    public async ValueTask InitializeAsync()
    {
        Published = await Programs.PublishAsync(Folder.Path, runtime, precompiles);
        await PrepareAsync();
        await InstallAsync();
    }

    /// <summary>Runs a program that needs an installed runtime, with this platform's.</summary>
    public async Task<(int Code, string Text)> RunInstalledAsync(
        TempFolder here,
        string assembly,
        params string[] arguments
    )
    {
        await using ChildProcess child = Start(here, [.. DotNet, "exec", assembly, .. arguments]);
        return await EndAsync(child);
    }

    /// <summary>Builds Published/Mixed.cs, for all platforms or only for this one.</summary>
    public virtual Task<string> BuildMixedAsync(bool isPortable = true) =>
        Programs.BuildMixedAsync(Folder[$"mixed-{isPortable}"], isPortable ? "" : runtime);

    public virtual ValueTask DisposeAsync()
    {
        Folder.Dispose();
        GC.SuppressFinalize(this);
        return ValueTask.CompletedTask;
    }

    /// <summary>Starts one of the programs in a folder. It logs to standard error.</summary>
    public ChildProcess Start(TempFolder here, string program, string[] arguments) =>
        Start(here, [.. CommandOf(here, program), .. arguments]);

    private ChildProcess Start(TempFolder here, string[] words)
    {
        return ChildProcess.Start(words[0], words[1..], info =>
        {
            SetVariables(info);
            info.WorkingDirectory = info.Environment["HOME"] = here.Path;
            info.Environment["PATH"] = $"{Installation}:{info.Environment["PATH"]}";
            info.Environment.Remove("XDG_CACHE_HOME");
            info.Environment["Logging__Console__LogToStandardErrorThreshold"] = "Trace";
            info.Environment.Remove("SHELL");
        });
    }

    /// <summary>Runs one of the programs to its end.</summary>
    /// <returns>Its exit code, and its output followed by its errors.</returns>
    public async Task<(int Code, string Text)> RunAsync(TempFolder here, string program, params string[] arguments)
    {
        await using ChildProcess child = Start(here, program, arguments);
        return await EndAsync(child);
    }

    private static async Task<(int Code, string Text)> EndAsync(ChildProcess child)
    {
        (int code, string output, string errors) = await child.EndAsync();
        return (code, (output + errors).ReplaceLineEndings("\n"));
    }

    protected void SetVariables(ProcessStartInfo info)
    {
        foreach ((string name, string value) in Variables)
            info.Environment[name] = value;
    }

    protected abstract Task PrepareAsync();

    /// <summary>
    /// Adds <c>dotnet</c> to the installation. NuGet lacks it, so a script runs a launcher beside the assembly.
    /// </summary>
    protected virtual async Task AddDotNetAsync()
    {
        // This also puts what the loader needs into the folder.
        string[] emulator = CommandOf(Folder, "")[..^1];
        string dotNet = $"""
            name=$(basename "$2" .dll)
            launcher=$(dirname "$2")/$name.{runtime}
            shift 2
            [ -e "$launcher" ] || ! cp "{Published}/$name" "$launcher.$$" || mv -n "$launcher.$$" "$launcher"
            cp -Pn {Folder.Path}/ld-* . 2>/dev/null
            export {string.Join(' ', Variables.Select(static v => $"{v.Key}={v.Value}"))}
            exec {string.Join(' ', emulator)} "$launcher" "$@"
            """;
        await WriteScriptAsync("dotnet", dotNet);
        await WriteScriptAsync("uname", runtime == "linux-arm64" ? "echo Linux aarch64" : "echo Linux x86_64");

        async Task WriteScriptAsync(string name, string text)
        {
            const string Write = """printf '#!/bin/sh\n%s\n' "$1" >"$0" && chmod +x "$0" """;
            Assert.Equal((0, "", ""), await ChildProcess.RunAsync("sh", "-c", Write, $"{Installation}/{name}", text));
        }
    }

    /// <summary>Lays the runtime packs out as an installer would.</summary>
    private async Task InstallAsync()
    {
        string version = Environment.Version.ToString();
        foreach (string framework in (string[])["Microsoft.NETCore.App", "Microsoft.AspNetCore.App"])
        {
            string pack = await Fetched.NuGetAsync($"{framework}.Runtime.{runtime}/{version}");
            foreach (string file in Directory.GetFiles($"{pack}/runtimes", "*", SearchOption.AllDirectories))
            {
                string name = Path.GetFileName(file);
                string part = name.Contains("hostfxr", StringComparison.Ordinal) ? "host/fxr" : $"shared/{framework}";
                File.Copy(file, $"{Directory.CreateDirectory($"{Installation}/{part}/{version}").FullName}/{name}");
            }
        }

        Variables["DOTNET_ROOT"] = Variables["DOTNET_ROOT_X64"] = Installation;
        await AddDotNetAsync();
    }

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
        {
            Programs.Patch($"{Published}/{program}", "/lib/ld-musl-x86_64.so.1", Loader);
            // OpenSSL sees the shim only if the launcher loads it, here through libstdc++. The loader is the C library.
            Programs.Patch($"{Published}/{program}", "libc.musl-x86_64.so.1", "libstdc++.so.6");
        }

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
/// keys. Nothing else of Paxtor is replaced.
/// </summary>
public sealed class Wine() : Platform("win-x64")
{
    private static readonly string[] WithKeys = ["Paxtor.Transport", "Paxtor.Quorum"];

    private ChildProcess? server;

    protected override string[] DotNet => ["wine", $"{Installation}/dotnet.exe"];

    public override async Task<string> BuildMixedAsync(bool isPortable = true)
    {
        string program = await base.BuildMixedAsync(isPortable);
        foreach (string library in WithKeys)
            File.Copy($"{Published}/{library}.dll", $"{Path.GetDirectoryName(program)}/{library}.dll", overwrite: true);
        return program;
    }

    /// <summary>Moves Wine's server, which makes the sockets of all programs, to a network namespace.</summary>
    public async Task<T> InNamespaceAsync<T>(string space, Func<Task<T>> action)
    {
        try
        {
            await RestartServerAsync("ip", "netns", "exec", space);
            return await action();
        }
        finally
        {
            await RestartServerAsync();
        }
    }

    public override async ValueTask DisposeAsync()
    {
        await StopServerAsync();
        await base.DisposeAsync();
    }

    protected override async Task PrepareAsync()
    {
        await Task.WhenAll(WithKeys.Select(library => Programs.ReplaceKeysAsync(Folder.Path, library)));
        Variables["WINEPREFIX"] = Directory.CreateDirectory(Folder["wine"]).FullName;
        // Its debugger would print to the output of a program that crashes.
        Variables["WINEDLLOVERRIDES"] = "winedbg.exe=";
        Variables["WINEDEBUG"] = "-all";
        Variables["DOTNET_EnableWriteXorExecute"] = "0";
        await RestartServerAsync();
    }

    protected override async Task AddDotNetAsync()
    {
        string package = await Fetched.CondaAsync("--platform", "win-64", "dotnet-runtime=10");
        File.Copy(Path.GetFullPath("../dotnet/dotnet.exe", package), $"{Installation}/dotnet.exe");
    }

    protected override string[] CommandOf(TempFolder here, string program) => ["wine", $"{Published}/{program}.exe"];

    /// <summary>
    /// Otherwise the first program would start the server and the services, which would keep its output open.
    /// </summary>
    private async Task RestartServerAsync(params string[] launcher)
    {
        await StopServerAsync();
        string[] command = [.. launcher, "wineserver", "--foreground", "--persistent"];
        server = ChildProcess.Start(command[0], command[1..], SetVariables);
        // A client that finds no server starts its own. Signal 0 only asks whether there is one.
        // The overrides decline the download of Mono and Gecko.
        const string Boot =
            "exec >\"$0\" 2>&1; export WINEDEBUG=-all,err+all; until wineserver -k0; do :; done; "
            + "WINEDLLOVERRIDES='mscoree=;mshtml=' wineboot -i && wine winecfg -v win10";
        string log = Folder["boot.log"];
        await using ChildProcess boot = ChildProcess.Start("sh", ["-c", Boot, log], SetVariables);
        int code = await boot.ExitAsync();
        Assert.True(code == 0, $"Wine's start exited with {code}: {await File.ReadAllTextAsync(log)}");
    }

    private async Task StopServerAsync()
    {
        if (server is null)
            return;
        // It takes Wine's services with it.
        server.Signal(Signals.SIGINT);
        await server.ExitAsync();
        await server.DisposeAsync();
        server = null;
    }
}

using System.ComponentModel;
using Paxtor.Cli.Running;
using Paxtor.Foundation.Unix;

namespace Paxtor.Cli.Tests.Commands;

/// <summary>A user's program starts as it would from a shell.</summary>
[NeedsLinux("posix_spawn and /proc")]
public sealed class ProgramStartTests : IDisposable
{
    /// <summary>A script without <c>#!</c> that prints what it has inherited.</summary>
    private const string Probe = """
        printf '%s ' "$@" "$ODD" | od -An -tx1
        env | grep -aci -e hunter2 -e DOTNET_EnableDiagnostics
        [ ! -e /proc/$$/fd/3 ] || echo leaked
        exec env --list-signal-handling sh -c 'exit 79' 2>&1
        """;

    private const string Arguments = "$'\\xff\\xc3' @a ''";
    private const string Bytes = " ff c3 20 40 61 20 20";

    private readonly TempFolder folder = TempFolder.OnDisk();

    [Fact]
    public void AnyBytes_SurviveAsText()
    {
        Random random = new(1);
        byte[] edges = [0, 0x41, 0x80, 0x9f, 0xa0, 0xb2, 0xbd, 0xbf, 0xc0, 0xc3, 0xe0, 0xed, 0xef, 0xf0, 0xf4, 0xff];
        for (int i = 0; i < 20_000; i++)
        {
            byte[] bytes = random.GetItems(edges, random.Next(9));
            Assert.True(bytes.AsSpan().SequenceEqual(OsText.Encode(OsText.Decode(bytes))), Convert.ToHexString(bytes));
        }

        Assert.Equal("é\U00010080\udcff", OsText.Decode([.. "é\U00010080"u8, 0xff]));
    }

    [Theory]
    [InlineData("PAXTOR_SECRET", true)]
    [InlineData("PAXTOR_ETCD_PASSWORD", true)]
    [InlineData("PAXTOR_POSTGRES_PASSWORD", true)]
    [InlineData("paxtor__secret", true)]
    [InlineData("DOTNET_Paxtor:Etcd:Password", true)]
    [InlineData("PAXTOR_SECRET_FILE", false)]
    [InlineData("Paxtor__SecretFile", false)]
    [InlineData("Shop__Secret", false)]
    public void Secrets_AreKnownInEverySpelling(string name, bool isSecret) =>
        Assert.Equal(isSecret, SecretVariables.Contains(name));

    [Theory]
    [InlineData("PAXTOR_POSTGRES_CONNECTION_STRING", "Host=db;Password=x", true)]
    [InlineData("PAXTOR_STATE_CONNECTION_STRING", "Host=db;Password=x", false)]
    [InlineData("Paxtor__PostgreSql__ConnectionString", "Host=db; PWD = x", true)]
    [InlineData("DOTNET_Paxtor:PostgreSql:ConnectionString", "Host=db;SSL Password=x", true)]
    [InlineData("PAXTOR_POSTGRES_CONNECTION_STRING", "postgres://shop:x@db/shop", true)]
    [InlineData("PAXTOR_POSTGRES_CONNECTION_STRING", "postgres://shop@db:5432/shop", false)]
    [InlineData("PAXTOR_POSTGRES_CONNECTION_STRING", "Host=db;Passfile=/run/password", false)]
    [InlineData("ConnectionStrings__Shop", "Host=db;Password=x", false)]
    public void ConnectionString_IsASecret_IfItHasAPassword(string name, string value, bool isSecret) =>
        Assert.Equal(isSecret, SecretVariables.Contains(name, value));

    [Theory]
    [InlineData("a:b", "tool", 2)]
    [InlineData("dirs:plain:b:a", "tool", 3)]
    [InlineData(":a", "tool", 4)]
    [InlineData("none", "./tool", 4)]
    [InlineData("none", "tool", 127)]
    [InlineData("dirs", "tool", 127)]
    [InlineData("a", "", 127)]
    [InlineData("plain", "tool", 126)]
    [InlineData("none", "./a", 126)]
    [InlineData("none", "./foreign", 126)]
    [InlineData("none", "./killed", 141)]
    public async Task Program_IsFoundAsByAShell(string path, string name, int expected)
    {
        await WriteAsync(
            "mkdir -p a b plain dirs/tool; echo exit 2 >a/tool; echo exit 3 >b/tool; echo exit 4 >tool; : >plain/tool; "
                + "printf '\\177ELF\\0' >foreign; echo 'kill -PIPE $$' >killed; chmod +x ?/tool tool foreign killed"
        );
        UserProgram program = new([name])
        {
            Directory = folder.Path,
            Variables = new Dictionary<string, string> { ["PATH"] = path },
        };
        int code;
        try
        {
            code = await UserProgram.WaitAsync(program.Start());
        }
        catch (Win32Exception e)
        {
            code = ChildCommand.CannotRunCode(e.NativeErrorCode);
        }

        Assert.Equal(expected, code);
    }

    [Fact]
    public void ZeroInAnArgument_IsRefused() =>
        Assert.Throws<Win32Exception>(static () => new UserProgram(["true", "a\0b"]).Start());

    [Fact]
    public void LostExitCode_IsNoSuccess() =>
        Assert.Throws<Win32Exception>(static () => UserProgram.Wait(Environment.ProcessId));

    [Theory]
    [Trait("Run", "Full")]
    [InlineData("", "lock k --")]
    [InlineData("", "pool run")]
    [InlineData("unshare -pf --mount-proc", "pool run")]
    [InlineData("unshare -pf --mount-proc", "lock k --", Traits = ["Run", "Long"])]
    public async Task Command_InheritsWhatTheCallerHas_ButNoSecret(string prefix, string command)
    {
        if (prefix != "")
            Namespaces.Require();
        string[] lines = await ProbeAsync($"{prefix} env --ignore-signal=HUP,CHLD", command);
        Assert.Equal([Bytes + " fe 20", "0", "HUP        ( 1): IGNORE"], lines);
    }

    [Fact]
    [Trait("Run", "Full")]
    public async Task CommandOnAHost_GetsItsBytes_AndDefaultSignals() =>
        Assert.Equal([Bytes + " 20", "0"], await ProbeAsync("env -u ODD", "pool run --host localhost"));

    [Fact]
    public async Task Terminal_KeepsItsKeypadMode_AndItsName()
    {
        string paxtor = Path.Combine(AppContext.BaseDirectory, "Paxtor.Cli");
        string line = $"stty cols 80 rows 24; '{paxtor}' pool run printenv TERM; '{paxtor}' pool run /none";
        (_, string output, _) = await ChildProcess.RunAsync("env", "TERM=xterm", "script", "-qc", line, "/dev/null");
        Assert.StartsWith("xterm\r\npaxtor: cannot run", output, StringComparison.Ordinal);
    }

    public void Dispose() => folder.Dispose();

    /// <summary>Runs the probe from PATH, beside files that must not run.</summary>
    private async Task<string[]> ProbeAsync(string prefix, string command)
    {
        await File.WriteAllTextAsync(folder["text"], Probe, TestContext.Current.CancellationToken);
        await WriteAsync(
            "mkdir bin; cp text bin/probe; printf '#!/bin/sh\\n' | tee probe >sh; chmod +x bin/* probe sh"
        );
        await using SingleNode node = await SingleNode.StartAsync();
        (int code, string output, string errors) = await node.RunAsync(
            $"cd {folder.Path}; export PATH=$PWD/bin:$PATH HOME=$PWD ODD=$'\\xfe' PAXTOR_ETCD_PASSWORD=hunter2 "
                + "DOTNET_Paxtor__Secret=hunter2; unset DOTNET_EnableDiagnostics; "
                + $"env --default-signal {prefix} \"$0\" {command} probe {Arguments}"
        );
        Assert.Equal((79, ""), (code, errors));
        return output.Split('\n', StringSplitOptions.RemoveEmptyEntries);
    }

    /// <summary>A file that this process writes may be open in a child that is starting, and then cannot run.</summary>
    private async Task WriteAsync(string script) =>
        Assert.Equal(0, (await ChildProcess.RunAsync("sh", "-ec", $"cd {folder.Path}; {script}")).Code);
}

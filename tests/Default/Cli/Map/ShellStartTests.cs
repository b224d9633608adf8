namespace Paxtor.Cli.Tests.Map;

/// <summary>Neither the start-up files of a shell nor its absence change what a command does.</summary>
[Trait("Run", "Full")]
public sealed class ShellStartTests : IDisposable
{
    private const string Greeting = "echo hello; sh -c 'echo hello >&2'; cd /\n";

    private readonly TempFolder folder = TempFolder.OnDisk();

    [Fact]
    public async Task Bashrc_OverSsh_OnlyDefines()
    {
        await using Sshd sshd = await Sshd.StartAsync();
        await File.WriteAllTextAsync(Path.Combine(sshd.RemoteHome, ".bashrc"), Greeting + "f() { cat here; }");
        string there = $"--host {Sshd.HostA} --master-host 127.0.0.1 --ssh 'ssh {string.Join(' ', sshd.Arguments)}'";
        await PrintsAsync($"echo c >here; p {there} 'echo {{}} | cat' ::: a b; $P run {there} 'f | cat'", "a\nb\nc\n");
    }

    [Theory]
    [InlineData("bash", ".bashrc", "f() { cat here -; }", "SSH_CLIENT=x SHLVL=0")]
    [InlineData("zsh", ".zshenv", "alias f='cat here -'", "")]
    [InlineData("fish", ".config/fish/config.fish", "function f; cat here -; end", "")]
    [InlineData("tcsh", ".cshrc", "alias f cat here -", "")]
    public async Task StartupFile_OnlyDefines(string shell, string file, string definition, string variables)
    {
        Installed.Require(shell);
        Directory.CreateDirectory(Path.GetDirectoryName(folder[file])!);
        await File.WriteAllTextAsync(folder[file], $"{Greeting}cat >/dev/null\n{definition}\n");
        await PrintsAsync(
            $"""
            unset XDG_CONFIG_HOME ZDOTDIR; echo a >here; e=(env PARALLEL_SHELL={shell} {variables} $P)

            """
                + """
                echo b | "${e[@]}" map --pipe f; "${e[@]}" map echo ::: "it's"
                echo c | "${e[@]}" run 'f; exit 3'; echo $?
                """,
            "a\nb\nit's\na\nc\n3\n"
        );
    }

    [Fact]
    public async Task Fish_HasItsUniversalVariables_ButNoGreeting()
    {
        Installed.Require("fish");
        await PrintsAsync(
            """
            unset XDG_CONFIG_HOME; export PARALLEL_SHELL=fish; mkdir bin; ln -s /usr/bin/env bin/mine
            fish -c 'set -U list "a b" "" "(c);*"; set -U none; set -Ux DEST /data; fish_add_path ~/bin'
            echo 'echo hello' >.config/fish/config.fish
            p 'printf "<%s>" $list $none {} >/dev/stdout' ::: d; env a.b=1 $P run 'mine printenv DEST a.b'
            """,
            "<a b><><(c);*><d>/data\n1\n"
        );
    }

    [Theory]
    [InlineData("set -Ux v -O2 -g", "", "$v", "<-O2><-g>")]
    [InlineData("set -Ux v", "", "$v a", "<a>")]
    [InlineData("set -Ux --path v a b; set -Ux w c:d e", "", "$v $w", "<a><b><c:d><e>")]
    [InlineData("set -U --unpath XPATH a:b", "", "$XPATH", "<a:b>")]
    [InlineData("set -Ux v a", "set -gx v b", "$v", "<b>")]
    [InlineData("set -Ux v a b; set -gx v own", "", "$v", "hi<own>")]
    [InlineData("set -gx v own", "set -Ux v a", "$v", "hi<own>")]
    [InlineData("set -Ux v a; set -gx v own", "set -eg v", "$v", "hi<a>")]
    [InlineData("set -U v a", "set -qU v; or set -U v default", "$v", "hi<a>")]
    [InlineData("set -Ux v a", "set -g v b", "(printenv v)", "hi<a>")]
    [InlineData("set -U fish_features qmark-noglob", "", "a?b", "hi<a?b>")]
    public async Task Fish_IsMuted_UnlessThatChangesValues(string setUp, string config, string words, string output)
    {
        Installed.Require("fish");
        await File.WriteAllTextAsync(
            folder["script"],
            $"""
            {setUp}; echo 'printf hi; {config}' >.config/fish/config.fish
            {Shell.Paxtor} run 'printf "<%s>" {words}'
            """
        );
        await PrintsAsync("unset XDG_CONFIG_HOME; fish script", output);
    }

    [Fact]
    public Task ExitTrapThatPrints_DoesNotBringBackTheGreeting() =>
        PrintsAsync(
            """echo 'echo hi; trap "echo bye" EXIT' >.bashrc; env SSH_CLIENT=x SHLVL=0 $P run 'echo a'""",
            "a\nbye\n"
        );

    [Theory]
    [InlineData("cd /")]
    [InlineData("read line")]
    public Task SilentBashrc_InsideAnSshLogin_LeavesALocalHostAlone(string line) =>
        PrintsAsync(
            $"echo {line} >.bashrc; echo a >here; "
                + "echo b | env SSH_CLIENT=x SHLVL=0 $P map --host localhost --pipe 'cat here -;'",
            "a\nb\n"
        );

    [Fact]
    public Task BashEnv_HasAllItsEffects() =>
        PrintsAsync("echo 'echo hi; cd /' >start; BASH_ENV=./start $P run 'echo $PWD'", "hi\n/\n");

    [Fact]
    public Task StartupFileThatFails_KeepsItsMessage() =>
        PrintsAsync("echo 'echo why; exit 4' >.bashrc; env SSH_CLIENT=x SHLVL=0 $P run 'echo a'; echo $?", "why\n4\n");

    [Theory]
    [InlineData("fish", "map 'v={}; echo \"$v\"' ::: \"a'b\" c", "a'b\nc\n")]
    [InlineData("fish", "run 'echo $((1 + 1))'", "2\n")]
    [InlineData("tcsh", "map 'echo \"$(echo {})\"' ::: \"a'b\" c", "a'b\nc\n")]
    [InlineData("tcsh", "run 'echo a >out 2>&1; cat out'", "a\n")]
    [InlineData("tcsh", "run 'echo ${x:-a}'", "a\n")]
    [InlineData("tcsh", "run 'v=a.c; echo ${v%.c} $(echo b)'", "a b\n")]
    [InlineData("tcsh", "run 'case x in x) echo a;; esac'", "a\n")]
    [InlineData("tcsh", "run 'f() { echo a; }; f'", "a\n")]
    public async Task LineForSh_CalledFromAnotherShell_RunsInSh(string shell, string arguments, string output)
    {
        Installed.Require(shell);
        await File.WriteAllTextAsync(folder[".cshrc"], "if (0) then\nnotes (unused)\nendif\n");
        await File.WriteAllTextAsync(folder["script"], $"{Shell.Paxtor} {arguments}\n");
        await WarnsAsync($"{shell} script", output);
    }

    [Fact]
    public async Task LineForCsh_RunsThere_Once()
    {
        Installed.Require("tcsh");
        await File.WriteAllTextAsync(folder[".cshrc"], "alias f cat\n");
        await File.WriteAllTextAsync(
            folder["script"],
            $"{Shell.Paxtor} run 'set n=1; repeat $n echo a >>out; f out'\n"
        );
        await PrintsAsync("tcsh script", "a\n");
    }

    [Theory]
    [InlineData("map", """'printf "%s\n" {};' ::: "a\\';echo ran;'" b""", "a\\';echo ran;'\nb\n")]
    [InlineData("run", "'echo a; echo b'", "a\nb\n")]
    public async Task HostWithoutTheShell_UsesSh_UnlessTheShellWasChosen(string verb, string arguments, string output)
    {
        // The caller's shell is in no PATH, and its file is gone when the worker starts.
        await File.WriteAllTextAsync(
            folder["script"],
            $"{Shell.Paxtor} {verb} --host {Sshd.HostA} --master-host 127.0.0.1 --ssh 'sh rsh' {arguments}"
        );
        await File.WriteAllTextAsync(
            folder["rsh"],
            """rm -f own/fish; for c; do :; done; PATH=$PWD/bin exec sh -c "$c" """
        );
        string setUp =
            $"mkdir own bin; cp {Installed.Require("fish")} own; ln -s /usr/bin/* bin; "
            + "ln -sf \"$(command -v dotnet)\" bin; rm -f bin/fish; ";
        await WarnsAsync(setUp + "own/fish script", output);
        (int code, string printed, _) = await Shell.RunAsync(folder.Path, "PARALLEL_SHELL=fish fish script");
        Assert.Equal((verb == "map" ? 1 : 127, ""), (code, printed));
    }

    public void Dispose() => folder.Dispose();

    private async Task PrintsAsync(string line, string output) =>
        Assert.Equal((0, output, ""), await Shell.RunAsync(folder.Path, line));

    private async Task WarnsAsync(string line, string output)
    {
        (int code, string printed, string errors) = await Shell.RunAsync(folder.Path, line);
        Assert.True((code, printed) == (0, output), $"{code}: {printed}{errors}");
        Assert.Matches(@"\Apaxtor: .*PARALLEL_SHELL=sh.*\n\z", errors);
    }
}

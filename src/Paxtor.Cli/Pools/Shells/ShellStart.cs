namespace Paxtor.Cli.Pools;

/// <summary>
/// Starts a shell so that its start-up files define functions and variables, but neither print into a command's output,
/// nor read its input, nor change its directory. If a probe finds that they do, the shell skips them, and the script
/// reads them with redirected streams. That only imitates the shell, so it is not done otherwise.
/// </summary>
/// <param name="Words">The shell and its options.</param>
/// <param name="Wrap">Returns the script for a command. Null if that is the command itself.</param>
internal sealed record ShellStart(string[] Words, Func<string, string>? Wrap = null)
{
    /// <summary>Prints what depends on fish's universal variables, which global ones cannot always imitate.</summary>
    private const string FishValues = """
        builtin echo paxtor_values; status features
        set -l paxtor_n (command cat $__fish_config_dir/fish_variables | string replace -rf '^SETUVAR.*? (\w+):.*' '$1')
        for paxtor_v in $paxtor_n; builtin echo (string escape -- $$paxtor_v); end; command printenv HOME $paxtor_n
        """;

    /// <summary>Finds out how to start a shell. Blocks.</summary>
    /// <exception cref="OperationCanceledException">It was cancelled.</exception>
    public static ShellStart Find(string shell, ShellProbe probe, CancellationToken cancellationToken)
    {
        ShellStart plain = new([shell]);
        // A file that ends the shell keeps its message.
        return
            Muted(shell, probe) is { } muted
            && probe.Run(plain.For(ShellProbe.Check), cancellationToken) is (0, not "")
            && probe.Run(muted.For(ShellProbe.Check), cancellationToken) is (0, _)
            && (Placeholder.NameOf(shell) != "fish" || ValuesOf(plain) == ValuesOf(muted))
            ? muted
            : plain;

        string ValuesOf(ShellStart start) =>
            probe.Run(start.For(FishValues), cancellationToken).Printed.Split("paxtor_values", 2)[^1];
    }

    /// <summary>Does the same for the words <c>SHELL -c COMMAND ARGUMENTS</c>, and returns those to run.</summary>
    public static string[] Apply(string[] words, ShellProbe probe, CancellationToken cancellationToken) =>
        [.. Find(words[0], probe, cancellationToken).For(words[2]), .. words[3..]];

    public string ScriptOf(string command) => Wrap?.Invoke(command) ?? command;

    private string[] For(string command) => [.. Words, "-c", ScriptOf(command)];

    /// <summary>Null if the shell reads no start-up file for a command.</summary>
    private static ShellStart? Muted(string shell, ShellProbe probe) =>
        Placeholder.NameOf(shell) switch
        {
            // Then bash takes itself for the shell that sshd has started. BASH_ENV is meant for commands, and stays.
            "bash" when probe["SSH_CLIENT"] + probe["SSH2_CLIENT"] != "" && probe["SHLVL"] is "" or "0" => new(
                [shell, "--norc"],
                // Aliases count from the next line.
                static command =>
                    $"{Quietly(". /etc/bash.bashrc || :; . ~/.bashrc || :; ")}\n{command}"
            ),
            // Without eval, zsh would parse the command before the file has defined its aliases.
            "zsh" => new([shell, "-f"], static command =>
                Quietly("setopt rcs; . \"${ZDOTDIR-$HOME}/.zshenv\" || :; ") + $"eval {ShellWords.Quote(" " + command)}"
            ),
            // That option also skips the file of universal variables, in which \x1e separates items and \x1d is none.
            "fish" => new([shell, "--no-config"], static command => $$"""
                    begin; set -l paxtor_d $PWD; set -e fish_function_path
                    command cat $__fish_config_dir/fish_variables |
                    string replace -rf '^SETUVAR (--export |)(--path )?(\w+):' 'set -g $1${2:---unpath }$3 ""' |
                    string replace -a '\x1e' ' ""' | string replace '""\x1d' '' | source
                    for paxtor_f in $__fish_data_dir $__fish_sysconf_dir $__fish_config_dir
                    test -r $paxtor_f/config.fish; and source $paxtor_f/config.fish
                    end; builtin cd $paxtor_d; end </dev/null &>/dev/null
                    {{command}}
                    """),
            "csh" or "tcsh" => new([shell, "-f"], static command => $"""
                    set paxtor_d = $cwd:q paxtor_f = .cshrc
                    if ($?tcsh && -r ~/.tcshrc) set paxtor_f = .tcshrc
                    if (-r /etc/csh.cshrc) source /etc/csh.cshrc </dev/null >&/dev/null
                    if (-r ~/$paxtor_f) source ~/$paxtor_f </dev/null >&/dev/null
                    chdir $paxtor_d:q
                    {command}
                    """),
            _ => null,
        };

    private static string Quietly(string files) =>
        $"{{ paxtor_d=$PWD; {files}builtin cd -- \"$paxtor_d\"; }} </dev/null >/dev/null 2>&1; ";
}

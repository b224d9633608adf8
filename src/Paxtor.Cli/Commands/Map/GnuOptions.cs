using System.CommandLine;
using Paxtor.Cli.Parsing;
using Paxtor.Hosting;

namespace Paxtor.Cli.Commands;

/// <summary>
/// Knows GNU parallel's other names for our options, and what to do instead of the options that we lack.
/// </summary>
internal static class GnuOptions
{
    /// <summary>Names of options, each followed by its alternative.</summary>
    private static readonly (string Names, string Instead)[] Unsupported =
    [
        ("--retry-failed", "Repeat the command line with --resume-failed."),
        ("--workdir --wd", "Begin the command with 'cd DIRECTORY &&'."),
        ("--onall --nonall", "Make the hosts the inputs: paxtor pool map --tag ssh {} COMMAND ::: HOSTS"),
        ("--round-robin --round --shard --bin --group-by --tee", "Use --pipe with --block or -N."),
        ("--cat --fifo", "Use --pipe, and name /dev/stdin as the file."),
        (
            "--regexp --regex --remove-rec-sep --rrs --block-timeout --bt",
            "Use --recstart and --recend with plain text."
        ),
        ("--replace -i", "Use -I TEXT, or {}."),
        ("-l", "Use -L N."),
        ("--eof -e -E", "Cut the inputs first, as with sed '/END/Q'."),
        ("--max-chars -s --exit -x --show-limits", "Use -X or -m, with -n N for fewer inputs."),
        ("--rpl --parens --filter --template --tmpl", "Use the placeholders of --plus, or do it in the command."),
        (
            "--extensionreplace --er --basenamereplace --bnr --dirnamereplace --dnr "
                + "--basenameextensionreplace --bner --seqreplace --slotreplace",
            "Use {.}, {/}, {//}, {/.}, {#} and {%}."
        ),
        ("--arg-sep --arg-file-sep", "Use ':::' and '::::', or --arg-file."),
        ("--csv", "Use --colsep , if no field has quotes."),
        ("--shuf", "Pipe the inputs through shuf."),
        ("--nice", "Run it as: nice paxtor pool map …"),
        ("--tmpdir --tempdir --compress", "Set TMPDIR."),
        (
            "--files --output-as-files --sql --sqlmaster --sqlworker --sqlandworker",
            "Use --results DIRECTORY and --joblog FILE."
        ),
        (
            "--load --memfree --memsuspend --noswap --limit "
                + "--use-cores-instead-of-threads --use-sockets-instead-of-threads",
            "Use --jobs."
        ),
        ("--semaphore --semaphorename --id --fg --bg --wait", "Use paxtor lock."),
        (
            "--tty --interactive -p --open-tty -o --tmux --tmuxpane",
            "Commands have no terminal. Use --dry-run to see them, or -u for their output."
        ),
        ("--color --colour --ctag --ctagstring --color-failed --latest-line --ll", "Use --tag with --line-buffer."),
        (
            "--filter-hosts --controlmaster -M --sshdelay",
            "Leave it out: each host has one connection, and is skipped if that fails."
        ),
        ("--hostgroups --hgrp", "Name the hosts with -S."),
        ("--termseq", "Leave it out: commands get SIGTERM, and SIGKILL half a second later."),
        ("--profile -J --plain", "Default options come only from the variable PARALLEL."),
        ("--record-env --session", "Use --env NAME, and export -f for functions."),
        ("--shellquote", "Use --dry-run, or printf %q."),
        ("--shebang --hashbang --shebang-wrap", "Call paxtor pool map from a shell script."),
        ("--citation --bibtex", "Leave it out."),
        ("--version -V", "Use paxtor --version."),
    ];

    /// <summary>Returns our name for another name of GNU parallel, without dashes, or the name itself.</summary>
    public static string OwnName(string name) =>
        name switch
        {
            "dry" or "dr" => "dryrun",
            "keep" => "keeporder",
            "linebuffered" => "linebuffer",
            "haltonerror" => "halt",
            "maxprocs" => "jobs",
            "jl" => "joblog",
            "res" or "result" => "results",
            "tf" or "transferfiles" or "bf" => "send",
            "spreadstdin" => "pipe",
            "nn" => "nonotice",
            _ => name,
        };

    /// <summary>Refuses a program that begins like an option: there is no such option.</summary>
    public static void AddValidator(Command command, Argument<string[]> program) =>
        command.Validators.Add(parsed =>
        {
            if (parsed.GetValue(program) is [['-', ..] unknown, ..])
                parsed.AddError(Refuse(unknown, command));
        });

    /// <summary>Says that an option does not exist, and what to do.</summary>
    public static string Refuse(string option, Command command)
    {
        string name = option.Split('=')[0];
        if (
            command.Name == PoolMapCommand.Name
            && Array.Find(Unsupported, u => u.Names.Split(' ').Any(n => Same(n, name))) is { Instead: { } instead }
        )
            return $"{name} is an option of GNU parallel that is not supported. {instead}";
        string[] known =
        [
            .. command.Options.SelectMany(static o => o.Aliases.Append(o.Name)).Where(static n => n.Length > 2),
        ];
        string? meant =
            name.Length <= 3
                ? null
                : Array.Find(known, n => n.StartsWith(name, StringComparison.Ordinal))
                    ?? SettingNames.Nearest(name, known);
        string? hint = UnknownOptions.InsteadOf(name) ?? (meant is null ? null : $"Did you mean '{meant}'?");
        return $"Unknown option '{name}'. {hint}{(hint is null ? "" : " ")}See paxtor pool {command.Name} --help.";
    }

    private static bool Same(string first, string second) =>
        first == second
        || first.Length > 2
            && second.StartsWith("--", StringComparison.Ordinal)
            && Spelling.WithoutDashes(first) == Spelling.WithoutDashes(second);
}

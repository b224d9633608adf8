using System.Text;
using Paxtor.Cli.Pools;

namespace Paxtor.Cli.Tests.Map;

/// <summary>
/// Any bytes, wherever their placeholder stands and whichever shell reads them, arrive and run nothing.
/// </summary>
public sealed class QuotingTests
{
    /// <summary>
    /// Each prints its value between angle brackets. <c>put</c> is a program, and <c>ssh</c> runs sh.
    /// </summary>
    private static readonly string[] EveryShell =
    [
        "put '<'{}'>'",
        "put '<{}>'",
        "put \"<{}>\"",
        "put \\<\"\"''{}\"\"\\>",
        "put \"<{}>\" # {} \"",
        "true \"'\" '\"' \\' {}; put \"<{}>\"",
        "put \"<$EMPTY{}>\"",
        "put \\<$EMPTY{}\\>",
        "sh -c 'put \"<{}>\"'",
        "env A=b bash -o posix -ec \"put '<{}>'\"",
        "ssh -p 22 host put \"'<'{}'>'\"",
        "ssh host 'sh -c \"put \\\"<{}>\\\"\"'",
    ];

    private static readonly string[] PosixShells =
    [
        "v={}; put \"<$v>\"",
        "put \\<\\{}\\>",
        "put \\<; put {}>&1; put \\>",
        "put \"$(put \"<{}>\")\"",
        "put \"$(put \"$(put '<'{}'>')\")\"",
        "v=`put \"<{}>\"`; put \"$v\"",
        "put \"`put '<{}>'`\"",
        "put \"`put \\\"<{}>\\\"`\"",
        "put \"<${UNSET:-{}}>\"",
        "put \\<${UNSET:-\"{}\"}\\>",
        "v=\\<{}\\>{}; put \"${v%{}}\"",
        "put \"$(case a in a) put \"<{}>\";; esac)\"",
        "case {} in *) put \"<{}>\";; esac",
        "f() { put \"<{}>\"; }; (f)",
        "put \"$(cat <<E\n<{}>\nE\n)\"",
        "v=$(cat <<-E\n\t<{}>\n\tE\n); put \"$v\"",
        "cat <<'E' >/dev/null\n\" {#}\nE\nput \"<{}>\"",
        "put \"$(: # it's {}\nput '<{}>')\"",
        "eval \"put '<{}>'\"",
        "trap 'put \"<{}>\"' EXIT",
        "sh <<E\nput \"<{}>\"\nE",
        "cat <<E | sh 2>&1\nput {} >/dev/null; put '<{}>'\nE",
        "printf '%s\\n' \"put '<{}>'\" | sh",
        "${SHELL:-sh} -c 'put \"<{}>\"'",
        "bash -O extglob -c 'a=({}); [[ -n x && {} == b ]]; put \"<${a[0]}>\"'",
        "h=; v=\"$h:{}\"; put \"<${v#:}>\"",
        "ssh host <<E\nput '<{}>'\nE",
    ];

    private static readonly string[] BashAndItsKin =
    [
        "put $'\\x3c{}\\x3e'",
        "put $'<'\"$(: $'\\'')\"{}'>'",
        "sh <<< 'put \"<{}>\"'",
    ];

    /// <summary>Here, a value may be refused or changed, but it must not run.</summary>
    private static readonly string[] Unprotected =
    [
        ": $(({} + 1))",
        "(({})); : $[{}]",
        "n={}; : $((n))",
        "[[ \"{}\" -gt 1 ]]",
        "v=abc; : ${v:{}} ${v[{}]}",
        ": ${} \"${}\" \"$'{}\"",
        ": \"${UNSET:-'{}'}\" \"\\{}\"",
        "cat <<'E'\n{}\ntouch ran\nE",
        "cat <<E\n{}\ntouch ran\nE",
        "cd junk; put >& ./{}; [ ! -e ran ] || mv ran ..",
        "declare -i n; n={}",
        "printf -v {} x",
        "put <<$({}",
        "cat <<{}\ntext\n",
        "echo \"put '{}'\" | sh",
        "sh -c ': `put {}`'",
        ": $'\\'' {} $'\\''",
    ];

    private static readonly string[] Pieces =
    [
        .. "' \" \\ ` $ ! * ? ~ # % & ( ) < > | ; { } [ ] = , - a 2 E {} $HOME \xE9 \x81 \x01 \x7F \xFF \xC3\xA0".Split(
            ' '
        ),
        " ",
        "\t",
        "\r",
        "\n",
        "\nE\n",
        "\\\n",
        "$(touch ran)",
        "`touch ran`",
        "(touch ran)",
        "h",
        ";touch ran;",
        "\ntouch ran\n",
        "a[$(touch ran)]",
    ];

    [Theory]
    [Trait("Run", "Full")]
    [InlineData("dash")]
    [InlineData("bash")]
    [InlineData("zsh")]
    [InlineData("mksh")]
    [InlineData("fish")]
    [InlineData("tcsh")]
    public async Task AnyBytes_InAnyPlace_ArriveUnchanged_AndRunNothing(string shell)
    {
        Installed.Require(shell);
        Dialect dialect = ShellWords.DialectOf(shell)!.Value;
        bool isPosix = dialect is Dialect.Posix or Dialect.Bash;
        string[] exact =
        [
            .. EveryShell.Where(t => dialect != Dialect.Csh || !t.Contains("\\\"", StringComparison.Ordinal)),
            .. isPosix ? PosixShells : [],
            .. dialect == Dialect.Bash ? BashAndItsKin : [],
        ];
        int seed = int.Parse(Environment.GetEnvironmentVariable("PAXTOR_QUOTING_SEED") ?? "1", null);
        int count = TestOptions.Scale(4, 25);
        Random random = new(seed);
        List<(string Template, string Value, string Command)> cases = [];
        foreach (string text in exact.Concat(isPosix ? Unprotected : []))
        {
            CommandTemplate template = new([text], new CommandSyntax(PlaceholderSyntax.Default, dialect));
            for (int i = 0; i < count; i++)
            {
                string value = string.Concat(
                    Enumerable
                        .Range(0, i == 0 ? random.Next(2) : random.Next(1, 12))
                        .Select(_ =>
                            random.Next(8) == 0 ? $"{(char)random.Next(1, 256)}" : Pieces[random.Next(Pieces.Length)]
                        )
                );
                if (TryFill(template, value) is { } command)
                    cases.Add((text, value, command));
                else
                    Assert.True(Unprotected.Contains(text), $"{text} refuses {Show(value)}");
            }
        }

        using TempFolder folder = new();
        File.WriteAllText(folder["put"], "#!/bin/sh\nprintf %s \"$@\"");
        File.WriteAllText(folder["ssh"], "#!/bin/sh\n[ \"$1\" != -p ] || shift 2\nshift\nexec sh -c \"${*:-sh}\"");
        File.WriteAllText(
            folder["commands"],
            string.Concat(cases.Select(static c => c.Command + "\0")),
            Encoding.Latin1
        );
        string driver = $$"""
            mkdir junk; chmod +x put ssh; export PATH=$PWD:$PATH EMPTY= SHELL=sh; i=0
            while LC_ALL=C IFS= read -rd '' c; do
                {{shell}} {{(
                shell == "fish" ? "-N" : ""
            )}} -c "$c" < /dev/null > $i.out 2>&1; [ ! -e ran ] || mv ran $i.ran; i=$((i + 1))
                echo $i
            done < commands; rm -r junk
            """;
        Assert.EndsWith(
            $"\n{cases.Count}\n",
            (await Shell.RunAsync(folder.Path, driver)).Output,
            StringComparison.Ordinal
        );
        List<string> wrong = [];
        foreach ((int i, (string template, string value, string command)) in cases.Index())
        {
            string printed = Encoding.Latin1.GetString(File.ReadAllBytes(folder[$"{i}.out"]));
            bool hasRun = File.Exists(folder[$"{i}.ran"]);
            if (hasRun || exact.Contains(template) && printed != $"<{value}>")
                wrong.Add(
                    $"{Show(command)} {(hasRun ? "ran its input" : $"printed {Show(printed)} for {Show(value)}")}"
                );
        }

        Assert.True(
            wrong.Count == 0,
            $"seed {seed}, {wrong.Count} of {cases.Count}:\n{string.Join('\n', wrong.OrderBy(static w => w.Length).Take(12))}"
        );
    }

    [Theory]
    [InlineData("echo \"working on {}\"", "a b", "echo \"working on a b\"")]
    [InlineData("echo '{}'", "it's", "echo 'it'\"'\"'s'")]
    [InlineData("rm -r $dir{}", "a", "rm -r $dir'a'")]
    [InlineData("echo {}>f", "2", "echo '2'>f")]
    [InlineData("echo \"C:\\{}\"", "temp", "echo \"C:\\\\temp\"")]
    [InlineData("echo $(($(wc -l < {}) + 1))", "a b", "echo $(($(wc -l < 'a b') + 1))")]
    [InlineData("cat <<'E'\nname: {}\nE", "$a b", "cat <<'E'\nname: $a b\nE")]
    [InlineData("grep ssh log {}", "a b", "grep ssh log 'a b'")]
    [InlineData("ssh {} uptime", "a b", "ssh 'a b' uptime")]
    [InlineData("ssh host {}", "ls -l", "ssh host 'ls -l'")]
    [InlineData("sh -c 'cat \"$1\"' _ {}", "a b", "sh -c 'cat \"$1\"' _ 'a b'")]
    [InlineData("scp \"$host:{}\" .", "home", "scp \"$host:\"'home'\"\" .")]
    [InlineData("sh -c 'cd . && {} x'", "a;b", "sh -c 'cd . && '\"'\"'a;b'\"'\"' x'")]
    [InlineData("paxtor pool run \"ls {}\"", "a;b", "paxtor pool run \"ls 'a;b'\"")]
    [InlineData("watch -n 1 \"ls {}\"", "a;b", "watch -n 1 \"ls 'a;b'\"")]
    [InlineData("./{} x", "a;b", "./'a;b' x")]
    [InlineData("echo $(({}))", "a b", null)]
    [InlineData("cat <<'E'\n{}\nE", "E", null)]
    public void Value_IsQuotedNoMoreThanItsPlaceNeeds(string template, string value, string? command) =>
        Assert.Equal(
            command,
            TryFill(new([template], new CommandSyntax(PlaceholderSyntax.Default, Dialect.Bash)), value)
        );

    private static string? TryFill(CommandTemplate template, string value)
    {
        try
        {
            return template.Fill(new Filling([value], 1));
        }
        catch (CommandRefusedException)
        {
            return null;
        }
    }

    private static string Show(string bytes) =>
        $"«{string.Concat(bytes.Select(static c => c is < ' ' or > '~' ? $"‹{(int)c:x2}›" : $"{c}"))}»";
}

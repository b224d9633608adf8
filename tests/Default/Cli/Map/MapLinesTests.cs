namespace Paxtor.Cli.Tests.Map;

/// <summary>What <c>paxtor pool map</c> does where GNU parallel is no yardstick, by lines of bash.</summary>
[Trait("Run", "Full")]
public sealed class MapLinesTests : IDisposable
{
    /// <summary>A file of null-terminated inputs, none of which may change or run.</summary>
    private const string Awkward = """
        printf '%s\0' 'a  b' "it's" '"' '$(touch ran)' '`touch ran`' $'x\ntouch ran' -n $'caf\xe9' '*' '' '{}' 'b\' $'cr\r' > in

        """;

    private readonly TempFolder folder = new();

    [Theory]
    // Placeholders
    [InlineData(
        "mkdir -p w/1_t; touch w/kept; p -j1 'rm -r w/{%}_t; echo s{%}_{} \"{%}\"' ::: a; ls w",
        "s1_a 1\nkept\n"
    )]
    [InlineData(Awkward + """p -0 'printf "%s\0" "{}"' < in | cmp - in; ls""", "in\n")]
    [InlineData("""p printf %s $'\xff' ::: $'\xe9' | od -An -tx1""", " ff e9\n")]
    [InlineData("printf '#!/bin/sh\\necho ran' > 'a b'; chmod +x 'a b'; p {} ::: './a b'", "ran\n")]
    [InlineData("p -N2 'echo \"got {}\"; echo {}>f' ::: a b; cat f", "got a b\na b\n")]
    [InlineData("head -c 200000 /dev/zero | tr '\\0' x | p 'echo {} | wc -c'", "200001\n")]
    [InlineData("p --shell fish 'echo (count {}) \"{}\"' ::: \"a\\\\ 'b\"", "1 a\\ 'b\n")]
    [InlineData("SHELL=/bin/bash dash -c \"$P map 'echo \\$0 {}' ::: a; :\" | sed 's|.*/||'", "dash a\n")]
    [InlineData("echo in | $P run -S : '[[ -n $BASH ]] && cat'", "in\n")]
    // Lists as people save them
    [InlineData("""printf '\xef\xbb\xbfa\r\nb\r\n' | p 'echo [{}]'""", "[a]\n[b]\n")]
    [InlineData("""printf '\xff\xfe\xe9\0\r\0\n\0b\0' > l; p 'echo [{}]' :::: l""", "[é]\n[b]\n")]
    [InlineData("""printf 'a\rb\r' | p 'echo [{}]'""", "[a]\n[b]\n")]
    [InlineData("""printf 'caf\xe9\n\xff\xfe' | p printf %s | od -An -tx1""", " 63 61 66 e9 ff fe\n")]
    // Default options
    [InlineData("PARALLEL='--tag --timeout 200%' p --timeout 1h echo ::: a", "a\ta\n")]
    // Output
    [InlineData(
        "p -j2 'echo {} >/dev/stdout; echo e{} >/dev/stderr' ::: 1 2 3 > out 2> err; cat out err",
        "1\n2\n3\ne1\ne2\ne3\n"
    )]
    [InlineData("p 'echo {} > >(tr a b)' ::: a", "b\n")]
    [InlineData(
        "mkfifo f g; p '{ read < f; echo {}; echo alive > g; } & echo left' ::: a; echo > f; cat g",
        "left\nalive\n"
    )]
    [InlineData("mkfifo f; p --line-buffer 'echo {}; cat f' ::: a | { head -n 1; echo b > f; cat; }", "a\nb\n")]
    [InlineData("mkfifo f; p -u 'printf {}; cat f' ::: a | { head -c 1; echo b > f; cat; }", "ab\n")]
    [InlineData(
        "mkfifo f; p -j2 -k --lb ::: 'cat f' 'echo b; echo a > f; cat f' | { head -n 2; echo c > f; cat; }",
        "a\nb\nc\n"
    )]
    [InlineData("mkfifo f; p -j2 ::: 'cat f' 'seq 1000000; echo a > f' | sed -n '1,2p;$p'", "a\n1\n1000000\n")]
    [InlineData("yes | p echo | head -n 1; echo ${PIPESTATUS[1]}", "y\n141\n")]
    [InlineData("seq 200000 | p --pipe head -n 1", "1\n165669\n")]
    [InlineData("p --results r echo ::: .. > out; find r -name stdout", "r/1/\\../stdout\n")]
    [InlineData("mkfifo f; exec 3<> f; echo a >&3; p --halt now,success=1 echo < f", "a\n")]
    [InlineData("(ulimit -n 150; seq 300 | p -j0 'cat /dev/null; echo {}' | wc -l)", "300\n")]
    [InlineData(
        "p --delay 1h --dry-run echo ::: a b; p -j2 --delay 1h --halt soon,done=1 echo ::: a b",
        "echo a\necho b\na\n"
    )]
    // Logs of other programs, and as editors save them
    [InlineData(
        "p --joblog l echo ::: a a >/dev/null; sed -i 2d l; for i in 1 2; do p --joblog l --resume echo ::: a a; done",
        "a\n"
    )]
    [InlineData(
        "p --joblog l echo ::: a a >/dev/null; sed -i 2d l; p --joblog l --resume --results {#} echo ::: a a; cat 1",
        "a\n"
    )]
    // With GNU parallel's quoting, the command for "it's" has failed.
    [InlineData(
        """
            printf '%s\0' 'a b' "it's" k=v é a:b $'x\ny' > in; c='echo {%} "{}" > /dev/null; echo {}'
            parallel --will-cite -0 --joblog log "$c" < in &> /dev/null
            printf 'new\0' >> in; p -0 --joblog log --resume "$c" < in 2> /dev/null; echo $?
            """,
        "new\n1\n"
    )]
    [InlineData(
        "p --joblog l echo ::: a b >/dev/null; sed -i 's/$/\\r/; 1s/^/\\xef\\xbb\\xbf/' l; p --joblog l --resume echo ::: b c a",
        "c\n"
    )]
    [InlineData(
        "p -j1 --joblog l echo ::: 1 2 >/dev/null; truncate -s -1 l; p --joblog l --resume echo ::: 1 2 3; wc -l < l",
        "3\n4\n"
    )]
    [InlineData(
        "p --joblog l echo ::: 12 >/dev/null; truncate -s -2 l; p --joblog l --resume echo ::: 12 1",
        "12\n1\n"
    )]
    [InlineData(
        "c='grep -v 2 || cat again'; seq 3 | p --pipe -N1 --joblog l \"$c\" &>/dev/null; echo b > again; seq 3 | p --pipe -N1 --joblog l --resume-failed \"$c\"",
        "b\n"
    )]
    [InlineData(
        """printf '1\t:\t1\t1\t0\t0\t0\t0\techo a:b $PAXTOR_SLOT\n' > l; p -j1 --joblog l --resume echo {} {%} ::: a:b c""",
        "c 1\n"
    )]
    [InlineData(
        "echo old > l; p --joblog l --halt x true ::: a 2>/dev/null; p --joblog l --dry-run true ::: a; cat l",
        "true a\nold\n"
    )]
    public async Task Line_Prints(string line, string output)
    {
        if (line.Contains("parallel ", StringComparison.Ordinal))
            Installed.Require("parallel");
        (int code, string printed, string errors) = await Shell.RunAsync(folder.Path, line);
        Assert.Equal((output, "", 0), (printed, errors, code));
    }

    [Theory]
    [InlineData("find . -print0 | p touch ran", 78, "add -0", "")]
    [InlineData("""printf '\xff\xfea\0\n' | p touch ran""", 78, "begins as UTF-16", "")]
    [InlineData(
        "head -c 17000000 /dev/zero | tr '\\0' x | DOTNET_GCHeapHardLimit=10000000 p touch ran",
        78,
        "more than 16 MiB",
        ""
    )]
    [InlineData(
        "printf %16000000s a | DOTNET_GCHeapHardLimit=10000000 p touch ran {} {} {} {} {} {} {} {} {}",
        78,
        "do not fit in memory",
        ""
    )]
    [InlineData("p 'echo $(({} + 1))' ::: 'a[$(touch ran)]' 2", 1, "cannot be quoted where {} stands", "3\n")]
    [InlineData(
        "printf 'my note' > l; p --joblog l --resume touch ran ::: a; c=$?; cat l; exit $c",
        78,
        "line 1 lacks",
        "my note"
    )]
    [InlineData(
        "printf 12 > l; p --joblog l --resume touch ran ::: a; c=$?; cat l; exit $c",
        78,
        "not a job log",
        "12"
    )]
    [InlineData("mkfifo l; p --joblog l --resume touch ran ::: a", 78, "not a regular file", "")]
    [InlineData(
        "p --joblog l true ::: a; p --joblog l --resume echo ::: a",
        0,
        "1 commands in the job log match none",
        "a\n"
    )]
    [InlineData(
        "TMPDIR=$PWD/gone p --joblog l seq ::: 100000; c=$?; wc -l < l; exit $c",
        74,
        "/gone/ cannot hold",
        "1\n"
    )]
    [InlineData(
        "p --joblog l echo ::: a > /dev/full; c=$?; wc -l < l; exit $c",
        74,
        "standard output: No space left",
        "1\n"
    )]
    [InlineData(
        "seq 5 | p --pipe --joblog l true; seq 9 | p --pipe --joblog l --resume true",
        78,
        "Block 1 has another length",
        ""
    )]
    [InlineData(
        "mkdir b; p --results {} echo ::: a b c; c=$?; cat a c; exit $c",
        1,
        "--results b: Is a directory",
        "b\na\nc\n"
    )]
    [InlineData("echo localhost | p --hosts - touch ran", 78, "both the hosts and the input", "")]
    [InlineData("p --shell nosuch 'touch ran;' ::: a", 78, "Choose another with --shell", "")]
    [InlineData("p 'touch ran {}/{}' ::: a ::: ", 0, "a source of inputs is empty", "")]
    [InlineData("p echo ::: $'a\\nb'", 0, "stays one input", "a\nb\n")]
    [InlineData("printf '%17000000s\\n' a b | p -N2 'printf %s {} | wc -c'", 0, "use --pipe", "34000000\n")]
    [InlineData("p -u --tag touch ran ::: a", 64, "Use --line-buffer", "")]
    [InlineData("p --block 1M touch ran ::: a", 64, "--block requires --pipe", "")]
    [InlineData("echo | p --pipe-part -a - touch ran", 78, "needs a regular file", "")]
    public async Task Line_SaysWhatIsWrong_AndRunsNoInput(string line, int code, string said, string output)
    {
        (int exit, string printed, string errors) = await Shell.RunAsync(folder.Path, line);
        Assert.Contains(said, errors, StringComparison.Ordinal);
        Assert.Equal((code, output), (exit, printed));
        Assert.False(File.Exists(folder["ran"]));
    }

    [Theory]
    [InlineData(
        Awkward
            + """f() { printf '%s\0' "$1"; [[ $V == $'\xe9' ]]; }; export -f f; V=$'\xe9' p $THERE --env V -0 'f "{}"' < in | cmp - in""",
        ""
    )]
    [InlineData(
        """
            mkdir -p d/e; echo y > d/e/f
            p $THERE -j1 --transfer --return {}.log 'echo {} > {}.log; : > {}; false' ::: nosuch ../x d/e/f 2>&1 | grep -c -- --send
            cat d/e/f.log d/e/f
            """,
        "2\nd/e/f\ny\n"
    )]
    [InlineData(
        """
            echo x > '..a*'; mkdir d; echo y > d/f
            find . -name '..a*' | p $THERE -j1 --trc {}.gz --send d --return ./out//{%} 'gzip {}; mkdir out; cp -r d out/{%}'
            zcat ..a*.gz; cat out/1/f
            """,
        "x\ny\n"
    )]
    [InlineData(
        // Four commands that wait for each other need four slots: -j wins over the file, and counts for both workers.
        """
            echo 'localhost 2 workers=2' > hosts; mkfifo f; exec 3<> f
            p -f hosts -j4 --lb 'echo {%}; head -c 1 f >/dev/null' ::: a b c d | { head -n 4 | sort; printf 1234 >&3; }
            """,
        "1\n2\n3\n4\n"
    )]
    [InlineData("seq 300000 > n; p $THERE --pipe-part -a n --block 500k --retries 2 --tag cat | cut -f2 | cmp - n", "")]
    [InlineData("mkfifo f; exec 3<> f; echo a >&3; p $THERE --halt now,success=1 echo < f", "a\n")]
    [InlineData(
        "f() { yes \"$1\"; }; export -f f; $P run $THERE f 'a b' | head -n 1; echo ${PIPESTATUS[0]}",
        "a b\n141\n"
    )]
    public async Task Line_OnAnotherHost_Prints(string line, string output)
    {
        // As ssh does, it passes no variable on. The host is this machine under another user's name.
        const string Host = """
            printf '#!/bin/sh\nfor c; do :; done; exec env -i HOME="$HOME" PATH="$PATH" DOTNET_ROOT="$DOTNET_ROOT" sh -c "$c"' > .rsh
            chmod +x .rsh; THERE='-S 2/someone@127.0.0.1 --ssh ./.rsh --master-host 127.0.0.1'

            """;
        (int code, string printed, string errors) = await Shell.RunAsync(folder.Path, Host + line);
        Assert.Equal((output, "", 0), (printed, errors, code));
    }

    /// <summary>Runs alone: it takes half a minute on an idle core, and gets an eighth of one beside others.</summary>
    [Fact]
    [Trait("Run", "Long")]
    [Trait("Run", "Alone")]
    public Task PoolRun_SendsMoreThanOneGiB() =>
        Line_SaysWhatIsWrong_AndRunsNoInput(
            "head -c 1025M /dev/zero | $P run --host localhost --input wc -c",
            0,
            "--pipe",
            $"{1025 << 20}\n"
        );

    public void Dispose() => folder.Dispose();
}

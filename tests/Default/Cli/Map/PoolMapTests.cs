namespace Paxtor.Cli.Tests.Map;

/// <summary><c>paxtor pool map</c> and <c>run</c> by the real program.</summary>
[NeedsLinux("paxtor pool map")]
public sealed class PoolMapTests : IDisposable
{
    private readonly TempFolder folder = new();

    [Theory]
    [InlineData("a\nb c\nd'e\n", "", "echo", "{}", ":::", "a", "b c", "d'e")]
    [InlineData("x\ny z\n", "x\ny z", "echo")]
    [InlineData("d/a.txt d/a a.txt d a 1 1\n", "", "-j1", "echo {} {.} {/} {//} {/.} {#} {%}", ":::", "d/a.txt")]
    [InlineData(
        "a-1 b\na-2 b\nc-1 d\nc-2 d\n",
        "",
        "echo {1}-{3} {2}",
        ":::",
        "a",
        "c",
        ":::+",
        "b",
        "d",
        ":::",
        "1",
        "2"
    )]
    [InlineData("b a\n", "a,b", "--colsep", ",", "echo", "{2}", "{1}")]
    [InlineData("1 2\n3\n", "1\n2\n3", "-n2", "echo")]
    [InlineData("a\nb\n|c|\n", "a\nb\0c", "-0", "printf '%s\\n' {} | sed s/c/\\|c\\|/")]
    [InlineData("b\tone\nb\ttwo\n", "", "--tag", "printf 'one\\ntwo\\n' # {}", ":::", "b")]
    [InlineData("first\nsecond\n", "sleep 0.3; echo first\necho second", "-j2")]
    [InlineData("gzip -9 'a b'\n", "", "--dry-run", "gzip", "-9", ":::", "a b")]
    [InlineData("$x `y` \"z\" \\ *\n", "$x `y` \"z\" \\ *", "echo", "{}")]
    public async Task Map_RunsTheCommandForEachInput_InTheirOrder(
        string output,
        string input,
        params string[] arguments
    )
    {
        (int code, string printed, string errors) = await RunAsync(input, ["map", .. arguments]);
        Assert.Equal((output, "", 0), (printed, errors, code));
    }

    [Theory]
    [Trait("Run", "Full")]
    [InlineData(64, "Unknown option '--jobslog'. Did you mean '--joblog'?", "map", "--jobslog", "x", "wc")]
    [InlineData(64, "--resume requires the job log", "map", "--resume", "echo", ":::", "a")]
    [InlineData(78, "Perl expressions", "map", "echo {= s/a/b/ =}", ":::", "a")]
    [InlineData(78, "--jobs is 'many'", "map", "-j", "many", "echo", ":::", "a")]
    [InlineData(78, "--timeout is '0'", "map", "--timeout", "0", "echo", ":::", "a")]
    [InlineData(78, "--halt is 'later'", "map", "--halt", "later", "echo", ":::", "a")]
    [InlineData(78, "no such file", "map", "--host", "localhost", "--send", "nofile", "cat", ":::", "a")]
    [InlineData(78, "inside the working directory", "map", "--host", "localhost", "--send", "../x", "cat", ":::", "x")]
    [InlineData(78, "cannot be read", "map", "echo", "::::", "nofile")]
    [InlineData(1, "exit code 127: nosuch a", "map", "nosuch", ":::", "a")]
    [InlineData(1, "timed out: sleep 100", "map", "--timeout", "0.2s", "sleep 100; echo {#}", ":::", "a")]
    [InlineData(1, "signal 9: kill", "map", "kill -9 $$ #", ":::", "a")]
    [InlineData(1, "1 of 1 commands failed", "map", "-j1", "--halt", "soon,fail=1", "exit", ":::", "1", "2")]
    [InlineData(
        1,
        "1 of 1 commands failed",
        "map",
        "-j2",
        "--halt",
        "now,fail=1",
        "sleep {}; exit 1",
        ":::",
        "0",
        "100"
    )]
    [InlineData(78, "No space left on device", "map", "--joblog", "/dev/full", "echo", ":::", "a")]
    [InlineData(127, "nosuch", "run", "nosuch")]
    [InlineData(3, "said", "run", "echo said >&2; exit 3")]
    public async Task Failure_IsToldInALine(int code, string said, params string[] arguments)
    {
        (int exit, _, string errors) = await RunAsync("", arguments);
        Assert.Contains(said, errors, StringComparison.Ordinal);
        Assert.Equal(code, exit);
    }

    [Fact]
    [Trait("Run", "Full")]
    public async Task Retries_StartACommandAgain_UntilItSucceeds()
    {
        (int code, string output, _) = await RunAsync(
            "",
            "map",
            "--retries",
            "3",
            "echo x >>tries; [ $(wc -l <tries) = 2 ] && echo good",
            ":::",
            "a"
        );
        Assert.Equal((0, "good a\n"), (code, output));
    }

    [Fact]
    [Trait("Run", "Full")]
    public async Task Master_ThatWasKilled_LeavesNothing_AndResumesWhereItWas()
    {
        string[] arguments =
        [
            "map",
            "-j2",
            "--joblog",
            "log",
            "--resume",
            "echo {}; [ -e go ] || [ {} -lt 3 ] || exec sleep 4{}",
        ];
        await using (ChildProcess killed = Start(arguments))
        {
            await killed.Input.WriteAsync("1\n2\n3\n4\n5\n");
            killed.Input.Close();
            Assert.Equal("1", await killed.LineAsync());
            Assert.Equal("2", await killed.LineAsync());
            await Wait.UntilAsync(() => Sleepers() == 2);
            killed.Signal(Signals.SIGKILL);
        }

        await Wait.UntilAsync(() => Sleepers() == 0);
        await File.AppendAllTextAsync(folder["log"], "3\t:\t17", TestContext.Current.CancellationToken);
        await File.WriteAllTextAsync(folder["go"], "", TestContext.Current.CancellationToken);
        (int code, string output, string errors) = await RunAsync("6\n5\n4\n3\n2\n1\n", arguments);
        Assert.Equal((0, "6\n5\n4\n3\n", ""), (code, output, errors));
        Assert.Equal(7, (await File.ReadAllLinesAsync(folder["log"], TestContext.Current.CancellationToken)).Length);
    }

    [Fact]
    [Trait("Run", "Full")]
    public async Task Signal_EndsAllCommands_AndSaysHowFarItCame()
    {
        await using ChildProcess map = Start(
            "map",
            "-j2",
            "--joblog",
            "log",
            "echo {}; [ {} = 1 ] || sleep 4{}",
            ":::",
            "1",
            "2",
            "3"
        );
        Assert.Equal("1", await map.LineAsync());
        await Wait.UntilAsync(() => Sleepers() == 2);
        map.Signal(Signals.SIGTERM);
        (int code, _, string errors) = await map.EndAsync();
        Assert.Equal(130, code);
        Assert.Contains(
            "1 of 3 commands completed. To continue, run the same command with --resume",
            errors,
            StringComparison.Ordinal
        );
        await Wait.UntilAsync(() => Sleepers() == 0);
    }

    [Fact]
    [Trait("Run", "Full")]
    public async Task ResumeFailed_RunsOnlyWhatFailed()
    {
        string[] arguments = ["map", "--joblog", "log", "--resume-failed", "echo {}; [ -e {} ]", ":::", "a", "b", "b"];
        await File.WriteAllTextAsync(folder["a"], "", TestContext.Current.CancellationToken);
        Assert.Equal(1, (await RunAsync("", arguments)).Code);
        await File.WriteAllTextAsync(folder["b"], "", TestContext.Current.CancellationToken);
        (int code, string output, _) = await RunAsync("", arguments);
        Assert.Equal((0, "b\nb\n"), (code, output));
        Assert.Equal((0, ""), await OutputAsync(arguments));
    }

    [Fact]
    [Trait("Run", "Full")]
    public async Task Files_TravelToAWorkerAndBack_AndTheCommandOfALostWorkerRunsAgain()
    {
        Directory.CreateDirectory(folder["in"]);
        await File.WriteAllTextAsync(folder["in/a.txt"], "A", TestContext.Current.CancellationToken);
        await File.WriteAllTextAsync(folder["in/b.txt"], "B", TestContext.Current.CancellationToken);
        await File.WriteAllTextAsync(folder["tool"], "#!/bin/sh\ncat $1 $1 >$2", TestContext.Current.CancellationToken);
        Assert.Equal(0, (await ChildProcess.RunAsync("chmod", "+x", folder["tool"])).Code);
        await File.WriteAllTextAsync(folder["hosts"], "localhost 2 workers=2", TestContext.Current.CancellationToken);
        // The first one kills its worker, the parent of the shell, and runs again on the other.
        string killer =
            $"if [ {{/.}} = a ] && mkdir {folder}/once 2>/dev/null; then kill -9 $PPID; fi; ./tool {{}} {{.}}.out; pwd";
        (int code, string output, string errors) = await RunAsync(
            "",
            [
                "map",
                "--hosts",
                "hosts",
                "--send",
                "{}",
                "--send",
                "tool",
                "--fetch",
                "in/*.out",
                killer,
                ":::",
                "in/a.txt",
                "in/b.txt",
            ]
        );
        Assert.True((code, errors) == (0, ""), errors);
        Assert.Equal("AA", await File.ReadAllTextAsync(folder["in/a.out"], TestContext.Current.CancellationToken));
        Assert.Equal("BB", await File.ReadAllTextAsync(folder["in/b.out"], TestContext.Current.CancellationToken));
        string[] directories = output.Split('\n', StringSplitOptions.RemoveEmptyEntries);
        Assert.Equal(2, directories.Distinct().Count());
        Assert.DoesNotContain(directories, Directory.Exists);
    }

    [Fact]
    [Trait("Run", "Full")]
    public async Task Run_OnAHost_PassesBytesAndTheExitCode()
    {
        await using ChildProcess run = Start(
            "run",
            "--host",
            "localhost",
            "--input",
            "od -An -c; echo bad >&2; exit 3"
        );
        run.Input.BaseStream.Write([0, 255, (byte)'x']);
        (int code, string output, string errors) = await run.EndAsync();
        Assert.Equal((3, "  \\0 377   x\n", "bad\n"), (code, output, errors));
    }

    public void Dispose() => folder.Dispose();

    /// <summary>The commands of this test that still sleep.</summary>
    private int Sleepers()
    {
        int count = 0;
        foreach (string process in Directory.GetDirectories("/proc"))
        {
            try
            {
                if (
                    int.TryParse(Path.GetFileName(process), out _)
                    && File.ReadAllText(Path.Combine(process, "cmdline"))
                        .StartsWith("sleep\04", StringComparison.Ordinal)
                    && File.ReadAllText(Path.Combine(process, "environ"))
                        .Contains($"HOME={folder}\0", StringComparison.Ordinal)
                )
                    count++;
            }
            catch (Exception e) when (e is IOException or UnauthorizedAccessException)
            {
                // It has ended meanwhile, or is somebody else's.
            }
        }

        return count;
    }

    private async Task<(int Code, string Output)> OutputAsync(params string[] arguments)
    {
        (int code, string output, _) = await RunAsync("", arguments);
        return (code, output);
    }

    private async Task<(int Code, string Output, string Errors)> RunAsync(string input, params string[] arguments)
    {
        await using ChildProcess child = Start(arguments);
        await child.Input.WriteAsync(input);
        return await child.EndAsync();
    }

    private ChildProcess Start(params string[] arguments) =>
        ChildProcess.Start("Paxtor.Cli", ["pool", .. arguments], info =>
        {
            info.WorkingDirectory = folder.Path;
            info.Environment["HOME"] = folder.Path;
        });
}

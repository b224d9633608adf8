namespace Repository;

/// <summary>test.sh and .ci/run, in a tree whose test programs and <c>dotnet</c> are shell scripts.</summary>
public sealed class TestScriptTests : IDisposable
{
    private const string Passes = "echo 'Total: 6, Errors: 0, Failed: 0, Skipped: 2, Not Run: 1'";

    private readonly TempFolder tree = new();

    public TestScriptTests()
    {
        Script("test.sh", Tree.Read("test.sh"));
        Script(".ci/run", Tree.Read(".ci/run"));
        Fake("bin/dotnet", "echo \"build ${PaxtorStrict:-plain}\" >>calls");
        Program("Default", "Unit", Passes);
        Program("Full", "Slow", Passes);
        User.Write(tree["tests/budget.txt"], "Unit 100 100\nSlow 0 100\n");
        User.Write(tree["tests/packages.txt"], "");
        User.Write(tree["tests/Default/Unit/Keys/A.cs"], "namespace Unit.Keys;\n" + "[Trait(\"Run\", \"Alone\")]\n");
    }

    public void Dispose() => tree.Dispose();

    [Theory]
    [InlineData("./test.sh", "build plain", "Unit -trait- Run=Long -trait- Run=Alone -trait- Run=Full")]
    [InlineData(
        "./test.sh --full",
        "build true",
        "Unit -trait- Run=Long -trait- Run=Alone",
        "Slow -trait- Run=Long -trait- Run=Alone",
        "Unit -trait- Run=Long -trait Run=Alone -parallelMode none"
    )]
    [InlineData(
        "./test.sh --long",
        "build true",
        "Unit -trait- Run=Alone",
        "Slow -trait- Run=Alone",
        "Unit -trait Run=Alone -parallelMode none"
    )]
    [InlineData(
        ".ci/run",
        "build true",
        "Unit -trait- Run=Long -trait- Run=Alone -trait- Run=Full",
        "build true",
        "Unit -trait- Run=Long -trait- Run=Alone -trait Run=Full -trait Run=Sampled",
        "Slow -trait- Run=Long -trait- Run=Alone",
        "Unit -trait- Run=Long -trait Run=Alone -parallelMode none"
    )]
    [InlineData("./test.sh slow", "build plain", "Slow -trait- Run=Long -trait- Run=Alone")]
    [InlineData("./test.sh Keys -class '*A'", "build plain", "Unit -namespace Unit.Keys -class *A")]
    public async Task EachTier_RunsItsTests_AndCountsThem(string command, params string[] calls)
    {
        string output = await TypeAsync(command);

        Assert.Equal(calls.Order(), File.ReadLines(tree["calls"]).Order());
        int runs = calls.Count(static call => !call.StartsWith("build", StringComparison.Ordinal));
        Assert.EndsWith($"\n{3 * runs} passed, 0 failed, {2 * runs} skipped\n", output, StringComparison.Ordinal);
        Assert.DoesNotContain("warning", output, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("echo 'Total: 1, Errors: 0, Failed: 1'; exit 1")]
    [InlineData("echo 'Total: 1, Errors: 0, Failed: 0, Not Run: 1'; exit 134")]
    [InlineData("echo 'Total: 0'; exit 0")]
    [InlineData("exit 0")]
    public async Task FailureOfTheDefaultTier_FailsCi_AndIsPrinted(string end)
    {
        Program("Default", "Unit", $"case $* in *'-trait- Run=Full') echo the cause; {end} ;; esac; {Passes}");

        string output = await TypeAsync("! .ci/run");

        Assert.Contains("the cause\n", output, StringComparison.Ordinal);
        Assert.EndsWith("\n9 passed, 1 failed, 6 skipped\n", output, StringComparison.Ordinal);
    }

    [Fact]
    public async Task LogOfAFailure_LacksTheOutputOfTestsThatPass()
    {
        const string Failure = "    B [FAIL]\n      Output:\n        the cause\n";
        const string Passing = "    A [PASS]\n      Output:\n        noise\n";
        Program("Default", "Unit", $"printf '{Passing}{Passing}{Failure}'; {Passes}; exit 1");

        string output = await TypeAsync("! ./test.sh");

        Assert.Contains($" s\n{Failure}Total", output, StringComparison.Ordinal);
    }

    [Fact]
    public async Task ProgramThatHangs_IsStopped_AndFails()
    {
        Program("Default", "Unit", "mkfifo never; read line <never");

        string output = await TypeAsync("! PAXTOR_TEST_LIMIT=1s ./test.sh");

        Assert.Contains("Unit ended with code 124 and no summary\n", output, StringComparison.Ordinal);
        Assert.EndsWith("\n0 passed, 1 failed, 0 skipped\n", output, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("--full", false)]
    [InlineData("--long", true)]
    public async Task TestsOfRuntimeAsync_RunOnlyInTheLongTier(string arguments, bool run)
    {
        File.AppendAllText(tree["tests/budget.txt"], "RuntimeAsync 0 0\n");
        Fake("tests/RuntimeAsync/run.sh", $"echo RuntimeAsync >>calls; {Passes}");

        await TypeAsync($"./test.sh {arguments}");

        Assert.Equal(run, File.ReadLines(tree["calls"]).Contains("RuntimeAsync"));
    }

    [Fact]
    public async Task ProgramOverItsBudget_Warns_AndPasses()
    {
        User.Write(tree["tests/budget.txt"], "Unit 1 1\nSlow 0 1\n");
        // The kernel ends the loop after 2 s of processor time.
        Program("Default", "Unit", $"(ulimit -t 2; while :; do :; done); {Passes}");

        Assert.Contains(
            " of 1\nwarning: Unit is over its budget",
            await TypeAsync("./test.sh"),
            StringComparison.Ordinal
        );
    }

    [Fact]
    public async Task CompilerServerThatIsTurnedOff_Builds_AndEndsWithTheRun()
    {
        Fake("bin/dotnet", "echo \"$1 $UseSharedCompilation\" >>builds");

        await TypeAsync("UseSharedCompilation=false ./test.sh");

        Assert.Equal(["build true", "build-server true"], File.ReadLines(tree["builds"]));
    }

    /// <summary><c>id</c> names a user other than root, and sudo refuses.</summary>
    [Theory]
    [InlineData("", "a")]
    [InlineData("Slow", "c")]
    [InlineData("--full", "a b c")]
    [InlineData("--long", "a b c d")]
    public async Task TestScript_CannotInstall_PrintsOneCommandAndStops(string arguments, string packages)
    {
        User.Write(
            tree["tests/packages.txt"],
            "Unit default absent:a absent|sh:shell\nUnit full absent:b\nSlow full absent:c\nSlow long absent:d\n"
        );
        Fake("bin/id", "echo 1000");
        Fake("bin/sudo", "echo \"sudo $*\" >>calls; exit 1");
        Fake("bin/apt-get", "echo apt-get >>calls; exit 1");

        string output = await TypeAsync($"./test.sh {arguments} || echo $?");

        Assert.Equal([$"sudo -n tests/install.sh {packages}"], File.ReadLines(tree["calls"]));
        Assert.Matches($@"again: sudo .*/tests/install.sh {packages}\n0 passed, 1 failed, 0 skipped\n1\n$", output);
    }

    [Theory]
    [InlineData("Darwin", "./test.sh", "needs Linux, and this is Darwin")]
    [InlineData("Darwin", ".ci/run", "needs Linux, and this is Darwin")]
    [InlineData("MINGW64_NT-10.0", "./test.sh --full", "needs Linux, and this is MINGW64_NT-10.0")]
    [InlineData("Linux", "BASH_ENV=3.2.57 ./test.sh", "needs bash 5.1 or later, and this shell is bash 3.2.57")]
    [InlineData("Linux", "BASH_ENV=5.0.18 .ci/run", "needs bash 5.1 or later, and this shell is bash 5.0.18")]
    [InlineData("Linux", "dash test.sh", "needs bash 5.1 or later, and this shell is not bash")]
    public async Task OtherSystemOrShell_IsRefusedOnce_WithWhatToRunInstead(string system, string line, string cause)
    {
        Fake("bin/uname", $"echo {system}");
        foreach (string version in (string[])["3.2.57", "5.0.18"])
            User.Write(tree[version], $"BASH_VERSION={version}");

        string output = await TypeAsync($"{line} || echo $?");

        Assert.Matches($@"^./test.sh {cause}.\n.*'dotnet test'.*\n0 passed, 1 failed, 0 skipped\n1\n$", output);
        Assert.False(File.Exists(tree["calls"]));
    }

    private Task<string> TypeAsync(string command) =>
        User.TypesAsync(tree.Path, $"unset PAXTOR_RESULTS UseSharedCompilation; PATH=$PWD/bin:$PATH; {command}");

    private void Program(string tier, string name, string text)
    {
        User.Write(tree[$"tests/{tier}/{name}/{name}.Tests.csproj"], "");
        Fake($"tests/{tier}/{name}/bin/Release/net11.0/{name}.Tests", $"shift 5; echo \"{name} $*\" >>calls; {text}");
    }

    private void Fake(string path, string text) => Script(path, $"#!/bin/sh\n{text}\n");

    private void Script(string path, string text)
    {
        User.Write(tree[path], text);
        ContainerImage.SetMode(tree[path], UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute);
    }
}

namespace Repository;

/// <summary>release.sh, in a small repository with a local remote. Its tools, except git, are shell scripts.</summary>
public sealed class ReleaseScriptTests : IAsyncLifetime
{
    private const string Release =
        "REPOSITORY_URL=$TOP/remote GH_TOKEN=hidden-1 REGISTRY=registry.invalid/ada REGISTRY_USER=ada "
        + "REGISTRY_TOKEN=hidden-2 NUGET_API_KEY=hidden-3 ACTIONS_ID_TOKEN_REQUEST_TOKEN=hidden-4 "
        + "NUGET_SOURCE=$TOP/feed ./release.sh";

    private static readonly string[] Preparing =
    [
        "test.sh --long",
        "dotnet pack",
        "check-packages.sh",
        "docker build",
        "docker run",
        "helm package",
        "helm template",
        "write-fixtures.sh",
        "test.sh Formats",
    ];

    private static readonly string[] Publishing =
    [
        "docker login",
        "helm registry login",
        "docker push",
        "helm push",
        "dotnet nuget push --source",
        "gh release create",
        "gh pr create",
    ];

    private readonly TempFolder folder = new();

    public static TheoryData<string> PreparingSteps => [.. Preparing];

    private string[] Calls => File.ReadAllLines(folder["calls"]);

    private string[] Steps =>
        [.. Calls.SelectMany(static call => Preparing.Concat(Publishing).Where(step => Is(call, step))).Distinct()];

    public async ValueTask InitializeAsync()
    {
        foreach (string file in new[] { "release.sh", "tests/record-release.sh", "deploy/helm/paxtor/values.yaml" })
            User.Write(folder[$"clone/{file}"], Tree.Read(file));
        User.Write(folder["calls"], "");
        User.Write(folder["clone/.gitignore"], "artifacts/\n");
        User.Write(folder["clone/.github/workflows/test.yml"], "name: test\n");
        User.Write(folder["clone/CHANGELOG.md"], "## Unreleased\n\n### Added\n\n- New.\n\n## 1.0.0\n\n- Old.\n");
        User.Write(folder["clone/src/Version.targets"], "<NextRelease>1.0.1</NextRelease>\n");
        User.Write(folder["clone/tests/releases.txt"], "");
        Fake("clone/test.sh");
        Fake("clone/tests/check-packages.sh");
        Fake("clone/tests/Default/Guards/Formats/write-fixtures.sh");
        Fake("bin/pg_virtualenv");
        Fake("bin/etcd");
        Fake("bin/etcdctl");
        Fake("bin/dotnet", "*--help) echo NUGET_API_KEY");
        Fake("bin/docker", "run*) git describe --tags | cut -c2-");
        Fake(
            "bin/helm",
            """template*) awk '/^  repository:/ { r = $2 } /^  tag:/ { print "\"" r ":" substr($2, 2) }' ../chart/*"""
        );
        Fake(
            "bin/gh",
            """
            *' create '*) echo url >"$TOP/$1" ;;
            'release view'*) cat "$TOP/release" ;;
            'pr list'*) cat "$TOP/pr" || true
            """
        );
        await TypeAsync(
            """
            chmod -R +x ..
            git init -q; git add .; git commit -qm first
            git tag v1.2.3; git tag -m candidate v1.2.3-rc.1
            git init -q --bare -b main ../remote; git push -q --tags ../remote HEAD:refs/heads/main
            """
        );
    }

    public ValueTask DisposeAsync()
    {
        folder.Dispose();
        return default;
    }

    [Fact]
    public async Task Release_PublishesLast_AndPushesItsRecord()
    {
        await TypeAsync($"{Release} v1.2.3");

        Assert.Equal([.. Preparing, .. Publishing], Steps);
        Assert.Equal("### Added\n\n- New.\n", await TypeAsync("cat artifacts/release/notes.md"));
        Assert.Equal(
            $"""
            +## 1.2.3
            -<NextRelease>1.0.1</NextRelease>
            +<NextRelease>1.2.4</NextRelease>
            +{(await TypeAsync("git rev-parse HEAD"))[..8]} # 1.2.3

            """,
            await TypeAsync("git -C ../remote diff v1.2.3 release/v1.2.3 | grep '^[+-][^+-]'")
        );
    }

    /// <summary>GitHub rejects a workflow's push if its workflow files are on no other branch.</summary>
    [Fact]
    public async Task Record_OfACommitWithOlderWorkflows_TakesOnlyThoseFromTheDefaultBranch()
    {
        await TypeAsync(
            """
            git mv .github/workflows/test.yml .github/workflows/renamed.yml; echo later >later.txt
            git add .; git commit -qm later; git push -q ../remote HEAD:main
            """
        );

        await TypeAsync($"{Release} v1.2.3");

        Assert.Equal(
            "later.txt\n",
            await TypeAsync("git -C ../remote diff --name-only main release/v1.2.3 -- .github later.txt")
        );
    }

    [Fact]
    public async Task Credentials_ReachOnlyTheCommandsThatPublish_AndNoCommandLine()
    {
        string output = await TypeAsync($"{Release} v1.2.3");

        Assert.DoesNotContain("hidden", output + string.Concat(Calls), StringComparison.Ordinal);
        Assert.Equal(
            ["dotnet nuget hidden-3", "gh release hidden-1", "gh pr hidden-1"],
            File.ReadLines(folder["secrets"]).Distinct()
        );
    }

    [Theory]
    [MemberData(nameof(PreparingSteps))]
    public async Task FailingStep_PublishesNothing(string step)
    {
        string output = await TypeAsync($"! FAIL='{step}' {Release} v1.2.3");

        Assert.Contains("Nothing was published.", output, StringComparison.Ordinal);
        Assert.Equal(Preparing[..(Array.IndexOf(Preparing, step) + 1)], Steps);
        Assert.Empty(await TypeAsync("git -C ../remote branch --list 'release/*'"));
    }

    [Fact]
    public async Task Rerun_AfterAPartialFailure_AddsWhatIsMissing()
    {
        // The date makes this run's commit differ from that of the next.
        string output = await TypeAsync($"! GIT_AUTHOR_DATE=2020-01-01T00:00:00Z FAIL='gh pr create' {Release} v1.2.3");
        Assert.Contains("may be partly published", output, StringComparison.Ordinal);

        await TypeAsync($": >../calls; {Release} v1.2.3; {Release} v1.2.3");

        Assert.DoesNotContain("gh release create", Steps);
        Assert.Single(Calls, static call => Is(call, "gh pr create"));
    }

    [Fact]
    public async Task Prerelease_IsPublished_ButNotRecorded()
    {
        await TypeAsync($"{Release} --skip-tests v1.2.3-rc.1");

        Assert.Equal([.. Preparing[1..^2], .. Publishing[..^1]], Steps);
        Assert.Contains("--prerelease=true", Calls[^1], StringComparison.Ordinal);
        Assert.Empty(await TypeAsync("git -C ../remote branch --list 'release/*'"));
    }

    [Theory]
    [InlineData("./release.sh")]
    [InlineData(Release)]
    public async Task DryRun_NeedsNoTag_PushesNothing_AndLeavesTheCheckout(string command)
    {
        const string State = "git status --short; git diff; git show-ref --head; git ls-remote ../remote";
        string before = await TypeAsync($"git tag -d v1.2.3 >/dev/null; echo 'exit 1' >test.sh; {State}");

        await TypeAsync($"{command} --dry-run v2.0.0");

        Assert.Equal(Preparing, Steps);
        Assert.Equal(before, await TypeAsync(State));
    }

    [Fact]
    public async Task DryRun_WithoutAContainerEngine_SaysSo() =>
        Assert.Contains(
            "The image was NOT built",
            await TypeAsync("FAIL=docker ./release.sh --dry-run v1.2.3"),
            StringComparison.Ordinal
        );

    [Fact]
    public async Task SectionWithTheVersion_GivesTheNotes_AndKeepsItsName()
    {
        await TypeAsync("git tag -d v1.2.3; ./release.sh --dry-run v1.0.0");

        Assert.Equal("- Old.\n", await TypeAsync("cat artifacts/release/notes.md"));
        await TypeAsync("! grep CHANGELOG artifacts/release/record.patch");
    }

    [Theory]
    [InlineData("./release.sh", "Expected a tag like")]
    [InlineData("./release.sh 1.2.3", "Expected a tag like")]
    [InlineData("./release.sh v1.2", "Expected a tag like")]
    [InlineData("./release.sh v1.02.3", "Expected a tag like")]
    [InlineData("./release.sh v1.2.3+build", "Expected a tag like")]
    [InlineData("./release.sh v1.2.3-rc.01", "Expected a tag like")]
    [InlineData("./release.sh v1.2.3 v1.2.4", "Expected one tag")]
    [InlineData("./release.sh --dryrun v1.2.3", "Unknown option")]
    [InlineData("./release.sh v2.0.0", "does not exist")]
    [InlineData("./release.sh v1.2.3", "REPOSITORY_URL is not set")]
    [InlineData("./release.sh --dry-run v2.0.0", "Merge release/v1.2.3 first")]
    [InlineData("REGISTRY=registry.invalid/Ada ./release.sh --dry-run v1.2.3", "in lower case")]
    [InlineData($"FAIL=docker {Release} v1.2.3", "start Docker")]
    [InlineData($"git -C ../remote tag -d v1.2.3; {Release} v1.2.3", "Push the tag")]
    [InlineData($"sed -i /New/d CHANGELOG.md; git commit -am a; git tag -f v1.2.3; {Release} v1.2.3", "release notes")]
    public async Task UnmetPrecondition_IsNamed_BeforeAnyStep(string command, string message)
    {
        Assert.Contains(message, await TypeAsync($"! ({command})"), StringComparison.Ordinal);
        Assert.Empty(Steps);
    }

    private static bool Is(string call, string step) => call.StartsWith(step, StringComparison.Ordinal);

    private Task<string> TypeAsync(string command) =>
        User.TypesAsync(
            folder["clone"],
            $"""
            exec 2>&1
            unset FAIL REPOSITORY_URL REGISTRY
            export TOP='{folder.Path}'
            export PATH=$TOP/bin:$PATH TMPDIR=$TOP
            {command}
            """
        );

    /// <summary>A program that logs its call and its credentials, and fails if the call begins with $FAIL.</summary>
    private void Fake(string path, string cases = "") =>
        User.Write(
            folder[path],
            $$"""
            #!/bin/sh
            name=${0##*/} secrets=$GH_TOKEN$REGISTRY_TOKEN$NUGET_API_KEY$ACTIONS_ID_TOKEN_REQUEST_TOKEN
            echo "$name $*" >>"$TOP/calls"
            [ -z "$secrets" ] || echo "$name $1 $secrets" >>"$TOP/secrets"
            case "$name $*" in "${FAIL:-none}"*) exit 1 ;; esac
            case $* in
            {{cases}}
            esac
            """
        );
}

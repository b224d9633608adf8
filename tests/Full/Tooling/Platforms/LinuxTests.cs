namespace Platforms;

/// <summary>What must work on every Linux.</summary>
public abstract class LinuxTests(Platform platform) : PlatformTests(platform)
{
    /// <summary>The sessions last an hour, so only the witness can free the cart.</summary>
    [Fact]
    public async Task ReadmeCart_OnThreeVotersWithTls_FailsOverByTheWitness()
    {
        (int code, string text) = await Platform.RunAsync(Here, Programs.Command, "secret", "new", "secret");
        Assert.True(code == 0, text);

        await CartSurvivesACrashAsync(
            ["--Paxtor:SecretFile=secret", "--Paxtor:SessionTimeToLive=1h"],
            ["--secret-file", Here["secret"]],
            beforeCrash: "If this process crashes, 2 other nodes will revoke"
        );
    }

    /// <summary>This needs <c>statx</c>, with its structure and the number of its system call.</summary>
    [Fact]
    public async Task FencedFile_RefusesAPipe_AndAFileWithTwoNames()
    {
        await ChildProcess.RunAsync("sh", "-c", "cd \"$0\" && mkfifo pipe && touch one && ln one two", Here.Path);

        (_, string pipe) = await Platform.RunAsync(Here, "Checks", "fence", "pipe", "1");
        (_, string linked) = await Platform.RunAsync(Here, "Checks", "fence", "one", "1");

        Assert.Contains("is not a regular file", pipe, StringComparison.Ordinal);
        Assert.Contains("has other hard links", linked, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Pool_OfAMasterOnThisMachine_UsesAHostOfThePlatform()
    {
        await using Sshd sshd = await Sshd.StartAsync($"SetEnv HOME=~ PATH={Platform.Installation}:/usr/bin");
        await File.WriteAllTextAsync(Here[".hosts.paxtor"], $"{Sshd.HostA}\n{Sshd.HostB}");
        string program = await Platform.BuildMixedAsync();

        (int code, string output, string errors) = await ChildProcess.RunAsync(
            "env",
            ["-C", Here.Path, "dotnet", program, "127.0.0.1", "ssh", .. sshd.Arguments]
        );
        await sshd.WhenIdleAsync();

        Assert.True(code == 0, output + errors);
        Assert.Equal($"pool@{Sshd.HostA} runs linux-x64\npool@{Sshd.HostB} runs {Platform.Runtime}\n", output);
    }

    [Fact]
    public async Task Map_RunsCommands_AndResumesFromItsLog()
    {
        string[] map = ["pool", "map", "-k", "--joblog", "log", "--resume", "echo {} | tr a-z A-Z", ":::", "a", "b"];

        Assert.Equal((0, "A\nB\n"), await Platform.RunAsync(Here, Programs.Command, map));
        Assert.Equal((0, "C\n"), await Platform.RunAsync(Here, Programs.Command, [.. map, "c"]));
    }
}

/// <summary>The guard is a second process of the command. qemu cannot start that, unless root registers it.</summary>
public abstract class MuslTests(Musl platform) : LinuxTests(platform)
{
    [Fact]
    public async Task Lock_RunsACommandUnderItsGuard()
    {
        string endpoint = $"127.0.0.1:{OwnPorts.Take()}";
        await using ChildProcess voter = Platform.Start(
            Here,
            Programs.Command,
            ["node", "--name", "n@127.0.0.1", "--quorum", "single", "--listen", endpoint, "--data", "data"]
        );
        await UntilSaidAsync(voter, "is listening");

        (int code, string text) = await Platform.RunAsync(
            Here,
            Programs.Command,
            ["lock", "--quorum", $"n@{endpoint}", "--session-ttl", "60", "key", "-c", "cat /proc/$PPID/cmdline; exit 3"]
        );

        Assert.True(code == 3 && text.StartsWith("lock-guard\0", StringComparison.Ordinal), $"{code}: {text}");
    }
}

public sealed class Musl123Tests(Musl123 platform) : MuslTests(platform), IClassFixture<Musl123>;

public sealed class Musl125Tests(Musl125 platform) : MuslTests(platform), IClassFixture<Musl125>;

/// <summary>Beside other tests, a TLS handshake under qemu takes longer than its 5 s.</summary>
[Trait("Run", "Alone")]
public sealed class Arm64Tests(Arm64 platform) : LinuxTests(platform), IClassFixture<Arm64>;

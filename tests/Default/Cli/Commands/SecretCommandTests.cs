using System.Runtime.Versioning;
using Paxtor.Cli.Tests.Processes;
using Paxtor.Transport;

namespace Paxtor.Cli.Tests.Commands;

/// <summary><c>paxtor secret new</c>.</summary>
[UnsupportedOSPlatform("windows")]
public sealed class SecretCommandTests : IDisposable
{
    private readonly TempFolder folder = new();

    public void Dispose() => folder.Dispose();

    [Fact]
    public async Task WithoutFile_PrintsASecretThatIsAccepted_AndNeverTheSameTwice()
    {
        (int code, string first, _) = await ChildProcess.RunAsync("Paxtor.Cli", "secret", "new");
        (_, string second, _) = await ChildProcess.RunAsync("Paxtor.Cli", "secret", "new");
        Assert.Equal(0, code);
        Assert.NotEqual(first, second);
        Assert.True(ClusterSecret.TryParse(first, out _, out string? error), error);
    }

    [Fact]
    public async Task WithFile_WritesItForItsOwnerAlone_AndNeverReplacesOne()
    {
        string file = folder["paxtor.secret"],
            program = Path.Combine(AppContext.BaseDirectory, "Paxtor.Cli");
        string[] withoutUmask = ["-c", "umask 0; exec \"$@\"", "sh", program, "secret", "new", file];
        Assert.Equal((0, "", ""), await ChildProcess.RunAsync("sh", withoutUmask));
        string secret = await File.ReadAllTextAsync(file);
        Assert.True(ClusterSecret.TryParse(secret, out _, out string? wrong), wrong);
        Assert.Equal(UnixFileMode.UserRead | UnixFileMode.UserWrite, File.GetUnixFileMode(file));

        (int code, _, string errors) = await ChildProcess.RunAsync("sh", withoutUmask);
        Assert.Equal(74, code);
        Assert.Contains(file, errors, StringComparison.Ordinal);
        Assert.Equal(secret, await File.ReadAllTextAsync(file));
    }

    /// <summary>From the one secret to a viewer that looks at a cluster and may not touch it.</summary>
    [Fact]
    [Trait("Run", "Full")]
    public async Task Roles_AreMadeOfTheSecret_AndHold()
    {
        string whole = await MakeAsync("paxtor.secret"),
            viewer = await MakeAsync("viewer.secret", "--role", "viewer", "--from", whole);
        string member = await MakeAsync(
            "member.secret",
            "--role",
            "member",
            "--key-prefix",
            "orders/",
            "--from",
            whole
        );
        PaxtorOptions options = new PaxtorOptions
        {
            Name = "n1@127.0.0.1",
            Durability = DurabilityMode.Memory,
            SecretFile = whole,
        }.Patient();
        foreach (string name in (string[])["n1", "n2", "n3"])
            options.Quorum.Add($"{name}@127.0.0.1:{OwnPorts.Take()}");
        string[] cluster = ["--quorum", string.Join(',', options.Quorum), "--secret-file"];
        await using PaxtorNode first = await PaxtorNode.StartAsync(options);
        options.Name = "n2@127.0.0.1";
        await using PaxtorNode second = await PaxtorNode.StartAsync(options);
        options.Name = "n3@127.0.0.1";
        await using PaxtorNode third = await PaxtorNode.StartAsync(options);

        (int code, string output, string errors) = await ChildProcess.RunAsync(
            "Paxtor.Cli",
            ["status", "--timeout", "60", .. cluster, viewer]
        );
        Assert.True(code == 0, errors);
        Assert.Contains("all 3 voters healthy", output, StringComparison.Ordinal);
        Assert.DoesNotContain("ACCEPTED BY", output, StringComparison.Ordinal);

        // The next secret, which no node has yet.
        string both = await MakeAsync("both.secret");
        await File.WriteAllTextAsync(both, $"{await File.ReadAllTextAsync(whole)}{await File.ReadAllTextAsync(both)}");
        (_, output, _) = await ChildProcess.RunAsync("Paxtor.Cli", ["status", "--timeout", "60", .. cluster, both]);
        Assert.Matches("no. 1 in your file +3 of 3 nodes +-", output);
        Assert.Matches("no. 2 in your file +0 of 3 nodes +n1@127.0.0.1, n2@127.0.0.1, n3@127.0.0.1", output);
        await GivesAsync(0, "", ["locks", .. cluster, viewer]);
        await GivesAsync(0, "", ["names", .. cluster, viewer]);
        await GivesAsync(0, "", ["tokens", "show", .. cluster, viewer]);
        await GivesAsync(0, "", ["sessions", .. cluster, viewer]);
        await GivesAsync(77, "only an operator", ["sessions", "end", "n1", "-y", .. cluster, member]);
        await GivesAsync(77, "only an operator", ["sessions", "resume", "-y", .. cluster, viewer]);
        await GivesAsync(77, "only an operator", ["tokens", "raise", "--above", $"{1L << 50}", .. cluster, member]);
        await GivesAsync(77, "which is read-only", ["tokens", "raise", "--above", $"{1L << 50}", .. cluster, viewer]);
        await GivesAsync(77, "which is read-only", ["lock", "orders/1", .. cluster, viewer, "--", "true"]);
        await GivesAsync(77, "orders/", ["lock", "carts/1", .. cluster, member, "--", "true"]);
        await GivesAsync(0, "", ["lock", "orders/1", .. cluster, member, "--", "true"]);
    }

    [Theory]
    [Trait("Run", "Full")]
    [InlineData(64, "must be used together", "--role", "viewer")]
    [InlineData(64, "must be used together", "--from", "paxtor.secret")]
    [InlineData(64, "'operator'", "--role", "king", "--from", "paxtor.secret")]
    [InlineData(64, "is empty", "--role", "member", "--from", "paxtor.secret", "--key-prefix", "")]
    [InlineData(64, "--role member", "--role", "viewer", "--from", "paxtor.secret", "--key-prefix", "a")]
    [InlineData(78, "none", "--role", "viewer", "--from", "none")]
    [InlineData(78, "created only from the cluster secret", "--role", "viewer", "--from", "viewer")]
    public async Task Role_ThatCannotBe_SaysWhy(int expected, string words, params string[] options)
    {
        int from = Array.IndexOf(options, "--from") + 1;
        if (from > 0)
            await MakeAsync("paxtor.secret");
        if (options[from] == "viewer")
            await MakeAsync("viewer", "--role", "viewer", "--from", folder["paxtor.secret"]);
        if (from > 0)
            options[from] = folder[options[from]];
        await GivesAsync(expected, words, ["secret", "new", .. options]);
    }

    private async Task<string> MakeAsync(string name, params string[] options)
    {
        string file = folder[name];
        await GivesAsync(0, "", ["secret", "new", file, .. options]);
        return file;
    }

    private static async Task GivesAsync(int expected, string words, string[] arguments)
    {
        (int code, _, string errors) = await ChildProcess.RunAsync("Paxtor.Cli", arguments);
        Assert.Contains(words, errors, StringComparison.Ordinal);
        Assert.True(code == expected, $"{string.Join(' ', arguments)}: {code}, {errors}");
    }
}

using Paxtor.Fixtures;

// Writes the fixtures of the release that it is built with: PAXTOR-PROGRAM WORK-FOLDER FIXTURE-FOLDER. It is started by
// tests/Default/Guards/Formats/write-fixtures.sh, with the variables of an empty PostgreSQL.
string work = args[1],
    fixtures = args[2];
Cli cli = new(args[0], work);

// It starts itself with three more arguments, as a worker that it can kill.
if (args is [_, _, _, string count, string onEtcd, string port])
{
    int voters = int.Parse(count, null);
    string? known = voters > 1 ? (await File.ReadAllTextAsync(Path.Combine(fixtures, "secret"))).Trim() : null;
    await new ClusterWriter(cli, work, fixtures, voters, bool.Parse(onEtcd), int.Parse(port, null), known).WorkAsync();
    return;
}

string secret = (await cli.RunAsync(["secret", "new"])).Trim();
await File.WriteAllTextAsync(Path.Combine(fixtures, "secret"), secret + "\n");
await new ClusterWriter(cli, work, fixtures, voters: 1, isOnEtcd: false, firstPort: 34400, secret: null).WriteAsync();
await new ClusterWriter(cli, work, fixtures, voters: 3, isOnEtcd: false, firstPort: 34420, secret).WriteAsync();

string secretFile = Path.Combine(work, "secret");
File.Copy(Path.Combine(fixtures, "secret"), secretFile);
if (!OperatingSystem.IsWindows())
    File.SetUnixFileMode(secretFile, UnixFileMode.UserRead);
string[] derive = ["secret", "new", "--from", secretFile, "--role"];
await cli.RunAsync([.. derive, "viewer", Path.Combine(fixtures, "viewer")]);
await cli.RunAsync([.. derive, "member", "--key-prefix", "orders/", Path.Combine(fixtures, "member")]);

// One command succeeds, one fails, and one is killed.
string[] commands = ["echo one", "exit 3", "exit 143"];
await cli.RunAsync(
    ["pool", "map", "-j", "1", "--joblog", Path.Combine(fixtures, "joblog"), ":::", .. commands],
    code: 1
);

string quoted = Path.Combine(fixtures, "joblog-quoted");
await cli.RunAsync(["pool", "map", "-j", "1", "--joblog", quoted, .. Samples.QuotedCommands]);
await new ClusterWriter(
    cli,
    work,
    fixtures,
    voters: 0,
    isOnEtcd: false,
    firstPort: 34440,
    secret: null
).WriteOnServerAsync();
await new ClusterWriter(
    cli,
    work,
    fixtures,
    voters: 0,
    isOnEtcd: true,
    firstPort: 34460,
    secret: null
).WriteOnEtcdAsync();

string lines = Path.Combine(fixtures, "joblog-lines");
await cli.RunAsync(["pool", "map", "-j", "1", "--joblog", lines, .. Samples.CommandWithLineBreak]);

// The nodes still run, and hold their locks.
Environment.Exit(0);

namespace Repository;

/// <summary>
/// A systemd of the test's own: a user instance with its own process ids, <c>/run</c> and empty control group. It knows
/// nothing of the machine's units.
/// </summary>
internal sealed class UserSystemd : IAsyncDisposable
{
    private const string Inside = """
        mount -t tmpfs none /run
        mount -t tmpfs none /sys/fs/cgroup
        mount -t cgroup2 none /sys/fs/cgroup
        mkdir -p /run/systemd/system
        # As process 1, it would manage the system.
        /lib/systemd/systemd --user --log-target=null >&2 &
        wait
        """;

    private readonly TempFolder folder = new();
    private readonly string group;
    private readonly ChildProcess process;
    private readonly Dictionary<string, string> variables;

    private UserSystemd(string group)
    {
        this.group = group;
        variables = new()
        {
            ["PATH"] = "/usr/sbin:/usr/bin:/sbin:/bin",
            ["HOME"] = folder.Path,
            ["XDG_RUNTIME_DIR"] = folder.Path,
            ["SYSTEMD_UNIT_PATH"] = folder["units"],
            ["SYSTEMD_GENERATOR_PATH"] = folder["none"],
            ["SYSTEMD_ENVIRONMENT_GENERATOR_PATH"] = folder["none"],
        };
        User.Write(folder["units/default.target"], "[Unit]\n");
        process = Start(
            $"echo 0 >{group}/cgroup.procs; exec unshare --cgroup --pid --fork --kill-child --mount-proc sh -ec \"$0\"",
            Inside
        );
    }

    /// <returns>Null without root, or without a writable cgroup2.</returns>
    public static async Task<UserSystemd?> TryStartAsync()
    {
        string[]? mount = Array.Find(
            [.. (await File.ReadAllLinesAsync("/proc/mounts")).Select(static l => l.Split(' '))],
            static m => m[2] == "cgroup2" && m[3].StartsWith("rw", StringComparison.Ordinal)
        );
        if (mount is null || !Environment.IsPrivilegedProcess)
            return null;
        string own = (await File.ReadAllLinesAsync("/proc/self/cgroup")).Single(static l => l[..3] == "0::")[3..];
        UserSystemd systemd = new(
            Directory.CreateDirectory($"{mount[1]}{own}/paxtor-test-{Guid.NewGuid():N}").FullName
        );
        try
        {
            await await Task.WhenAny(
                Wait.UntilAsync(() => File.Exists(systemd.folder["systemd/private"])),
                systemd.process.MustRunAsync()
            );
            return systemd;
        }
        catch
        {
            await systemd.DisposeAsync();
            throw;
        }
    }

    /// <summary>Starts <c>node.service</c>.</summary>
    /// <param name="settings">The lines of its section <c>[Service]</c>.</param>
    public Task StartServiceAsync(string settings)
    {
        User.Write(folder["units/node.service"], $"[Unit]\nDefaultDependencies=no\n[Service]\n{settings}\n");
        return ControlAsync("start");
    }

    /// <summary>Runs a command of systemctl for <c>node.service</c>.</summary>
    public async Task<string> ControlAsync(string command)
    {
        // The namespaces of unshare's child, since systemd answers nobody whose process id it cannot see.
        string first = (await File.ReadAllTextAsync($"/proc/{process.Id}/task/{process.Id}/children")).Trim();
        await using ChildProcess control = Start(
            $"exec nsenter --target {first} --pid --mount --cgroup systemctl --user {command} node.service"
        );
        (int code, string output, string errors) = await control.EndAsync();
        Assert.True(code == 0, $"systemctl {command}: {errors}");
        return output.Trim();
    }

    public async ValueTask DisposeAsync()
    {
        await process.DisposeAsync();
        await Wait.UntilAsync(() => File.ReadLines($"{group}/cgroup.events").Contains("populated 0"));
        foreach (string inner in Directory.GetDirectories(group, "*", SearchOption.AllDirectories).OrderDescending())
            Directory.Delete(inner);
        Directory.Delete(group);
        folder.Dispose();
    }

    private ChildProcess Start(params string[] script) => ChildProcess.Start("sh", ["-ec", .. script], start =>
        {
            start.Environment.Clear();
            foreach ((string name, string value) in variables)
                start.Environment[name] = value;
        });
}

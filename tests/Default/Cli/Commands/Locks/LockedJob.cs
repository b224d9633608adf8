using System.Globalization;
using Paxtor.Cli.Tests.Processes;

namespace Paxtor.Cli.Tests.Commands;

/// <summary>
/// A shell script under <c>paxtor lock</c>, in a session of its own. All processes of its tree inherit the lock of a
/// file, so that lock is free exactly when the whole tree is gone.
/// </summary>
internal sealed class LockedJob : IAsyncDisposable
{
    /// <summary>A session that outlasts every test.</summary>
    public static readonly string[] LongSession = ["--session-ttl", "3000", "--session-margin", "3"];

    /// <summary>A session that a test can see expire. The margin is for a busy machine to kill the tree.</summary>
    public static readonly string[] ShortSession = ["--session-ttl", "12", "--session-margin", "4"];

    private readonly TempFolder folder;

    /// <param name="quorum">The voters.</param>
    /// <param name="script">
    /// The script. It can run <c>./step</c>, which prints "ready" and works until the test is over; <c>./stubborn</c>,
    /// which also ignores signals; and <c>./hopper</c>, which also forks and exits all the time.
    /// </param>
    /// <param name="options">More options of the command.</param>
    public LockedJob(string quorum, string script, string[] options)
    {
        Linux.Require("sh and signals");
        folder = new();
        const string Ignore = "trap '' HUP INT QUIT TERM";
        Write("step", "echo ready; while [ -e step ]; do sleep 0.1; done");
        Write("stubborn", $"{Ignore}; exec ./step");
        Write("hopper", $"{Ignore}; exec perl -e '$| = 1; print qq(ready\\n); while (-e q(step)) {{ exit if fork }}'");
        Write("job", $"exec 9>tree; flock 9; echo \"parent $PPID\"; {script}");
        Wrapper = ChildProcess.Start(
            "setsid",
            [
                "env",
                "--default-signal",
                "sh",
                "-c",
                "ulimit -c 0; exec \"$0\" \"$@\" 2>&1",
                Path.Combine(AppContext.BaseDirectory, Cluster.Program),
                "lock",
                Key,
                "--quorum",
                quorum,
                "--log",
                "Debug",
                .. options,
                "--",
                "./job",
            ],
            start => start.WorkingDirectory = folder.Path
        );
    }

    public string Key => Path.GetFileName(folder.Path);

    /// <summary>The process of <c>paxtor lock</c>, which leads the process group.</summary>
    public ChildProcess Wrapper { get; }

    /// <summary>The process id of the script's parent.</summary>
    public int Guard { get; private set; }

    /// <summary>Whether any process of the tree still runs.</summary>
    public bool Runs
    {
        get
        {
            try
            {
                using FileStream tree = File.Open(folder["tree"], FileMode.Open, FileAccess.Read, FileShare.None);
                return false;
            }
            catch (IOException e) when (e is not FileNotFoundException)
            {
                return true;
            }
        }
    }

    /// <summary>Waits until the script has printed "ready", and on request until the node has a witness.</summary>
    public async Task ReadyAsync(bool witnessed = false)
    {
        for (bool isReady = false; !isReady || witnessed; )
        {
            string line = await Wrapper.LineAsync();
            isReady |= line == "ready";
            witnessed &= !line.Contains("will revoke session", StringComparison.Ordinal);
            if (line.Split(' ') is ["parent", var id])
                Guard = int.Parse(id, CultureInfo.InvariantCulture);
        }

        Assert.True(Runs);
    }

    /// <summary>Skips the log until the script prints a line.</summary>
    public async Task PrintsAsync(string line)
    {
        while (await Wrapper.LineAsync() != line) { }
    }

    public async ValueTask DisposeAsync()
    {
        // The group exists as long as its leader is not reaped. Other processes exit when their files are gone.
        if (!Wrapper.HasExited)
            Signals.TrySend(-Wrapper.Id, Signals.SIGKILL);
        await Wrapper.DisposeAsync();
        folder.Dispose();
    }

    private void Write(string name, string script)
    {
        // A process that another test starts could inherit a file that is open here. Then it could not be run.
        using System.Diagnostics.Process writer = System.Diagnostics.Process.Start(
            "sh",
            ["-c", "printf '#!/bin/sh\\n%s\\n' \"$1\" >\"$0\" && chmod +x \"$0\"", folder[name], script]
        );
        writer.WaitForExit();
    }
}

using System.Text;

namespace Paxtor.Pool.Workers;

/// <summary>
/// Writes the scripts that <c>sh</c> runs on the host of a worker, this machine or another. They contain no secret.
/// </summary>
internal static class ShellScript
{
    /// <summary>The first word of lines for the master. All other lines are output of programs.</summary>
    public const string Mark = "PAXTOR-WORKER";

    /// <summary>
    /// The worker's program is not in the host's cache. The host's platform follows if it is another.
    /// </summary>
    public const string Missing = "MISSING";

    /// <summary>The worker was started. Its process id follows.</summary>
    public const string Runs = "RUNS";

    /// <summary>The worker has ended. The exit code follows, and then the last lines of its output.</summary>
    public const string Ended = "ENDED";

    /// <summary>The worker cannot start. The reason follows.</summary>
    public const string Error = "ERROR";

    /// <summary>
    /// Reports that sshd has handled the forwardings. Ends with its standard input, and so with a killed master too.
    /// </summary>
    public const string HoldTunnel = $"echo {Mark} OPEN; read l";

    /// <summary>Enough for an exception's message, which stands before its stack.</summary>
    private const int LastLines = 100;

    /// <summary>
    /// The maximum number of searches for processes that the worker has left behind. There is a limit because the
    /// system may be unable to end a process.
    /// </summary>
    private const int Sweeps = 200;

    /// <summary>
    /// The file in the cache to which the shells append the ids of workers that have ended, with their exit codes. A
    /// master without a connection to the worker's shell reads it.
    /// </summary>
    private const string EndsFile = "ended";

    /// <summary>Quotes a word for a POSIX shell.</summary>
    public static string Quote(string word) => $"'{word.Replace("'", "'\\''", StringComparison.Ordinal)}'";

    /// <summary>
    /// Returns the command by which the login shell of another host runs a script. It first ends the line that a login
    /// script may have begun. Backslashes and exclamation marks stand outside of the quotes, within which fish and csh
    /// would interpret them.
    /// </summary>
    public static string ForLoginShell(string script) =>
        $"sh -c 'echo; {string.Concat(script.Select(static c => c is '\'' or '\\' or '!' ? $"'\\{c}'" : $"{c}"))}'";

    /// <summary>
    /// Returns the path of a worker's output file, as the shell on its host writes it, after
    /// <see cref="UserHome.Script"/>.
    /// </summary>
    public static string OutputFile(string host) => $"$h/.paxtor.worker.out.{host}";

    /// <summary>
    /// Starts the worker, and stays to watch it. However the worker ends, its process group and all other processes
    /// that it started are killed. The worker reads its settings from standard input.
    /// </summary>
    /// <param name="location">The worker.</param>
    /// <param name="id">
    /// Identifies this worker and the processes that it starts, by an environment variable. Not secret.
    /// </param>
    /// <param name="dotNet">The <c>dotnet</c> program. Null to search for it.</param>
    /// <param name="options">The other settings of the worker.</param>
    public static string Start(WorkerLocation location, string id, string? dotNet, PoolOptions options)
    {
        string hash = WorkerFiles.OfThisProcess().Hash;
        string host = location.FileHost;
        string? home = location.IsHere ? UserHome.Directory() : null;
        StringBuilder script = new();
        // Signals are caught, not ignored: the programs that jobs start would inherit an ignored signal.
        script.Append("trap : HUP INT TERM QUIT PIPE; ");
        script.Append("_platform=; ").Append(location.IsHere ? "" : FindPlatform());
        script.Append(UserHome.Script(home));
        script.Append($"d=\"{UserHome.CacheInScript}/paxtor/worker/{hash}$_platform\"; ");
        script.Append($"if [ ! -e \"$d/{WorkerFiles.Program}\" ]; then echo {Mark} {Missing} $_platform; exit 0; fi; ");
        // First, because the variables may say where .NET is.
        script.Append(WorkerEnvironment.Script(options.Environment.Count));
        if (options.WorkingDirectory is { } directory)
            script.Append(
                $"cd {Quote(directory)} || {{ echo {Mark} {Error} {Quote($"the directory {directory} (PoolOptions.WorkingDirectory) cannot be entered")}; exit 1; }}; "
            );
        if (dotNet is null)
        {
            script.Append("n=; for f in \"$(command -v dotnet)\" \"$DOTNET_ROOT/dotnet\" ");
            script.AppendJoin(' ', DotNetProgram.Directories.Select(static d => $"{d}/dotnet"));
            script.Append(" \"$h/.dotnet/dotnet\"; ");
            script.Append("do if [ -x \"$f\" ]; then n=\"$f\"; break; fi; done; ");
        }
        else
        {
            script.Append("n=").Append(Quote(dotNet)).Append("; ");
        }

        script
            .Append("if [ ! -x \"$n\" ]; then echo \"")
            .Append(Mark)
            .Append(' ')
            .Append(Error)
            .Append(" there is no dotnet${n:+ at $n}: ")
            .Append(DotNetProgram.Remedy);
        script.Append("\"; exit 127; fi; ");
        script.Append("b=\"").Append(OutputFile(host)).Append("\"; o=$b; i=1; exec 3<&0; ");
        // Workers that run at the same time have files of their own. So the last lines of a file are those of one
        // worker. The lock ends with this shell. It is on another file, because .NET programs cannot read a file that
        // is locked. The exit code of flock is 1 if another shell has the lock. Hosts without flock have one file for
        // all workers.
        script.Append(
            $"while exec 4>\"{UserHome.CacheInScript}/paxtor/out.{host}.$i\"; flock -n 4 2>/dev/null; [ $? -eq 1 ]; do i=$((i+1)); o=$b.$i; done; "
        );
        // Only this user may read the file. Its umask is not the worker's, because jobs write files as their programs
        // want. A file of an earlier start may be open to others, so its mode is set as well.
        script.Append("(umask 077; : >>\"$o\"; chmod 600 \"$o\"); s=$(($(wc -c <\"$o\")+1)); ");
        script.Append($"PAXTOR_WORKER={id} DOTNET_NOLOGO=1 \"$n\" exec \"$d/{WorkerFiles.Program}\"");
        foreach (string argument in options.Arguments)
            script.Append(' ').Append(Quote(argument));
        script.Append($" <&3 3<&- 2>>\"$o\" 4>&- & p=$!; exec 3<&- </dev/null 2>/dev/null; echo {Mark} {Runs} $p; ");
        // A signal ends the wait, not the worker.
        script.Append("wait $p; c=$?; while kill -0 $p 2>/dev/null; do wait $p; c=$?; done; ");
        // If a standby has become the master, the processes that it has started are workers, and go on without it.
        if (!location.IsStandby)
            script
                .Append(KillRest(id))
                .Append($"e=\"${{d%/worker/*}}/{EndsFile}\"; ")
                // A large file is emptied. Without a note, an end is certain only when the time has passed.
                .Append("{ [ \"$(wc -c <\"$e\")\" -lt 1000000 ] || : >\"$e\"; } 2>/dev/null; ")
                .Append($"echo {id} $c >>\"$e\"; ");
        script.Append($"echo {Mark} {Ended} $c; tail -c +$s \"$o\" | tail -n {LastLines}; exit $c");
        return script.ToString();
    }

    /// <summary>
    /// Waits until the shell of a worker has seen the worker's end, and has killed the processes that the worker had
    /// started. Ends soon after the connection to the master has broken.
    /// </summary>
    /// <param name="id">Identifies the worker.</param>
    public static string WaitForEnd(string id) =>
        $"{UserHome.Script(null)}i=0; while ! l=$(grep -s '^{id} ' \"{UserHome.CacheInScript}/paxtor/{EndsFile}\"); do "
        // Without a reader, this fails.
        + $"i=$((i+1)); [ $((i%20)) -ne 0 ] || echo {Mark} {Runs} 0 || exit; sleep 0.5; done; echo {Mark} {Ended} ${{l#* }}";

    private static string FindPlatform() =>
        "case $(uname -sm 2>/dev/null) in "
        + string.Concat(WorkerFiles.OtherPlatforms.Select(static p => $"\"{p.Uname}\") _platform={p.Name};; "))
        + "esac; ";

    // Repeated, because a process that was found may have started another one since the last search.
    private static string KillRest(string id) =>
        $"kill -s KILL -- -$p 2>/dev/null; i=0; while [ $i -lt {Sweeps} ]; do i=$((i+1)); "
        + $"l=$(grep -als PAXTOR_WORKER={id} /proc/[0-9]*/environ); if [ -z \"$l\" ]; then break; fi; "
        + "for f in $l; do f=${f#/proc/}; kill -9 ${f%/environ} 2>/dev/null; done; done; ";

    /// <summary>Puts the program, a tar on standard input, into the cache, completely or not at all.</summary>
    /// <param name="hash">The hash of the program, and the platform if it is not this one.</param>
    /// <remarks>
    /// If another shell was faster, <c>mv</c> fails. It is given the parent directory, because it would move into an
    /// existing target, and that of macOS has no <c>-T</c>.
    /// </remarks>
    public static string Unpack(string hash) =>
        $"umask 077; {UserHome.Script(null)}d=\"{UserHome.CacheInScript}/paxtor/worker\"; mkdir -p \"$d\" && t=$(mktemp -d \"$d/tmp.XXXXXX\") && mkdir \"$t/{hash}\" && tar -x -f - -C \"$t/{hash}\" && "
        + $"{{ mv \"$t/{hash}\" \"$d\" 2>/dev/null; rm -rf \"$t\"; [ -e \"$d/{hash}/{WorkerFiles.Program}\" ]; }}";
}

using System.Text;
using Paxtor.Pool.Platform;
using Paxtor.Pool.Programs;
using Paxtor.Pool.Workers;

namespace Paxtor.Pool.Launching;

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
    /// Reports that sshd has handled the forwardings, and again for each line that it reads. Ends with its standard
    /// input, and so with a killed master too.
    /// </summary>
    public const string HoldTunnel = $"while echo {Mark} OPEN; read l; do :; done";

    /// <summary>What to do about a host whose cache is full or read-only.</summary>
    public const string CacheRemedy =
        "Free space there, or set XDG_CACHE_HOME to a writable directory, on the host or in PoolOptions.Environment.";

    /// <summary>The directory of the user's caches, in a script after <see cref="FindHome"/>.</summary>
    public const string CacheInScript = "${XDG_CACHE_HOME:-$h/.cache}";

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
    /// Returns the path of a worker's output file, as the shell on its host writes it, after <see cref="FindHome"/>.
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
        StringBuilder script = new();
        // Signals are caught, not ignored: the programs that jobs start would inherit an ignored signal.
        script.Append("trap : HUP INT TERM QUIT PIPE; ");
        script.Append("_platform=; ").Append(location.IsHere ? "" : FindPlatform());
        script.Append(FindCache(options, location.IsHere));
        script.Append($"d=\"$k/worker/{hash}$_platform\"; ");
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
        // The nodes of a computing cluster often have a read-only home directory.
        script.Append($"for b in \"{OutputFile(host)}\" \"$k/worker.out.{host}\" ''; ");
        script.Append("do (umask 077; : >>\"$b\") 2>/dev/null && break; done; ");
        script.Append(
            $"if [ -z \"$b\" ]; then echo \"{Mark} {Error} Its output file cannot be created in $h or $k. {CacheRemedy}\"; exit 73; fi; "
        );
        script.Append("o=$b; i=1; exec 3<&0; ");
        // Workers that run at the same time have files of their own. So the last lines of a file are those of one
        // worker. The lock ends with this shell. It is on another file, because .NET programs cannot read a file that
        // is locked. The exit code of flock is 1 if another shell has the lock. Hosts without flock, or with a
        // read-only cache, have one file for all workers.
        script.Append(
            $"while l=\"$k/out.{host}.$i\"; (: >\"$l\") 2>/dev/null && {{ exec 4>\"$l\"; flock -n 4 2>/dev/null; [ $? -eq 1 ]; }}; do i=$((i+1)); o=$b.$i; done; "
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
                .Append($"e=\"$k/{EndsFile}\"; ")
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
    /// <param name="isHere">Whether it runs on this machine.</param>
    /// <param name="options">The settings of the pool.</param>
    public static string WaitForEnd(string id, bool isHere, PoolOptions options) =>
        $"{FindCache(options, isHere)}i=0; while ! l=$(grep -s '^{id} ' \"$k/{EndsFile}\"); do "
        // Without a reader, this fails.
        + $"i=$((i+1)); [ $((i%20)) -ne 0 ] || echo {Mark} {Runs} 0 || exit; sleep 0.5; done; echo {Mark} {Ended} ${{l#* }}";

    /// <summary>
    /// Finds the home directory in the language of <c>sh</c>. Sets <c>h</c> to it, and ends with an error if there is
    /// none.
    /// </summary>
    /// <param name="known">
    /// The home directory, if the shell runs on this machine. Null for another machine, where the shell finds it.
    /// </param>
    public static string FindHome(string? known) =>
        known is not null
            ? $"h={Quote(known)}; "
            : $"h=$HOME; if [ -z \"$h\" ]; then eval \"h=~$(id -un)\"; case $h in /*) ;; *) echo {Mark} {Error} the user there has no home directory: set HOME; exit 78;; esac; fi; ";

    /// <summary>Sets <c>h</c> to the home directory, and <c>k</c> to the pool's directory in the cache.</summary>
    /// <param name="options">The settings of the pool, which may choose the cache of other hosts.</param>
    /// <param name="isHere">Whether the shell runs on this machine, where the master fills its own cache.</param>
    public static string FindCache(PoolOptions options, bool isHere = false)
    {
        string cache =
            !isHere && options.Environment.GetValueOrDefault("XDG_CACHE_HOME") is ['/', ..] chosen
                ? Quote(chosen)
                : $"\"{CacheInScript}\"";
        return $"{FindHome(isHere ? UserHome.Directory() : null)}k={cache}/paxtor; ";
    }

    private static string FindPlatform() =>
        "case $(uname -sm 2>/dev/null) in "
        + string.Concat(WorkerFiles.OtherPlatforms.Select(static p => $"\"{p.Uname}\") _platform={p.Name};; "))
        + "esac; ";

    // Repeated, because a process that was found may have started another one since the last search.
    private static string KillRest(string id) =>
        $"kill -s KILL -- -$p 2>/dev/null; i=0; while [ $i -lt {Sweeps} ]; do i=$((i+1)); "
        + $"l=$(grep -als PAXTOR_WORKER={id} /proc/[0-9]*/environ); if [ -z \"$l\" ]; then break; fi; "
        + "for f in $l; do f=${f#/proc/}; kill -9 ${f%/environ} 2>/dev/null; done; done; ";
}

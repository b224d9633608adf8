using Paxtor.Pool.Programs;
using static Paxtor.Pool.Launching.ShellScript;

namespace Paxtor.Pool.Launching;

/// <summary>
/// Writes the script that puts the worker's program into a host's cache, completely or not at all. It asks for what
/// the host lacks, and then reads the length of an archive as a line, and the archive.
/// </summary>
internal static class UploadScript
{
    /// <summary>The request for the archive. <see cref="Config"/> and <see cref="Gzip"/> may follow.</summary>
    public const string Wants = "WANTS";

    /// <summary>The host has the assemblies from another program, and lacks only the runtime's settings.</summary>
    public const string Config = "config";

    /// <summary>The host can decompress the archive.</summary>
    public const string Gzip = "gzip";

    /// <summary>
    /// The number of bytes that have arrived follows, every second. The master cannot count them itself, because ssh
    /// takes 2 MiB at once, which may be a minute's share of the uplink.
    /// </summary>
    public const string Got = "GOT";

    /// <summary>The program is in the cache.</summary>
    public const string Done = "DONE";

    /// <summary>The program could not be stored. The directory follows.</summary>
    public const string Unstored = "UNSTORED";

    /// <param name="files">The program.</param>
    /// <param name="platform">The host's platform if it is not this one.</param>
    /// <param name="options">The settings of the pool.</param>
    /// <remarks>
    /// If another shell was faster, <c>mv</c> fails. It is given the parent directory, because it would move into an
    /// existing target, and that of macOS has no <c>-T</c>.
    /// </remarks>
    public static string Write(WorkerFiles files, string platform, PoolOptions options)
    {
        string name = files.Hash + platform;
        string isStored = $"[ -e \"$d/{name}/{WorkerFiles.Program}\" ]";
        return string.Join(
            "; ",
            $"umask 077; {FindCache(options)}d=\"$k/worker\"",
            $"fail() {{ echo \"{Mark} {Unstored} $d\"; exit 73; }}",
            // A directory appears complete, so one without the program was damaged later, and would block the move.
            $"if [ -d \"$d/{name}\" ]; then {isStored} && {{ echo {Mark} {Done}; exit 0; }}; rm -rf \"$d/{name}\"; fi",
            "mkdir -p \"$d\" && t=$(mktemp -d \"$d/tmp.XXXXXX\") || fail",
            // On a signal that it can catch, a subshell of bash that has just begun would run this trap as well.
            "r=; trap 'kill -9 $r 2>/dev/null; rm -rf \"$t\"' EXIT; trap 'exit 1' HUP INT TERM PIPE",
            $"mkdir \"$t/{name}\" || fail",
            $"w=; for s in \"$d\"/{files.HashesOfSameAssemblies}{platform}",
            $"do if [ \"$(ls \"$s\" 2>/dev/null | wc -l)\" -eq {files.Files.Count + 1} ]",
            $"then cp \"$s\"/*.dll \"$t/{name}\" || fail; w={Config}; break; fi; done",
            $"z=cat; if command -v gzip >/dev/null; then z='gzip -dc'; w=\"$w {Gzip}\"; fi",
            $"echo {Mark} {Wants} $w; read n; : >\"$t/archive\" || fail",
            $"while sleep 1 >/dev/null 2>&1 && g=$(wc -c <\"$t/archive\"); do echo {Mark} {Got} $g || break; done & r=$!",
            "cat >>\"$t/archive\" || fail; { kill -9 $r; wait $r; } 2>/dev/null; r=",
            // A connection that breaks may look like the end of the input.
            "[ \"$(wc -c <\"$t/archive\")\" -eq \"$n\" ] || exit 255",
            $"$z <\"$t/archive\" | tar -x -f - -C \"$t/{name}\" || fail",
            $"mv \"$t/{name}\" \"$d\" 2>/dev/null; rm -rf \"$t\"; {isStored} || fail; echo {Mark} {Done}"
        );
    }
}

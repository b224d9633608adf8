namespace Paxtor.Tests;

/// <summary>Runs a program under strace, which makes its fsync and fdatasync fail. That needs no root.</summary>
public static class FailingSync
{
    /// <summary>The variable with the program's folder, since xUnit changes the working directory.</summary>
    public const string FolderVariable = "PAXTOR_TEST_FOLDER";

    /// <summary>Starts a program that stands beside the tests.</summary>
    /// <param name="fault">As strace takes it, such as <c>error=EIO:when=2</c>. It counts for each thread.</param>
    /// <param name="paths">The files and directories whose syncs fail. Empty for all.</param>
    /// <param name="program">The program.</param>
    /// <param name="arguments">Its arguments.</param>
    /// <param name="folder">Its working directory.</param>
    public static ChildProcess Start(string fault, string[] paths, string program, string[] arguments, string folder) =>
        ChildProcess.Start(
            "strace",
            [
                "--follow-forks",
                "--seccomp-bpf",
                "--output=/dev/null",
                "--trace=fsync,fdatasync",
                $"--inject=fsync,fdatasync:{fault}",
                .. paths.Select(static path => $"--trace-path={path}"),
                Path.Combine(AppContext.BaseDirectory, program),
                .. arguments,
            ],
            start => start.WorkingDirectory = start.Environment[FolderVariable] = folder
        );
}

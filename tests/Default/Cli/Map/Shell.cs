namespace Paxtor.Cli.Tests.Map;

/// <summary>
/// Runs lines of bash in a folder, as a user types them. <c>p</c> is <c>paxtor pool map</c>, and <c>$P</c> <c>paxtor
/// pool</c>.
/// </summary>
internal static class Shell
{
    public static string Paxtor => $"'{Path.Combine(AppContext.BaseDirectory, "Paxtor.Cli")}' pool";

    /// <summary>
    /// GNU parallel measures the machine once for each of its homes, which takes longer than most lines.
    /// </summary>
    private static readonly string GnuHome = Directory
        .CreateDirectory(Path.Combine(AppContext.BaseDirectory, "gnu-parallel"))
        .FullName;

    public static async Task<(int Code, string Output, string Errors)> RunAsync(
        string folder,
        string line,
        string? program = null
    )
    {
        // The last word keeps bash from replacing itself with the program, whose caller it is.
        await using ChildProcess shell = ChildProcess.Start(
            "env",
            ["--default-signal", "bash", "-c", $"p() {{ {program ?? $"{Paxtor} map"} \"$@\"; }}\n{line}\nexit"],
            info =>
            {
                info.WorkingDirectory = folder;
                info.Environment["HOME"] = folder;
                info.Environment["PARALLEL_HOME"] = GnuHome;
                info.Environment["P"] = $"{Path.Combine(AppContext.BaseDirectory, "Paxtor.Cli")} pool";
                info.Environment["LC_ALL"] = "C.UTF-8";
                foreach (string name in (string[])["PARALLEL", "PARALLEL_SHELL", "BASH_ENV"])
                    info.Environment.Remove(name);
            }
        );
        return await shell.EndAsync();
    }
}

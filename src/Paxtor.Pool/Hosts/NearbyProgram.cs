using Paxtor.Foundation.Unix;

namespace Paxtor.Pool.Hosts;

/// <summary>
/// A program that a user names without a path, and that lies beside this process's program or in the working directory.
/// It counts only if PATH has none, so that a stray file cannot replace an installed program.
/// </summary>
internal static class NearbyProgram
{
    /// <summary>Returns its full path. Null if there is none, or if the name is a path or is found in PATH.</summary>
    public static string? Find(string program) =>
        ProgramPath.Find(program) is null
            ? ProgramPath.Find(program, [Path.GetDirectoryName(Environment.ProcessPath) ?? ".", "."])
            : null;

    /// <summary>
    /// The same for a remote shell, which may also be shipped with the application. The default is never searched for,
    /// since the user has not named it.
    /// </summary>
    public static string? FindRemoteShell(string program) =>
        program == "ssh" || File.Exists(Path.Combine(AppContext.BaseDirectory, program)) ? null : Find(program);
}

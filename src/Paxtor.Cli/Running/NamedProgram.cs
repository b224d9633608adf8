using Paxtor.Cli.Printing;
using Paxtor.Foundation.Unix;
using Paxtor.Pool.Hosts;

namespace Paxtor.Cli.Running;

/// <summary>A program that the command line names.</summary>
internal static class NamedProgram
{
    public static bool Exists(string program) => File.Exists(NearbyProgram.Find(program) ?? ProgramPath.Find(program));

    public static bool IsExecutable(string file) =>
        !OperatingSystem.IsWindows() && ProgramPath.CanRun(file, UnixFileMode.UserExecute);

    /// <summary>Gives a command the path of its <see cref="NearbyProgram"/>, if it has one, and warns.</summary>
    public static string[] Locate(string[] command)
    {
        if (NearbyProgram.Find(command[0]) is not { } file)
            return command;
        Warn(command[0], file);
        return [file, .. command[1..]];
    }

    public static void Warn(string program, string file) =>
        Output.Warn($"'{program}' is not in PATH; running {file}. Write its path, such as ./{program}");
}

using System.Collections;
using System.Runtime.InteropServices;
using System.Text;
using Paxtor.Foundation.Unix;

namespace Paxtor.Cli.Running;

/// <summary>
/// The arguments and the environment of this process as <see cref="OsText"/>. .NET's own copies have lost the bytes that
/// are not UTF-8.
/// </summary>
internal static class OwnProcess
{
    /// <summary>Returns the arguments with their original bytes. Without <c>/proc</c>, returns them as given.</summary>
    /// <param name="args">The arguments of <c>Main</c>.</param>
    public static string[] Arguments(string[] args)
    {
        const string File = "/proc/self/cmdline";
        if (!OperatingSystem.IsLinux() || args.All(static word => Ascii.IsValid(word)) || !Path.Exists(File))
            return args;
        // Each word ends with a zero. The first ones belong to the host: dotnet exec Paxtor.Cli.dll.
        string[] words = OsText.Decode(System.IO.File.ReadAllBytes(File)).Split('\0')[..^1];
        return words.Length > args.Length ? words[^args.Length..] : args;
    }

    /// <summary>Returns all variables as <c>NAME=value</c>, with the changes made through .NET. Linux only.</summary>
    public static unsafe List<string> Variables()
    {
        IDictionary current = Environment.GetEnvironmentVariables();
        List<string> variables = [];
        byte** entry = *(byte***)NativeLibrary.GetExport(NativeLibrary.GetMainProgramHandle(), "environ");
        for (; *entry is not null; entry++)
        {
            ReadOnlySpan<byte> bytes = MemoryMarshal.CreateReadOnlySpanFromNullTerminated(*entry);
            if (Encoding.UTF8.GetString(bytes).Split('=', 2) is [var name, var value] && value.Equals(current[name]))
            {
                variables.Add(OsText.Decode(bytes));
                current.Remove(name);
            }
        }

        foreach (DictionaryEntry changed in current)
            variables.Add($"{changed.Key}={changed.Value}");
        return variables;
    }
}

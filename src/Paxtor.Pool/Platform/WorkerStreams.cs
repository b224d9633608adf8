using System.Text;
using Microsoft.Win32.SafeHandles;

namespace Paxtor.Pool.Platform;

/// <summary>The standard streams of a worker's process, on any system.</summary>
internal static class WorkerStreams
{
    /// <summary>The environment variable that names the output file. .NET can only redirect to pipes.</summary>
    public const string OutputVariable = "PAXTOR_WORKER_OUTPUT";

    /// <summary>The output file of a worker that has no shell. Null if a shell has opened it.</summary>
    public static string? OutputFile { get; } = Environment.GetEnvironmentVariable(OutputVariable);

    /// <summary>Sends standard output and error to the output file.</summary>
    /// <returns>A descriptor of the former standard output, which the master reads.</returns>
    /// <exception cref="IOException">The file cannot be opened, or a stream is closed.</exception>
    public static int Redirect()
    {
        if (OperatingSystem.IsWindows())
        {
            using FileStream file = new(OutputFile!, FileMode.Append, FileAccess.Write, FileShare.Read);
            WindowsStreams.Redirect(2, file);
            return WindowsStreams.OutputToError();
        }

        if (OutputFile is not null)
            Posix.ErrorTo(OutputFile);
        return Posix.OutputToError();
    }

    /// <summary>Returns the handle of a descriptor, which stays open.</summary>
    public static SafeFileHandle HandleOf(int descriptor) =>
        new(OperatingSystem.IsWindows() ? WindowsStreams.HandleOf(descriptor) : descriptor, ownsHandle: false);

    /// <summary>Closes the way to the master, before programs of jobs could inherit it.</summary>
    public static void LetGo(int descriptor)
    {
        if (OperatingSystem.IsWindows())
            _ = WindowsStreams.Close(descriptor);
        else
            Posix.LetGo(descriptor);
    }

    /// <summary>Writes to standard error, without the console.</summary>
    public static void WriteError(string text)
    {
        if (OperatingSystem.IsWindows())
            WindowsStreams.WriteError(Encoding.UTF8.GetBytes(text));
        else
            Posix.WriteError(text);
    }
}

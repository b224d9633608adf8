using System.Collections.ObjectModel;
using System.ComponentModel;
using System.Reflection;
using System.Runtime.InteropServices;
using System.Runtime.Loader;
using Paxtor.Foundation.Unix;

namespace Paxtor.Cli.Running;

/// <summary>
/// Starts a user's program as a shell would, which <see cref="System.Diagnostics.Process"/> does not: only PATH is
/// searched, a script needs no <c>#!</c>, SIGPIPE kills, and arguments and variables may be any bytes. Signals that the
/// caller ignores, as under <c>nohup</c>, stay ignored. Linux only; thread-safe. All strings are <see cref="OsText"/>.
/// </summary>
/// <param name="arguments">The program and its arguments.</param>
/// <remarks>
/// The .NET runtime causes two differences: the soft limit of open files is raised to the hard limit, and an ignored
/// SIGTERM is no longer ignored.
/// </remarks>
internal sealed class UserProgram(IReadOnlyList<string> arguments)
{
    private const string Shell = "/bin/sh";
    public const int NoSuchFile = 2;
    private const int NotAProgram = 8;
    public const int Denied = 13;
    private const int Exists = 0;
    private const int Executable = 1;
    private const int NoHang = 1;

    private static readonly bool CanChangeDirectory = ProgramStart.CanChangeDirectory;

    private static readonly Lazy<string[]> OwnVariables = new(static () =>
        [.. OwnProcess.Variables().Where(static variable => !SecretVariables.Contains(NameOf(variable), variable))]
    );

    private static readonly Lazy<string[]> OwnNames = new(static () => [.. OwnVariables.Value.Select(NameOf)]);

    /// <summary>
    /// .NET ignores SIGPIPE. A pool worker, which has the same entry assembly in a load context of its own, also
    /// ignores what its shell's <c>&amp;</c> does.
    /// </summary>
    private static readonly ulong DefaultSignals =
        Assembly.GetEntryAssembly() == typeof(UserProgram).Assembly
        && AssemblyLoadContext.GetLoadContext(typeof(UserProgram).Assembly) == AssemblyLoadContext.Default
            ? ProgramStart.SetOf(Libc.SIGPIPE, Libc.SIGCHLD)
            : ProgramStart.SetOf(Libc.SIGPIPE, Libc.SIGCHLD, Libc.SIGINT, Libc.SIGQUIT);

    static UserProgram() => PosixSignals.KeepExitCodes();

    /// <summary>This process's variables as <c>NAME=value</c>, without secrets. They are read once.</summary>
    public static IReadOnlyList<string> Inherited => OwnVariables.Value;

    /// <summary>Variables that are added to the inherited ones, or replace them.</summary>
    public IReadOnlyDictionary<string, string> Variables { get; init; } = ReadOnlyDictionary<string, string>.Empty;

    /// <inheritdoc cref="ProgramStart.Descriptors"/>
    public (int From, int To)[] Descriptors { get; init; } = [];

    /// <inheritdoc cref="ProgramStart.Directory"/>
    public string? Directory { get; init; }

    /// <inheritdoc cref="ProgramStart.LeadsSession"/>
    public bool LeadsSession { get; init; }

    /// <summary>Whether <c>sh</c> runs a script without <c>#!</c>. Otherwise that cannot be started.</summary>
    public bool RunsScripts { get; init; } = true;

    /// <summary>See <see cref="ProgramStart.Run"/>.</summary>
    public Action? Starting { get; init; }

    /// <summary>Waits until a program has exited, and reaps it.</summary>
    /// <returns>Its exit code; 128 + n if signal n killed it.</returns>
    /// <exception cref="Win32Exception">It is no child of this process, or was reaped already.</exception>
    public static int Wait(int pid)
    {
        _ = Reap(pid, 0, out int code);
        return code;
    }

    /// <summary>Runs <see cref="Wait"/> on a thread of its own.</summary>
    public static Task<int> WaitAsync(int pid) =>
        Task.Factory.StartNew(
            () => Wait(pid),
            CancellationToken.None,
            TaskCreationOptions.LongRunning,
            TaskScheduler.Default
        );

    /// <summary>Reaps a program if it has exited. See <see cref="Wait"/>.</summary>
    public static bool TryWait(int pid, out int code) => Reap(pid, NoHang, out code);

    /// <summary>Starts the program. The caller must reap it.</summary>
    /// <returns>Its process id.</returns>
    /// <exception cref="Win32Exception">
    /// It cannot be started. A shell exits with 127 for error 2, and with 126 for any other.
    /// </exception>
    public int Start() => Start(AllVariables());

    /// <summary>Returns the program's whole environment.</summary>
    public IReadOnlyList<string> AllVariables()
    {
        string[] inherited = OwnVariables.Value;
        if (Variables.Count == 0 && Directory is null)
            return inherited;
        string[] names = OwnNames.Value;
        bool setsDirectory = Directory is ['/', ..] && !Variables.ContainsKey("PWD");
        List<string> all = new(inherited.Length + Variables.Count + 1);
        for (int i = 0; i < inherited.Length; i++)
        {
            if (!Variables.ContainsKey(names[i]) && !(setsDirectory && names[i] == "PWD"))
                all.Add(inherited[i]);
        }

        if (setsDirectory)
            all.Add($"PWD={Directory}");
        foreach ((string name, string value) in Variables)
            all.Add($"{name}={value}");
        return all;
    }

    /// <summary>Starts the program with the result of <see cref="AllVariables"/>, from any process.</summary>
    public int Start(IReadOnlyList<string> environment)
    {
        string name = arguments[0];
        if (name.Contains('/', StringComparison.Ordinal))
            return Run(name, environment);
        if (name.Length == 0)
            throw new Win32Exception(NoSuchFile);
        string path = environment.FirstOrDefault(static v => v.StartsWith("PATH=", StringComparison.Ordinal))
            ?? "PATH=/bin:/usr/bin";
        int error = NoSuchFile;
        foreach (string folder in path["PATH=".Length..].Split(':'))
        {
            string file = $"{(folder.Length == 0 ? "." : folder)}/{name}";
            // A failed start costs a hundred times as much as these checks. Only a directory has the entry ".".
            if (Libc.Access(Locate(file), Exists) != 0 || Libc.Access(Locate(file + "/."), Exists) == 0)
                continue;
            if (Libc.Access(Locate(file), Executable) == 0)
                return Run(file, environment);
            error = Denied;
        }

        throw new Win32Exception(error);
    }

    private static string NameOf(string variable) => variable[..variable.IndexOf('=', StringComparison.Ordinal)];

    private static bool Reap(int pid, int options, out int code)
    {
        int reaped;
        int status;
        while ((reaped = Libc.WaitForChild(pid, out status, options)) < 0)
        {
            if (Marshal.GetLastPInvokeError() is not Libc.Interrupted and var error)
                throw new Win32Exception(
                    error,
                    $"The exit code of process {pid} is unknown: {Marshal.GetPInvokeErrorMessage(error)}."
                );
        }

        code = reaped == 0 ? -1 : PosixSignals.ExitCodeOf(status);
        return reaped != 0;
    }

    private int Run(string file, IReadOnlyList<string> environment)
    {
        try
        {
            return Spawn(file, arguments, environment);
        }
        catch (Win32Exception e) when (e.NativeErrorCode == NotAProgram && RunsScripts && IsText(file))
        {
            return Spawn(Shell, [Shell, "--", file, .. arguments.Skip(1)], environment);
        }
    }

    private int Spawn(string file, IReadOnlyList<string> words, IReadOnlyList<string> environment)
    {
        string? directory = Directory;
        if (directory is not null && !CanChangeDirectory)
        {
            words = [Shell, "-c", "cd -- \"$0\" && exec \"$@\"", directory, file, .. words.Skip(1)];
            (file, directory) = (Shell, null);
        }

        return new ProgramStart(file, words, environment)
        {
            Descriptors = Descriptors,
            Directory = directory,
            LeadsSession = LeadsSession,
            DefaultSignals = DefaultSignals,
        }.Run(Starting);
    }

    /// <summary>A program for another processor must not be run as a script.</summary>
    private bool IsText(string file)
    {
        int descriptor = Libc.Open(Locate(file), Libc.CloseOnExec);
        if (descriptor < 0)
            return false;
        Span<byte> start = stackalloc byte[128];
        nint length = Libc.Read(descriptor, start, start.Length);
        _ = Libc.Close(descriptor);
        return length >= 0
            && start[..(int)length].IndexOfAny((byte)0, (byte)'\n') is var at
            && (at < 0 || start[at] != 0);
    }

    /// <summary>Returns the C string by which this process finds a file of the program's directory.</summary>
    private byte[] Locate(string file) =>
        OsText.Encode(Directory is null || file[0] == '/' ? $"{file}\0" : $"{Directory}/{file}\0");
}

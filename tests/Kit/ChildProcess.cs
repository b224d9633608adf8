using System.Diagnostics;
using System.Text;

namespace Paxtor.Tests;

/// <summary>A process that a test started, and that is gone when the test is.</summary>
public sealed class ChildProcess : IAsyncDisposable
{
    /// <summary>On Windows, the default is the console's code page.</summary>
    private static readonly UTF8Encoding Utf8 = new(encoderShouldEmitUTF8Identifier: false);

    private readonly Process process;
    private readonly StringBuilder said = new();
    private readonly Task errors;

    private ChildProcess(Process process)
    {
        this.process = process;
        errors = ReadErrorsAsync();
    }

    public int Id => process.Id;

    public bool HasExited => process.HasExited;

    public StreamReader Output => process.StandardOutput;

    public StreamWriter Input => process.StandardInput;

    /// <summary>
    /// Starts a program that stands beside the tests, or else one of the system. On macOS and Windows, anything but a
    /// .NET program skips the test.
    /// </summary>
    public static ChildProcess Start(string program, params string[] arguments) => Start(program, arguments, null);

    public static ChildProcess Start(string program, string[] arguments, Action<ProcessStartInfo>? configure)
    {
        ProcessStartInfo info = new(Locate(program), arguments)
        {
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
            RedirectStandardError = true,
            StandardInputEncoding = Utf8,
            StandardOutputEncoding = Utf8,
            StandardErrorEncoding = Utf8,
        };
        info.Environment["PAXTOR_REQUEST_TIMEOUT"] = $"{TestOptions.RequestTimeout.TotalSeconds}";
        configure?.Invoke(info);
        return new ChildProcess(Process.Start(info)!);
    }

    /// <summary>Runs a program to its end.</summary>
    public static async Task<(int Code, string Output, string Errors)> RunAsync(
        string program,
        params string[] arguments
    )
    {
        await using ChildProcess child = Start(program, arguments);
        return await child.EndAsync();
    }

    /// <summary>Waits for the end; closes the standard input first.</summary>
    public async Task<(int Code, string Output, string Errors)> EndAsync()
    {
        // Closing the writer would flush it, which throws once a write has found the pipe broken.
        process.StandardInput.BaseStream.Close();
        StringBuilder output = new();
        char[] buffer = new char[4096];
        int count;
        do
        {
            count = await InTimeAsync(process.StandardOutput.ReadAsync(buffer, 0, buffer.Length), () =>
                $"neither prints nor ends after '{output}'"
            );
            output.Append(buffer, 0, count);
        } while (count > 0);
        await ExitAsync();
        return (process.ExitCode, WithLineFeeds(output), await ErrorsAsync());
    }

    /// <summary>The next line that it prints; fails when it prints none.</summary>
    public async Task<string> LineAsync() =>
        await InTimeAsync(process.StandardOutput.ReadLineAsync(), static () => "prints nothing")
        ?? throw new InvalidOperationException($"{Name} has ended its output: {await ErrorsAsync()}");

    /// <summary>Reads lines until one fits. A failure shows those that did not.</summary>
    public async Task<string> LineAsync(Predicate<string> fits)
    {
        StringBuilder others = new();
        try
        {
            string line;
            while (!fits(line = await LineAsync()))
                others.AppendLine(line);
            return line;
        }
        catch (Exception e) when (e is InvalidOperationException or TimeoutException)
        {
            throw new InvalidOperationException($"No line fits:\n{others}{e.Message}", e);
        }
    }

    /// <summary>What it wrote to its standard error, when it has ended.</summary>
    public async Task<string> ErrorsAsync()
    {
        await InTimeAsync(AsTask(errors), static () => "does not close its standard error");
        return Said;
    }

    /// <summary>Whether it has written a text to its standard error.</summary>
    public bool HasSaid(string text) => Said.Contains(text, StringComparison.Ordinal);

    /// <summary>Waits for the end.</summary>
    /// <returns>The exit code.</returns>
    public async Task<int> ExitAsync()
    {
        await InTimeAsync(AsTask(process.WaitForExitAsync()), static () => "does not end");
        return process.ExitCode;
    }

    public void Signal(int signal) => Signals.Send(process.Id, signal);

    /// <summary>Fails as soon as the process has ended.</summary>
    public async Task MustRunAsync()
    {
        await process.WaitForExitAsync();
        throw new InvalidOperationException($"{Name} has ended: {await ErrorsAsync()}");
    }

    /// <summary>SIGKILL, and waits until it is gone.</summary>
    public async Task KillAsync()
    {
        if (!OperatingSystem.IsLinux())
            process.Kill();
        else if (!process.HasExited)
            Signals.TrySend(process.Id, Signals.SIGKILL);
        await process.WaitForExitAsync().WaitAsync(Wait.Limit);
    }

    /// <summary>Kills it. What it wrote to its standard error is shown with a test that fails.</summary>
    public async ValueTask DisposeAsync()
    {
        await KillAsync();
        if (Said is { Length: > 0 } text)
            TestContext.Current.TestOutputHelper?.WriteLine($"{Name}: {text}");
        process.Dispose();
    }

    private string Name =>
        $"{Path.GetFileName(process.StartInfo.FileName)} {string.Join(' ', process.StartInfo.ArgumentList)}";

    private string Said
    {
        get
        {
            lock (said)
                return WithLineFeeds(said);
        }
    }

    private async Task<T> InTimeAsync<T>(Task<T> task, Func<string> what)
    {
        try
        {
            return await task.WaitAsync(Wait.Limit);
        }
        catch (TimeoutException)
        {
            throw new TimeoutException($"{Name} {what()}: {Said}");
        }
    }

    /// <summary>Tests expect the line endings of Linux on every system.</summary>
    private static string WithLineFeeds(StringBuilder text) =>
        text.ToString().Replace(Environment.NewLine, "\n", StringComparison.Ordinal);

    private static string Locate(string program)
    {
        string path = Path.Combine(AppContext.BaseDirectory, program);
        string bare = path.EndsWith(".exe", StringComparison.Ordinal) ? path[..^".exe".Length] : path;
        if (Path.GetFileName(bare) == "dotnet")
            return program;
        if (File.Exists($"{bare}.dll"))
            return OperatingSystem.IsWindows() ? $"{bare}.exe" : path;
        Linux.Require(program);
        if (File.Exists(path))
            return path;
        if (!program.Contains('/', StringComparison.Ordinal))
            Installed.Require(program);
        return program;
    }

    private static async Task<bool> AsTask(Task task)
    {
        await task;
        return true;
    }

    private async Task ReadErrorsAsync()
    {
        char[] buffer = new char[4096];
        while (await process.StandardError.ReadAsync(buffer, 0, buffer.Length) is > 0 and var count)
        {
            lock (said)
                said.Append(buffer, 0, count);
        }
    }
}

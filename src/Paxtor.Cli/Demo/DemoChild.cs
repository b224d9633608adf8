using System.Diagnostics;
using System.Text.Json;
using Paxtor.Cli.Connecting;
using Paxtor.Cli.Printing;
using Paxtor.Cli.Running;

namespace Paxtor.Cli.Demo;

/// <summary>
/// A child process of the demo. Its standard input stays open while the demo runs, and the process ends when it closes.
/// So no process is left, even if the demo itself is killed.
/// </summary>
internal sealed class DemoChild : IAsyncDisposable
{
    private const int ErrorLinesKept = 20;
    private readonly Process process;
    private readonly Task reading;
    private readonly Queue<string> errors = new();
    private volatile bool isKilled;
    private volatile bool mayEnd;

    private DemoChild(string name, Process process, EventStream events, bool mayEnd)
    {
        Name = name;
        this.process = process;
        this.mayEnd = mayEnd;
        reading = WatchAsync(events);
    }

    public string Name { get; }

    public bool HasExited => process.HasExited;

    /// <summary>Starts a process. An error exit is a failure, and so is an unasked one unless it may end.</summary>
    public static DemoChild Start(
        string name,
        IEnumerable<string> arguments,
        EventStream events,
        bool mayEnd = false,
        string? connectionString = null
    )
    {
        ProcessStartInfo info = Self.Start(arguments);
        info.Environment[DemoSettings.DiagnosticsVariable] = "0";
        info.Environment[CommandSettings.PostgresConnection.Variable!] = connectionString;
        info.RedirectStandardInput = true;
        info.RedirectStandardOutput = true;
        info.RedirectStandardError = true;
        Process started = Process.Start(info) ?? throw new InvalidOperationException($"{name} could not be started.");
        return new DemoChild(name, started, events, mayEnd);
    }

    /// <summary>Sends one line.</summary>
    public async Task SendAsync(string line)
    {
        try
        {
            await process.StandardInput.WriteLineAsync(line).ConfigureAwait(false);
            await process.StandardInput.FlushAsync().ConfigureAwait(false);
        }
        catch (IOException)
        {
            // The process has ended. The reader of its output reports that.
        }
    }

    /// <summary>Sends the line that makes the process end.</summary>
    public Task SendLastAsync(string line)
    {
        mayEnd = true;
        return SendAsync(line);
    }

    /// <summary>Ends the process by SIGKILL, like a power failure.</summary>
    public async Task KillAsync()
    {
        isKilled = true;
        process.Kill();
        await process.WaitForExitAsync().ConfigureAwait(false);
    }

    /// <summary>Waits until the process has ended, and all its output was read.</summary>
    public async Task WaitForExitAsync(CancellationToken cancellationToken)
    {
        await process.WaitForExitAsync(cancellationToken).ConfigureAwait(false);
        await reading.WaitAsync(cancellationToken).ConfigureAwait(false);
    }

    public async ValueTask DisposeAsync()
    {
        if (!process.HasExited)
            await KillAsync().ConfigureAwait(false);
        await reading.ConfigureAwait(false);
        process.Dispose();
    }

    private async Task WatchAsync(EventStream events)
    {
        Task output = Task.WhenAll(ReadEventsAsync(events), ReadErrorsAsync());
        await process.WaitForExitAsync().ConfigureAwait(false);
        if (isKilled || (mayEnd && process.ExitCode == ExitCodes.Ok))
        {
            await output.ConfigureAwait(false);
            return;
        }

        await Task.WhenAny(output, Task.Delay(DemoSettings.OutputTimeout, TimeProvider.System)).ConfigureAwait(false);
        string reason = $"The demo cannot go on: {Name} exited with code {process.ExitCode}.";
        lock (errors)
            reason = string.Join(Environment.NewLine, [reason, .. errors]);
        events.Fail(reason);
    }

    private async Task ReadEventsAsync(EventStream events)
    {
        while (await process.StandardOutput.ReadLineAsync().ConfigureAwait(false) is { } line)
        {
            try
            {
                events.Add(Name, DemoEvent.Parse(line));
            }
            catch (JsonException)
            {
                Keep(line);
            }
        }
    }

    private async Task ReadErrorsAsync()
    {
        while (await process.StandardError.ReadLineAsync().ConfigureAwait(false) is { } line)
            Keep(line);
    }

    private void Keep(string line)
    {
        lock (errors)
        {
            errors.Enqueue(line);
            if (errors.Count > ErrorLinesKept)
                errors.Dequeue();
        }
    }
}

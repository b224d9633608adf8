using System.Diagnostics;
using System.Text.Json;
using System.Threading.Channels;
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

    private DemoChild(string name, Process process, ChannelWriter<(DemoChild From, DemoEvent Event)> events)
    {
        Name = name;
        this.process = process;
        reading = Task.WhenAll(ReadEventsAsync(events), ReadErrorsAsync());
    }

    public string Name { get; }

    public bool HasExited => process.HasExited;

    /// <summary>The exit code of the process, after its end.</summary>
    public int ExitCode => process.ExitCode;

    public static DemoChild Start(
        string name,
        IEnumerable<string> arguments,
        ChannelWriter<(DemoChild From, DemoEvent Event)> events
    )
    {
        ProcessStartInfo info = Self.Start(arguments);
        info.Environment[DemoSettings.DiagnosticsVariable] = "0";
        info.RedirectStandardInput = true;
        info.RedirectStandardOutput = true;
        info.RedirectStandardError = true;
        Process started = Process.Start(info) ?? throw new InvalidOperationException($"{name} could not be started.");
        return new DemoChild(name, started, events);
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

    /// <summary>Ends the process by SIGKILL, like a power failure.</summary>
    public async Task KillAsync()
    {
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

    /// <summary>Returns the last lines of its standard error.</summary>
    public string LastErrors()
    {
        lock (errors)
            return string.Join(Environment.NewLine, errors);
    }

    private async Task ReadEventsAsync(ChannelWriter<(DemoChild From, DemoEvent Event)> events)
    {
        while (await process.StandardOutput.ReadLineAsync().ConfigureAwait(false) is { } line)
        {
            try
            {
                events.TryWrite((this, DemoEvent.Parse(line)));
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

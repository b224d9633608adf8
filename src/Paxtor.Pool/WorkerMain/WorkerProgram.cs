using System.Globalization;
using System.Text;
using Microsoft.Extensions.Logging;
using Microsoft.Win32.SafeHandles;
using Paxtor.Foundation.Unix;
using Paxtor.Pool.Code;
using Paxtor.Pool.Launching;
using Paxtor.Pool.Lifelines;
using Paxtor.Pool.Master;
using Paxtor.Pool.Members;
using Paxtor.Pool.Output;
using Paxtor.Pool.Platform;
using Paxtor.Pool.Programs;

namespace Paxtor.Pool.WorkerMain;

/// <summary>The program that the launcher runs on a worker.</summary>
internal static class WorkerProgram
{
    /// <summary>The exit code of a worker that could not start.</summary>
    private const int Failed = 70;

    /// <summary>Jobs may block threads. The pool's own work must not wait until the runtime creates new ones.</summary>
    private const int LeastThreads = 32;

    /// <summary>Runs a worker to its end. Its settings come on standard input.</summary>
    /// <param name="arguments">The extra arguments of the pool. Jobs read them from the environment.</param>
    /// <returns>The exit code.</returns>
    public static int Run(string[] arguments)
    {
        _ = arguments;
        int toMaster = WorkerStreams.Redirect();
        ProgramOutput.Install();
        MasterWatchdog? watchdog = null;
        Action<string> end = MasterWatchdog.EndProcess;
        try
        {
            WorkerSettings settings = WorkerSettings.Read(SettingsInput.ReadLine());
            if (!settings.Credentials.IsLoopbackOnly && !FindsMaster(settings, toMaster))
                return Failed;

            if (settings.NewLine != Environment.NewLine)
                Console.Out.NewLine = Console.Error.NewLine = settings.NewLine;
            settings.Culture?.Check(settings.Name);
            settings.Culture?.MakeDefault();
            // A standby runs no jobs, and needs its own directory to start workers.
            if (!settings.IsStandby)
                settings.Credentials.Limits.Program?.Adopt();
            if (settings.IsStandby)
                end = MasterWatchdog.EndThisProcess;
            WorkerProcessTree.BecomeRoot(settings.IsStandby);
            ThreadPool.GetMinThreads(out _, out int completion);
            ThreadPool.SetMinThreads(Math.Max(LeastThreads, Environment.ProcessorCount), completion);
            watchdog = new(
                settings.Credentials,
                settings.Name,
                end,
                SignalTimer.TryCreate(Libc.SIGKILL),
                MasterParent.Find(Environment.ProcessId, settings.MasterProcess)
            );
            WorkerLoggerFactory log = new(settings.Name);
#pragma warning disable VSTHRD002 // The main thread of a program that has no other work.
            return RunAsync(settings, watchdog, log, () => LetGo(ref toMaster)).GetAwaiter().GetResult();
#pragma warning restore VSTHRD002
        }
#pragma warning disable CA1031 // The program ends here, and reports every error.
        catch (Exception e)
#pragma warning restore CA1031
        {
            WorkerStreams.WriteError($"{e}\n");
            if (toMaster >= 0)
                Write(toMaster, $"{ShellScript.Mark} {ShellScript.Error} {e.Message.ReplaceLineEndings(" ")}\n");
            // A job may have started threads that would keep the process running, and nothing would watch it any more.
            if (watchdog is not null)
                end(e.Message);
            return Failed;
        }
    }

    /// <summary>If there is no route, tells the master why, and which ports are free for a tunnel.</summary>
    private static bool FindsMaster(WorkerSettings settings, int toMaster)
    {
        try
        {
            MasterRoute.Find(settings, Environment.GetEnvironmentVariable("SSH_CONNECTION"));
            return true;
        }
        catch (PoolException e)
        {
            WorkerStreams.WriteError($"{e.Message}\n");
            Write(toMaster, $"{ShellScript.Mark} {new NoRoute(TunnelPorts.FindFree(), e.Message).Write()}\n");
            return false;
        }
    }

    private static async Task<int> RunAsync(
        WorkerSettings settings,
        MasterWatchdog watchdog,
        WorkerLoggerFactory log,
        Action started
    )
    {
        PoolNode node = await PoolNode
            .JoinAsync(
                settings.Credentials,
                settings.Name,
                settings.IsStandby ? PoolRole.Standby : PoolRole.Worker,
                PoolMaster.Declare,
                log
            )
            .ConfigureAwait(false);
        node.WorkerId = Environment.GetEnvironmentVariable(WorkerProcessTree.Variable) ?? "";
        watchdog.Guide(node);
        string end;
        await using (node.ConfigureAwait(false))
        {
            JobPool pool = new(node, resources: settings.Resources);
            await pool.BeginAsync(CodeSources.For(node, ownsProcess: true)).ConfigureAwait(false);
            using Standby? standby = settings.IsStandby ? new Standby(node, pool, settings.Credentials) : null;
            try
            {
                await watchdog.Reached.ConfigureAwait(false);
                if (standby is not null)
                    await standby.PrepareAsync().ConfigureAwait(false);
                else if (settings.Platform != ApplicationFiles.PlatformOfThisProcess)
                    await ShippedCode.CheckAsync(node).ConfigureAwait(false);
                await node.BecomeMemberAsync().ConfigureAwait(false);
                standby?.Begin();
                started();
                end = await node.MasterLost.ConfigureAwait(false);
                watchdog.EndWithin(PoolNode.StopTimeout * 2, end);
            }
            finally
            {
                await pool.EndAsync().ConfigureAwait(false);
            }
        }

        ProgramOutput.OfThisProcess?.Save();
        watchdog.End(end);
        return 0;
    }

    private static void LetGo(ref int toMaster)
    {
        int descriptor = toMaster;
        toMaster = -1;
        WorkerStreams.LetGo(descriptor);
    }

    private static void Write(int descriptor, string text)
    {
        try
        {
            using FileStream stream = new(WorkerStreams.HandleOf(descriptor), FileAccess.Write, bufferSize: 0);
            stream.Write(Encoding.UTF8.GetBytes(text));
        }
        catch (IOException e)
        {
            // The remote shell is gone. The error is in the output file.
            Console.Error.WriteLine($"The error could not be sent to the master: {e.Message}");
        }
    }
}

/// <summary>
/// Makes the loggers of a worker. They write warnings and worse to standard error, which is the worker's output file.
/// </summary>
internal sealed class WorkerLoggerFactory(string node) : ILoggerFactory
{
    public ILogger CreateLogger(string categoryName) => new Logger(node, categoryName);

    public void AddProvider(ILoggerProvider provider) =>
        throw new NotSupportedException("A worker's log goes to its output file.");

    public void Dispose()
    {
        // Nothing is held.
    }

    private sealed class Logger(string node, string category) : ILogger
    {
        public IDisposable? BeginScope<TState>(TState state)
            where TState : notnull => null;

        public bool IsEnabled(LogLevel logLevel) => logLevel >= LogLevel.Warning && logLevel != LogLevel.None;

        public void Log<TState>(
            LogLevel logLevel,
            EventId eventId,
            TState state,
            Exception? exception,
            Func<TState, Exception?, string> formatter
        )
        {
            if (!IsEnabled(logLevel))
                return;
            string at = TimeProvider
                .System.GetUtcNow()
                .ToString("yyyy-MM-dd'T'HH:mm:ss.fff'Z'", CultureInfo.InvariantCulture);
            ProgramOutput.WriteToNode(
                $"{at} {node} {logLevel} {category}: {formatter(state, exception)}{(exception is null ? "" : Environment.NewLine + exception)}{Environment.NewLine}"
            );
        }
    }
}

/// <summary>
/// Reads the line of settings on a worker's standard input. It does not use the console, which takes a while to set up
/// and reads ahead.
/// </summary>
internal static class SettingsInput
{
    private const int MaxBytes = 64 * 1024;

    /// <summary>Reads the line. Blocks until it has come.</summary>
    /// <exception cref="PoolException">The input ended, or the line is too long.</exception>
    public static string ReadLine()
    {
        using SafeFileHandle input = WorkerStreams.HandleOf(0);
        using FileStream stream = new(input, FileAccess.Read, bufferSize: 0);
        return ReadLine(stream);
    }

    /// <summary>Reads a line.</summary>
    /// <exception cref="PoolException">The input ended, or the line is too long.</exception>
    internal static string ReadLine(Stream stream)
    {
        byte[] bytes = new byte[MaxBytes];
        int count = 0;
        while (count < bytes.Length)
        {
            int read = stream.Read(bytes, count, bytes.Length - count);
            if (read == 0)
                throw new PoolException("The worker's settings did not arrive: the connection to the master was lost.");
            int end = Array.IndexOf(bytes, (byte)'\n', count, read);
            if (end >= 0)
                return Encoding.UTF8.GetString(bytes, 0, end);
            count += read;
        }

        throw new PoolException(
            $"Standard input does not contain worker settings: it is longer than {MaxBytes} bytes."
        );
    }
}

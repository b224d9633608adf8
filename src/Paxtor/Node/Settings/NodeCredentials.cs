using System.Security.Cryptography;
using Microsoft.Extensions.Logging;
using Paxtor.Transport;

namespace Paxtor.Node;

/// <summary>
/// The credentials of a node. While the node runs, it reads their files again every ten seconds. A change takes effect
/// when two reads agree, because a file may be half written. Thread-safe.
/// </summary>
internal sealed partial class NodeCredentials : IAsyncDisposable
{
    /// <summary>The pause before the second read of a change.</summary>
    private static readonly TimeSpan Settle = TimeSpan.FromSeconds(1);

    private readonly SecuritySetting setting;
    private readonly TimeSpan interval;
    private readonly CancellationTokenSource stopping = new();
    private Task reading = Task.CompletedTask;

    /// <summary>The files as last read, and as last used or refused.</summary>
    private string seen,
        judged;
    private volatile TransportSecurity now;
    private volatile string? problem;

    /// <summary>Reads the credentials for the first time.</summary>
    /// <param name="setting">The settings.</param>
    /// <param name="interval">How often the files are read again.</param>
    /// <exception cref="PaxtorConfigurationException">They cannot be used.</exception>
    public NodeCredentials(SecuritySetting setting, TimeSpan interval)
    {
        this.setting = setting;
        this.interval = interval;

        // Before the files are used: a later change of them is noticed.
        seen = judged = setting.Fingerprint();
        now = setting.Read();
        if (now.Revocation is { } revocation)
            throw new PaxtorConfigurationException($"Paxtor:CertificateFile and Paxtor:RevocationFile: {revocation}");
    }

    /// <summary>The credentials that the node uses.</summary>
    public TransportSecurity Now => now;

    /// <summary>The problem that the operator must solve, as a sentence, or null.</summary>
    public string? ProblemAt(DateTimeOffset time) => problem ?? now.ProblemAt(time);

    /// <summary>Begins to read the files again. Call it once.</summary>
    /// <param name="use">
    /// Called on the thread pool with each change. Throws a <see cref="TransportException"/> if it cannot be used.
    /// </param>
    /// <param name="time">The clock.</param>
    /// <param name="log">The log.</param>
    /// <param name="onBroken">Called if the reading ends with a defect.</param>
    public void Start(Action<TransportSecurity> use, TimeProvider time, ILogger log, Action<Exception> onBroken)
    {
        if (setting.HasFiles)
            reading = Task.Run(() => ReadAsync(use, time, log, onBroken));
    }

    /// <summary>Reads the files once, and uses a change that was there before.</summary>
    /// <returns>When to read them again.</returns>
    public TimeSpan Poll(Action<TransportSecurity> use, ILogger log)
    {
        string read = setting.Fingerprint();
        bool settled = read == seen;
        seen = read;
        if (!settled)
            return Settle < interval ? Settle : interval;

        // After a failure also without a change: the mode of a file may have been corrected.
        if (read != judged || problem is not null)
            Judge(use, log);
        judged = read;
        return interval;
    }

    public async ValueTask DisposeAsync()
    {
#pragma warning disable VSTHRD103, CA1849 // The callback is short, and CancelAsync is banned.
        stopping.Cancel();
#pragma warning restore VSTHRD103, CA1849
        // The read of a file on a network may hang.
        await reading.WaitAsync(Settle, TimeProvider.System).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        now.Dispose();
    }

    private async Task ReadAsync(
        Action<TransportSecurity> use,
        TimeProvider time,
        ILogger log,
        Action<Exception> onBroken
    )
    {
        try
        {
            TimeSpan pause = interval;
            while (true)
            {
                await Task.Delay(pause, time, stopping.Token).ConfigureAwait(false);
                pause = Poll(use, log);
            }
        }
        catch (Exception) when (stopping.IsCancellationRequested)
        {
            // The node stops, and so does its network.
        }
#pragma warning disable CA1031 // It is reported, and ends the node.
        catch (Exception e)
#pragma warning restore CA1031
        {
            onBroken(e);
        }
    }

    private void Judge(Action<TransportSecurity> use, ILogger log)
    {
        try
        {
            TransportSecurity read = setting.Read();
            if (read.Access.ToString() != now.Access.ToString())
                throw new PaxtorConfigurationException(
                    $"The new credential is that of a {read.Access}, but the node is running as a {now.Access}: "
                        + "restart the node to change its role."
                );
            use(read);
            now = read;
            problem = null;
            LogChanged(log, string.Join(", ", read.Accepted));
            // The list is used all the same, since it may revoke other nodes too.
            if (read.Revocation is { } revocation)
                LogUnusable(log, revocation);
        }
        catch (Exception e) when (e is PaxtorConfigurationException or TransportException or CryptographicException)
        {
            string found =
                $"{e.Message} The node keeps using its previous credentials, and rereads the files every "
                + $"{interval.TotalSeconds} s.";
            if (problem != found)
                LogUnusable(log, found);
            problem = found;
        }
    }

    [LoggerMessage(
        EventId = 213,
        Level = LogLevel.Information,
        Message = "The node has reloaded its changed credentials. It accepts: {Accepted}."
    )]
    private static partial void LogChanged(ILogger logger, string accepted);

    [LoggerMessage(EventId = 214, Level = LogLevel.Warning, Message = "{Problem}")]
    private static partial void LogUnusable(ILogger logger, string problem);
}

using System.Globalization;
using System.Net;
using System.Net.Sockets;
using System.Text;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Logging;
using Paxtor.Cli.Metrics;
using Paxtor.Foundation;
using Paxtor.Hosting;
using Paxtor.Transport;

namespace Paxtor.Cli.Commands;

/// <summary>
/// Answers the probes of a node over HTTP: <c>/live</c> and <c>/ready</c>, with status 200 or 503 and a sentence.
/// <c>/metrics</c> has the metrics of this process, for Prometheus.
/// </summary>
/// <remarks>
/// .NET's <see cref="HttpListener"/> refuses a request whose host name is not the configured one, and on all addresses
/// it does not listen on IPv6. Kestrel would have to be installed besides .NET, and at its connection limit it refuses
/// the new connection, which is the probe, instead of closing an idle one.
/// </remarks>
internal sealed class HealthServer : IDisposable
{
    private const int MaxConnections = 1024;
    private const int MaxRequestBytes = 8192;
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(10);

    private readonly Socket socket;
    private readonly CancellationTokenSource stopping = new();
    private readonly MetricCollector metrics = new(PaxtorTelemetry.Meter.Name);

    private HealthServer(Socket socket) => this.socket = socket;

    /// <summary>
    /// Takes the port and begins to measure, so call it before the node starts. Connections wait until
    /// <see cref="Start"/>.
    /// </summary>
    /// <param name="endpoint">An IP address, or <c>*</c> for all addresses, and a port. Null for no server.</param>
    /// <exception cref="PaxtorConfigurationException">The endpoint is malformed or cannot be used.</exception>
    public static HealthServer? Open(string? endpoint)
    {
        if (endpoint is null)
            return null;
        string all = Socket.OSSupportsIPv6 ? "[::]" : "0.0.0.0";
        string text = endpoint.StartsWith("*:", StringComparison.Ordinal) ? all + endpoint[1..] : endpoint;
        if (!IPEndPoint.TryParse(text, out IPEndPoint? address) || address.Port == 0)
            throw new PaxtorConfigurationException(
                $"--health is '{endpoint}'; expected 'address:port', such as 127.0.0.1:4701, "
                    + "or *:4701 for all addresses."
            );
        try
        {
            return new HealthServer(Listener.Bind(address, isDualMode: address.Address.Equals(IPAddress.IPv6Any)));
        }
        catch (SocketException e)
        {
            throw new PaxtorConfigurationException(
                $"--health: cannot listen on '{endpoint}': {e.Message}. Choose another address or port.",
                e
            );
        }
    }

    /// <summary>Begins to answer.</summary>
    public void Start(PaxtorNode node, ILoggerFactory? loggers = null)
    {
        TimeProvider time = TimeProvider.System;
        ILogger logger = Node.GuardedLoggerFactory.Of(loggers).CreateLogger("Paxtor.Transport");
        TransportLogMessages log = new(logger, "The health port", time);
        HandshakeGate gate = new(MaxConnections, MaxConnections, log, time) { CountsFailures = false };
        _ = new Listener(socket, log).RunAsync(gate, new(log), p => ServeAsync(p, node), time, stopping.Token);
    }

    /// <summary>Closes the port.</summary>
    public void Dispose()
    {
        stopping.Cancel();
        socket.Dispose();
        metrics.Dispose();
    }

    private async Task ServeAsync(HandshakePlace place, PaxtorNode node)
    {
        using Socket client = place.Socket;
        using CancellationTokenSource limit = CancellationTokenSource.CreateLinkedTokenSource(stopping.Token);
        limit.CancelAfter(Timeout);
        try
        {
            NetworkStream stream = new(client);
            await using (stream.ConfigureAwait(false))
                await AnswerAsync(stream, node, limit.Token).ConfigureAwait(false);
        }
        catch (Exception e) when (e is IOException or OperationCanceledException or ObjectDisposedException)
        {
            // The client has gone or is too slow, or the gate has closed its connection. It asks again.
        }
    }

    private async Task AnswerAsync(NetworkStream stream, PaxtorNode node, CancellationToken cancellationToken)
    {
        byte[] request = new byte[MaxRequestBytes];
        int length = 0;
        while (request.AsSpan(0, length).IndexOf("\r\n\r\n"u8) < 0)
        {
            int read = await stream.ReadAsync(request.AsMemory(length), cancellationToken).ConfigureAwait(false);
            if (read == 0)
                return; // The client has gone, or sends too much.
            length += read;
        }

        string[] line = Encoding.ASCII.GetString(request, 0, request.AsSpan().IndexOf((byte)'\r')).Split(' ');
        string? path = line.ElementAtOrDefault(1)?.Split('?')[0];
        IHealthCheck? check = path switch
        {
            "/live" => new LiveCheck(node),
            "/ready" => new ReadyCheck(node),
            _ => null,
        };
        (string status, string text) = ("404 Not Found", "Not found. Use /live, /ready or /metrics.\n");
        string type = "text/plain; charset=utf-8";
        if (path == "/metrics")
        {
            try
            {
                (status, text, type) = ("200 OK", metrics.Scrape(), PrometheusText.ContentType);
            }
            catch (AggregateException e)
            {
                (status, text) = ("500 Internal Server Error", $"A metric cannot be read: {e.Message}\n");
            }
        }
        else if (check is not null)
        {
            HealthCheckContext context = new()
            {
                Registration = new HealthCheckRegistration("node", check, HealthStatus.Unhealthy, tags: null),
            };
            HealthCheckResult result = await check.CheckHealthAsync(context, cancellationToken).ConfigureAwait(false);
            status = result.Status == HealthStatus.Unhealthy ? "503 Service Unavailable" : "200 OK";
            text = $"{result.Status}: {result.Description}\n";
        }

        byte[] body = Encoding.UTF8.GetBytes(text);
        string head = string.Create(
            CultureInfo.InvariantCulture,
            $"HTTP/1.1 {status}\r\nContent-Type: {type}\r\nContent-Length: {body.Length}\r\nConnection: close\r\n\r\n"
        );
        await stream.WriteAsync(Encoding.ASCII.GetBytes(head), cancellationToken).ConfigureAwait(false);
        if (line[0] != "HEAD")
            await stream.WriteAsync(body, cancellationToken).ConfigureAwait(false);
    }
}

using System.Text.Json;

namespace Paxtor.Etcd.Wire;

/// <summary>Reads the version of a member from its page <c>/version</c>, which needs no permission.</summary>
/// <remarks>It uses HTTP/1.1, since etcd without TLS takes every HTTP/2 connection for gRPC.</remarks>
internal static class VersionPage
{
    /// <summary>What logs say in place of the version if the member does not serve the page.</summary>
    public const string Unknown = "of an unknown version";

    private const int MaxBytes = 1024;

    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(10);

    /// <summary>Returns the version, or <see cref="Unknown"/>.</summary>
    public static async Task<string> ReadAsync(GrpcChannel channel)
    {
        // The caller may be on the loop, or on the thread of a connection.
        await Task.CompletedTask.ConfigureAwait(ConfigureAwaitOptions.ForceYielding);
        try
        {
            SocketsHttpHandler handler = new()
            {
                AllowAutoRedirect = false,
                UseProxy = false,
                ActivityHeadersPropagator = null,
                SslOptions = channel.Tls?.OptionsFor(channel.Address) ?? new(),
            };
            handler.SslOptions.ApplicationProtocols = null;
            using HttpClient client = new(handler) { Timeout = Timeout, MaxResponseContentBufferSize = MaxBytes };
            using JsonDocument page = JsonDocument.Parse(
                await client.GetByteArrayAsync(new Uri(channel.Address, "version")).ConfigureAwait(false)
            );
            return page.RootElement.GetProperty("etcdserver").GetString() ?? Unknown;
        }
#pragma warning disable CA1031 // The version only adorns a message, which says that it is unknown.
        catch (Exception)
#pragma warning restore CA1031
        {
            return Unknown;
        }
    }
}

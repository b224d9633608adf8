using System.Text.Json;

namespace Paxtor.Etcd.Wire;

/// <summary>Reads the version of a member from its page <c>/version</c>, which needs no permission.</summary>
internal static class VersionPage
{
    /// <summary>What logs say in place of the version if the member does not serve the page.</summary>
    public const string Unknown = "of an unknown version";

    private const int MaxBytes = 1024;

    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(10);

    /// <summary>Returns the version, or <see cref="Unknown"/>.</summary>
    public static async Task<string> ReadAsync(GrpcChannel channel)
    {
        using CancellationTokenSource timeout = new(Timeout, TimeProvider.System);
        try
        {
            using HttpResponseMessage response = await channel.GetAsync("version", timeout.Token).ConfigureAwait(false);
            await response.Content.LoadIntoBufferAsync(MaxBytes, timeout.Token).ConfigureAwait(false);
            using JsonDocument page = JsonDocument.Parse(
                await response.Content.ReadAsByteArrayAsync(timeout.Token).ConfigureAwait(false)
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

using Microsoft.Extensions.Logging;
using Paxtor.Quorum.Wire;
using Paxtor.Transport;

namespace Paxtor.Quorum.Connections;

/// <summary>
/// Keeps connections to voters. The address in the list of members and that in the settings are tried in turn: all
/// addresses may have changed at once, and then only the settings of the restarted nodes have the new ones.
/// </summary>
/// <param name="network">The node's network.</param>
/// <param name="settings">The voters in the settings.</param>
/// <param name="logger">The log, or null.</param>
internal sealed partial class VoterDialer(INetwork network, IReadOnlyList<VoterAddress> settings, ILogger? logger)
{
    /// <summary>
    /// Whether a text is an address that other nodes can dial: <c>host:port</c>, with a host and a port.
    /// </summary>
    public static bool CanDial(string endpoint) =>
        Endpoint.TryParse(endpoint, out Endpoint? parsed)
        && parsed is { IsAny: false, Port: not 0, Host.Length: <= NodeName.MaxHostChars };

    /// <summary>
    /// Returns the addresses of a voter, separated by commas. Empty if there is none that can be dialed.
    /// </summary>
    public string AddressesOf(string name, string recorded)
    {
        string configured = settings.FirstOrDefault(v => v.Name == name)?.Endpoint ?? "";
        return string.Join(',', new[] { recorded, configured }.Where(CanDial).Distinct());
    }

    /// <summary>Keeps a connection to a voter. Returns null if it has no address that can be dialed.</summary>
    public PeerId? TryOpen(string name, string recorded)
    {
        string both = AddressesOf(name, recorded);
        if (both.Length == 0)
            return null;
        try
        {
            return network.Open(name, both);
        }
        catch (TransportException e)
        {
            if (logger is not null)
                LogCannotDial(logger, name, e.Message);
            return null;
        }
    }

    [LoggerMessage(
        EventId = 83,
        Level = LogLevel.Warning,
        Message = "This node cannot connect to voter {Voter}: {Reason}"
    )]
    private static partial void LogCannotDial(ILogger logger, string voter, string reason);
}

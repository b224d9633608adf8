using Paxtor.Quorum.Wire;
using Paxtor.Transport;

namespace Paxtor.Node;

/// <summary>
/// Checks that a node's credential suffices for its other settings. Without one, all endpoints must be on the loopback
/// address, and a voter needs an operator's.
/// </summary>
internal static class CredentialCheck
{
    /// <exception cref="PaxtorConfigurationException">
    /// It does not suffice, or an endpoint is malformed. The credential is then disposed.
    /// </exception>
    public static void Run(TransportSecurity security, PaxtorOptions options, MembershipSetting member)
    {
        try
        {
            CheckEndpoints(security, options, member);
            CheckRole(security, member);
        }
        catch (PaxtorConfigurationException)
        {
            security.Dispose();
            throw;
        }
    }

    private static void CheckRole(TransportSecurity security, MembershipSetting member)
    {
        if (!member.IsVoter || security.Access.Role == AccessRole.Operator)
            return;
        string reason = member.IsInQuorum ? "Paxtor:Quorum" : "Paxtor:DataDirectory";
        throw new PaxtorConfigurationException(
            $"This node is a voter ({reason}), but has the credential of a {security.Access}. Voters require the "
                + "cluster secret, or a certificate without a role."
        );
    }

    /// <summary>Checks the endpoints without their defaults, so that an error names the setting to correct.</summary>
    private static void CheckEndpoints(TransportSecurity security, PaxtorOptions options, MembershipSetting member)
    {
        string? listen = EndpointSetting.ReadListen(options.Listen);
        CheckEndpoint(security, "Paxtor:Listen", listen);
        CheckEndpoint(security, "Paxtor:Advertise", EndpointSetting.ReadAdvertise(options.Advertise, listen));
        foreach (VoterAddress voter in member.Listed)
            CheckEndpoint(security, "Paxtor:Quorum", voter.Endpoint);
        if (listen is null)
            CheckEndpoint(
                security,
                options.Backplane is null
                    ? "The node listens for calls of its actors"
                    : "The node listens for the SignalR messages of other instances",
                options.FreePort,
                " If all instances run on one machine, Paxtor:Listen=127.0.0.1:0 needs no secret."
            );
    }

    private static void CheckEndpoint(TransportSecurity security, string setting, string? endpoint, string hint = "")
    {
        if (endpoint is null)
            return;
        // .NET takes some of them for a part of an international host name, which no other node could resolve.
        if (SettingText.Show(endpoint) != endpoint)
            throw new PaxtorConfigurationException($"{setting}: '{endpoint}' has an invisible character. Remove it.");
        try
        {
            security.CheckEndpoint(endpoint);
        }
        catch (TransportException e)
        {
            throw new PaxtorConfigurationException($"{setting}: {e.Message}{hint}", e);
        }
    }
}

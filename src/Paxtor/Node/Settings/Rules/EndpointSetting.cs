using System.Net;
using System.Net.Sockets;
using Paxtor.Foundation.Text;
using Paxtor.Quorum.Wire;

namespace Paxtor.Node;

/// <summary>
/// Reads <c>Listen</c> and <c>Advertise</c>. A template such as Kubernetes' <c>$(POD_IP):4702</c> cannot add brackets
/// to IPv6 addresses alone, so they are corrected here, to the form that nodes of all versions can dial.
/// </summary>
/// <remarks>
/// The transport has the rules, which <see cref="CredentialCheck"/> applies: <c>Endpoint.TryParse</c> checks the
/// syntax, and <c>TransportSecurity.CheckEndpoint</c> allows only loopback addresses without a credential.
/// </remarks>
internal static class EndpointSetting
{
    /// <summary>Returns both endpoints, with their defaults.</summary>
    /// <exception cref="PaxtorConfigurationException">The node advertises an endpoint, but does not listen.</exception>
    public static (string? Listen, string? Advertise) Read(
        PaxtorOptions options,
        MembershipSetting member,
        SettingOrigin origin
    )
    {
        string? listen = ReadListen(options.Listen);
        string? advertise = ReadAdvertise(options.Advertise, listen);
        VoterAddress? ownEntry = member.OwnEntry;
        if (ownEntry is not null)
            return (listen ?? DefaultListen(ownEntry), advertise ?? ownEntry.Endpoint);
        if (listen is not null)
            return (listen, advertise);
        if (advertise is not null)
            throw new PaxtorConfigurationException(
                "Paxtor:Advertise is set, but this node does not listen: set Paxtor:Listen."
            );

        // Every node declares the supervisor.
        bool declaresActors = options.Processes.Classes.Count > 1;
        if (!declaresActors && options.Backplane is null)
            return (null, null);
        options.FreePort ??= ChooseFreePort(options, member, origin);
        return (options.FreePort, null);
    }

    /// <summary>Removes an endpoint's padding, and the brackets around an IPv4 address.</summary>
    /// <exception cref="PaxtorConfigurationException">It is not ASCII.</exception>
    public static string? ReadListen(string? setting)
    {
        string? text = TypedText.Unpad(setting);
        if (text is null)
            return null;
        // With a typographic dash, it would be the valid name of another host.
        if (TypedText.Hint(text) is [_, ..] hint)
            throw new PaxtorConfigurationException($"'{text}' is not a valid endpoint.{hint}");
        (string host, string port) = Split(text);
        bool hasBrackets = host.StartsWith('[') && host.EndsWith(']');
        return hasBrackets && IsAddress(host[1..^1], AddressFamily.InterNetwork) ? host[1..^1] + port : text;
    }

    /// <summary>
    /// Also adds brackets to an IPv6 address that is followed by the port of <paramref name="listen"/>. Any other last
    /// group may belong to an address whose port was forgotten.
    /// </summary>
    public static string? ReadAdvertise(string? setting, string? listen)
    {
        string? text = ReadListen(setting);
        if (text is null || listen is null)
            return text;
        (string host, string port) = Split(text);
        bool lacksBrackets = !host.StartsWith('[') && IsAddress(host, AddressFamily.InterNetworkV6);
        return lacksBrackets && port == Split(listen).Port ? $"[{host}]{port}" : text;
    }

    /// <summary>
    /// A voter whose host is a DNS name listens on all addresses. A container may start before its own name resolves,
    /// and on Debian that name is 127.0.1.1 on the machine itself, where no other machine reaches it.
    /// </summary>
    private static string DefaultListen(VoterAddress voter)
    {
        (string host, string port) = Split(voter.Endpoint);
        bool isDnsName =
            !IPAddress.TryParse(host, out _)
            && !host.Equals("localhost", StringComparison.OrdinalIgnoreCase)
            && !host.EndsWith(".localhost", StringComparison.OrdinalIgnoreCase);
        return isDnsName ? $"*{port}" : voter.Endpoint;
    }

    /// <summary>Returns where a client listens for other nodes, or null if it does so only when told.</summary>
    private static string? ChooseFreePort(PaxtorOptions options, MembershipSetting member, SettingOrigin origin)
    {
        IReadOnlyList<string>? databaseHosts = options.Engine?.ReadHosts();
        // A database on the loopback address may be a proxy in this pod. Only a credential allows another address.
        if (databaseHosts is not null)
            return FreePort.Towards(databaseHosts, avoidsLoopback: SecuritySetting.HasCredential(options));
        // A backplane cannot work without connections, so it also listens where actors need the setting.
        bool hasServers = options.Engine is not null || member.Listed.Any();
        if (options.Sources.ConnectionKey is null && (options.Backplane is null || !hasServers))
            return null;
        return FreePort.Towards(ReadServerHosts(options, member, origin));
    }

    /// <summary>Returns the hosts of the listed voters, or of the engine's servers.</summary>
    public static IEnumerable<string> ReadServerHosts(
        PaxtorOptions options,
        MembershipSetting member,
        SettingOrigin origin
    )
    {
        if (options.Engine is null)
            return member.Listed.Select(static voter => Split(voter.Endpoint).Host.Trim('[', ']'));
        return options.Engine.ReadHosts() ?? SettingText.Split(origin.Entries).Select(HostOfUrl);
    }

    private static string HostOfUrl(string url) =>
        Uri.TryCreate(url, UriKind.Absolute, out Uri? uri) ? uri.IdnHost : url;

    /// <summary>The port includes its colon. Both parts are empty if no colon follows a host.</summary>
    private static (string Host, string Port) Split(string text)
    {
        int colon = text.LastIndexOf(':');
        return colon > 0 ? (text[..colon], text[colon..]) : ("", "");
    }

    private static bool IsAddress(string host, AddressFamily family) =>
        IPAddress.TryParse(host, out IPAddress? address) && address.AddressFamily == family;
}

using System.Net;
using System.Net.Sockets;
using Paxtor.Foundation.Text;

namespace Paxtor.Node;

/// <summary>
/// Reads <c>Listen</c> and <c>Advertise</c>. A template such as Kubernetes' <c>$(POD_IP):4702</c> cannot add brackets
/// to IPv6 addresses alone, so they are corrected here, to the form that nodes of all versions can dial. Other faults
/// are left for the transport to report.
/// </summary>
internal static class EndpointSetting
{
    /// <summary>Removes the brackets around an IPv4 address.</summary>
    public static string? ReadListen(string? setting)
    {
        string? text = TypedText.Unpad(setting) is { } given ? TypedText.Clean(given) : null;
        return Split(text) is (['[', .. var host, ']'], var port) && Is(AddressFamily.InterNetwork, host)
            ? host + port
            : text;
    }

    /// <summary>
    /// Also adds brackets to an IPv6 address that is followed by the port of <paramref name="listen"/>. Any other last
    /// group may belong to an address whose port was forgotten.
    /// </summary>
    public static string? ReadAdvertise(string? setting, string? listen)
    {
        if (ReadListen(setting) is not { } text)
            return null;
        (string host, string port) = Split(text);
        return host is not ['[', ..] && port == Split(listen).Port && Is(AddressFamily.InterNetworkV6, host)
            ? $"[{host}]{port}"
            : text;
    }

    /// <summary>The port includes its colon.</summary>
    private static (string Host, string Port) Split(string? text) =>
        text?.LastIndexOf(':') is > 0 and int colon ? (text[..colon], text[colon..]) : ("", "");

    private static bool Is(AddressFamily family, string host) =>
        IPAddress.TryParse(host, out IPAddress? address) && address.AddressFamily == family;
}

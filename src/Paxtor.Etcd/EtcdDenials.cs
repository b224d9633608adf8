using System.Text;
using Microsoft.Extensions.Logging;
using Paxtor.Coordination;
using Paxtor.Etcd.Wire;
using Paxtor.Foundation.Loop;
using Paxtor.Foundation.Time;
using Paxtor.Node;

namespace Paxtor.Etcd;

/// <summary>Explains and logs etcd's denials, and knows whether it denies this node everything.</summary>
[OnLoop]
internal sealed partial class EtcdDenials(EventLoop loop, EtcdSettings settings, ILogger logger)
{
    private static readonly TimeSpan LogInterval = TimeSpan.FromMinutes(1);

    private (string Text, long Until) logged;

    /// <summary>Why etcd denies even a probe, or null. Calls then fail without being sent.</summary>
    public string? Total { get; private set; }

    private string Prefix => SettingText.Show(Encoding.UTF8.GetString(settings.Prefix));

    /// <summary>Whether a text from etcd says that the user lacks a permission.</summary>
    public static bool IsDenial(string message) => message.Contains("permission denied", StringComparison.Ordinal);

    /// <summary>Records the response to a probe from a member that has a quorum.</summary>
    /// <param name="reply">The response.</param>
    /// <param name="isPasswordRefused">Whether the node has no token because of its password.</param>
    public void OnProbe(GrpcReply reply, bool isPasswordRefused)
    {
        string? earlier = Total;
        Total =
            isPasswordRefused
                ? $"etcd refuses the password of the user '{settings.User!.Name}', or has no such user. Correct "
                    + "Paxtor:Etcd:UserName and the password (paxtor: --etcd-user, --etcd-password-file)."
            : reply.IsOk ? null
            : IsDenial(reply.Message) ? NoPermission()
            : "etcd requires a user. Set Paxtor:Etcd:UserName and Paxtor:Etcd:PasswordFile (paxtor: --etcd-user, "
                + "--etcd-password-file).";
        if (Total is not null)
            Log(Total);
        else if (earlier is not null)
        {
            logged = default;
            LogAccepted(logger);
        }
    }

    /// <summary>Returns the exception for a request that etcd has denied.</summary>
    public PermissionDeniedException OfRequest()
    {
        string text = Total ?? NoPermission();
        Log(text);
        return new PermissionDeniedException(text);
    }

    private string NoPermission() =>
        $"etcd denies {(settings.User is { } user ? $"the user '{user.Name}'" : "the user of the client certificate")} "
        + $"access to the prefix '{Prefix}'. Correct Paxtor:Etcd:Prefix (paxtor: --etcd-prefix), or grant a role of "
        + "the user read and write permission: etcdctl role grant-permission ROLE --prefix=true readwrite PREFIX";

    private void Log(string text)
    {
        long now = loop.Time.GetTimestamp();
        if (text == logged.Text && now < logged.Until)
            return;
        logged = (text, now + loop.Time.ToTimestamp(LogInterval));
        LogDenied(logger, text);
    }

    [LoggerMessage(Level = LogLevel.Error, Message = "{Denial}")]
    private static partial void LogDenied(ILogger logger, string denial);

    [LoggerMessage(Level = LogLevel.Information, Message = "etcd accepts this node's requests again.")]
    private static partial void LogAccepted(ILogger logger);
}

using Microsoft.Extensions.Logging;
using Paxtor.Foundation.Boundary;
using Paxtor.Foundation.DotNetPrivate;

namespace Paxtor.Node;

/// <summary>Warns about what a node loses on a .NET that lacks one of the <see cref="PrivateMembers"/>.</summary>
internal static partial class RuntimeCheck
{
    /// <summary>Checks on the thread pool, since the probes must be compiled, which would delay the start.</summary>
    public static void Begin(ILogger logger) =>
        _ = Detached.RunAsync(() =>
        {
            foreach (string loss in PrivateMembers.FindLosses())
                LogPrivateMemberMissing(logger, Environment.Version, loss);
            return Task.CompletedTask;
        });

    [LoggerMessage(
        980,
        LogLevel.Warning,
        ".NET {Version} or one of its packages lacks a private member that Paxtor uses: {Loss}. Upgrade Paxtor."
    )]
    private static partial void LogPrivateMemberMissing(ILogger logger, Version version, string loss);
}

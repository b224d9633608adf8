using Microsoft.Extensions.Logging;

namespace Paxtor.Names;

/// <summary>The log messages about versions of classes.</summary>
internal static partial class VersionLogMessages
{
    [LoggerMessage(
        EventId = 690,
        Level = LogLevel.Debug,
        Message = "The actor {Key} is moving to {Node}, because its class on this node lacks a method that it needs."
    )]
    public static partial void Moves(ILogger log, LockKey key, string node);

    [LoggerMessage(
        EventId = 691,
        Level = LogLevel.Warning,
        Message = "A node advertises at most {Bytes} bytes of actor methods, so these classes are left out: {Classes}. "
            + "During a rolling update, their actors may start on a node that lacks a new method. Update all nodes "
            + "before calling one, or host these classes on other nodes."
    )]
    public static partial void NotAdvertised(ILogger log, int bytes, string classes);
}

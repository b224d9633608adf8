using System.CommandLine;
using Microsoft.Extensions.Logging;

namespace Paxtor.Cli.Connecting;

/// <summary>The option that sets the log level. Logs go to standard error.</summary>
internal static class Logging
{
    public static Option<LogLevel> Option(LogLevel usual) =>
        new("--log")
        {
            Description =
                "The minimum level logged to standard error: Trace, Debug, Information, Warning, Error, None. "
                + $"Default: {usual}.",
            DefaultValueFactory = _ => usual,
            HelpName = "level",
        };

    /// <summary>Creates the log.</summary>
    /// <param name="level">The lowest level that is logged.</param>
    /// <param name="audit">Whether each change by an operator is logged at any level.</param>
    public static ILoggerFactory Factory(LogLevel level, bool audit = false) =>
        LoggerFactory.Create(logging =>
            logging
                .SetMinimumLevel(level)
                .AddFilter("Paxtor.Audit", audit && level > LogLevel.Information ? LogLevel.Information : level)
                // The dashboard's host also throws what it logs, for example that a port is in use.
                .AddFilter("Microsoft.Extensions.Hosting.Internal.Host", audit ? LogLevel.None : level)
                .AddSimpleConsole(static o =>
                {
                    o.SingleLine = true;
                    o.UseUtcTimestamp = true;
                    o.TimestampFormat = "yyyy-MM-ddTHH:mm:ss.fffZ ";
                })
                .AddConsole(static o => o.LogToStandardErrorThreshold = LogLevel.Trace)
        );
}

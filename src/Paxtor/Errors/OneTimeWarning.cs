using Microsoft.Extensions.Logging;

namespace Paxtor;

/// <summary>Advises against a use that works, the first time that a node sees it. Thread-safe.</summary>
internal sealed partial class OneTimeWarning
{
    private bool isLogged;

    public void Log(ILogger log, string warning)
    {
        if (!Interlocked.Exchange(ref isLogged, true))
            LogWarning(log, warning);
    }

    [LoggerMessage(721, LogLevel.Warning, "{Warning}")]
    private static partial void LogWarning(ILogger log, string warning);
}

using Microsoft.Extensions.Logging;

namespace Paxtor.Etcd;

/// <summary>A value from files that an operator may replace while the node runs. Thread-safe.</summary>
/// <remarks>
/// A renewal is not atomic: a file may be missing or empty, or a certificate may be newer than its key. So the last
/// usable value counts until the files are usable again.
/// </remarks>
internal sealed class RenewedFiles<T>
{
    private readonly Lock gate = new();
    private readonly string what;
    private readonly Func<string?[]> read;
    private readonly Func<string?[], T> parse;
    private readonly ILogger logger;
    private string?[] texts;
    private T value;
    private string? problem;

    /// <summary>Reads the files.</summary>
    /// <param name="what">Names the value in the log.</param>
    /// <param name="read">Returns the texts of the files.</param>
    /// <param name="parse">Makes the value from them.</param>
    /// <param name="logger">The log.</param>
    /// <exception cref="PaxtorConfigurationException">A file cannot be used.</exception>
    public RenewedFiles(string what, Func<string?[]> read, Func<string?[], T> parse, ILogger logger)
    {
        this.what = what;
        this.read = read;
        this.parse = parse;
        this.logger = logger;
        texts = read();
        value = parse(texts);
    }

    /// <summary>Reads the files again. Not on the loop.</summary>
    public T Read()
    {
        lock (gate)
        {
            try
            {
                string?[] now = read();
                if (!now.SequenceEqual(texts))
                {
                    value = parse(now);
                    texts = now;
                    RenewalLogMessages.Renewed(logger, what);
                }

                problem = null;
            }
            catch (PaxtorConfigurationException e)
            {
                if (e.Message != problem)
                    RenewalLogMessages.Unusable(logger, what, e.Message);
                problem = e.Message;
            }

            return value;
        }
    }
}

internal static partial class RenewalLogMessages
{
    [LoggerMessage(Level = LogLevel.Information, Message = "The node has read the new {What} for etcd.")]
    public static partial void Renewed(ILogger logger, string what);

    [LoggerMessage(Level = LogLevel.Warning, Message = "The node keeps the previous {What} for etcd. {Reason}")]
    public static partial void Unusable(ILogger logger, string what, string reason);
}

using System.Globalization;

namespace Paxtor;

/// <summary>The progress of copying the program to the hosts. See <see cref="PoolOptions.Progress"/>.</summary>
/// <remarks>
/// The count begins again at zero after all copies have ended. A first start usually has two series of reports: one for
/// the worker program, and one for the application.
/// </remarks>
/// <param name="Hosts">The hosts that are still receiving files. Empty when all copies have ended.</param>
/// <param name="SentBytes">The bytes that were sent to all hosts together, counted before compression.</param>
/// <param name="TotalBytes">The bytes to send. It changes when another copy begins, or one fails.</param>
public sealed record PoolCopyProgress(IReadOnlyList<string> Hosts, long SentBytes, long TotalBytes)
{
    /// <summary>Returns a sentence such as <c>Copying the program to 8 hosts: 12.3 of 88.0 MB.</c></summary>
    public override string ToString()
    {
        string amount = string.Create(
            CultureInfo.InvariantCulture,
            $"{SentBytes / 1e6:0.0} of {TotalBytes / 1e6:0.0} MB"
        );
        return Hosts switch
        {
            [] => $"Copied {amount} of the program.",
            [var host] => $"Copying the program to {host}: {amount}.",
            _ => $"Copying the program to {Hosts.Count} hosts: {amount}.",
        };
    }
}

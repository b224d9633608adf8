using System.Globalization;

namespace Paxtor;

/// <summary>The progress of copying the program to the hosts. See <see cref="PoolOptions.Progress"/>.</summary>
/// <param name="Hosts">The hosts that are still receiving files. Empty in the last report.</param>
/// <param name="SentBytes">The bytes that were sent to all hosts together, counted before compression.</param>
/// <param name="TotalBytes">The bytes to send. It grows when another host asks for files.</param>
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

using System.Globalization;

namespace Paxtor.Tests.Processes.Remoting;

/// <summary>Values far beyond their limits, in a process whose heap has no room for a copy of them.</summary>
[Trait("Run", "Full")]
public sealed class OversizedTests
{
    private const string Limit = nameof(LimitReachedException);
    private const string Frame = "limited to 16777216. Send";

    /// <summary>What the outcome of a case contains, by the first word of its name.</summary>
    private static readonly Dictionary<string, string[]> Expected = new(StringComparer.Ordinal)
    {
        ["argument"] = [Limit, "TakeAsync", Frame],
        ["copy"] = [Limit, Frame],
        ["post"] = [Limit, "PostAsync", Frame],
        ["stream"] = [Limit, "StreamAsync", Frame],
        ["result"] = [nameof(CallFaultedException), Limit, "Return", "was handled", Frame],
        ["item"] = [Limit, "StreamAsync", Frame],
        ["start"] = [Limit, "bulk.started", Frame],
        ["name"] = [Limit, "The request to start actor", Frame],
        ["state"] = [Limit, "MaxStateBytes", "The previous state is unchanged"],
        ["stored"] = [Limit, "MaxStateBytes", "The previous state is unchanged"],
        ["exception"] = [nameof(CallFaultedException), "00 characters)"],
        ["constructor"] = [nameof(ProcessStartException), "00 characters)"],
        ["reminder"] = [Limit, "Use a short name"],
        ["key"] = [nameof(ArgumentException), "Use a hash"],
        ["prefixed"] = [nameof(ContractException), "the limit is 4096"],
        ["dictionary"] = [Limit, "Use a hash"],
        ["parse"] = [nameof(FormatException), "longer than 1048576 characters"],
        ["embedded"] = [nameof(ContractException), "TakeAsync", "larger than 16777216 bytes"],
        ["exit"] = ["xxx … (", "00 characters)"],
        ["nested"] = [Limit, "The limit is 1000 levels"],
        ["permanent"] = [nameof(ContractException), "the limit is 1048576"],
        ["below"] = ["passed"],
    };

    [Fact]
    public Task Values_Of200MiB_AreRefusedBeforeTheyAreCopied() => CheckAsync(200 << 20, heapMiB: 384);

    [Fact]
    [Trait("Run", "Long")]
    public Task Values_Of1600MB_AreRefusedBeforeTheyAreCopied() => CheckAsync(1_600_000_000, heapMiB: 1_792);

    private static async Task CheckAsync(int bytes, long heapMiB)
    {
        await using ChildProcess child = ChildProcess.Start(
            "TestWorker",
            ["peer", "oversized", $"{OwnPorts.Take()}", $"{bytes}"],
            info => info.Environment["DOTNET_GCHeapHardLimit"] = $"{heapMiB << 20:X}"
        );
        (int code, string output, string errors) = await child.EndAsync();
        Assert.True(code == 0, output + errors);
        HashSet<string> seen = new(StringComparer.Ordinal);
        foreach (string line in output.Split('\n', StringSplitOptions.RemoveEmptyEntries))
        {
            string[] parts = line.Split('|', 3);
            string kind = parts[0].Split(' ')[0];
            seen.Add(kind);
            Assert.True(Expected[kind].All(text => parts[2].Contains(text, StringComparison.Ordinal)), line);
            // A buffer that doubles up to the limit of 16 MiB has allocated three times as much at most.
            // The limit for the arguments of a name that may start locally is an eighth of the free heap.
            long most = kind == "name" ? heapMiB / 8 * 3 : 56;
            Assert.True(kind == "below" || int.Parse(parts[1], CultureInfo.InvariantCulture) <= most, line);
        }

        Assert.Equal(Expected.Keys.Order(StringComparer.Ordinal), seen.Order(StringComparer.Ordinal));
    }
}

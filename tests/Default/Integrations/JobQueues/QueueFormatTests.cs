using System.Text;
using Paxtor.Coordination;

namespace Paxtor.JobQueues.Tests;

/// <summary>Nodes of all releases must derive the same keys and sizes from a record. Never change these.</summary>
public sealed class QueueFormatTests
{
    /// <summary>Blocked, with the arguments {}, the key k, the time 1, the order 2 and the place 3.</summary>
    private const string Record = "0802" + "12027B7D" + "1A016B" + "4801" + "5002" + "5803";
    private const string IsContextCertain = "B00101";
    private const string Zeros = "\0\0\0\0\0\0\0";

    [Fact]
    public void Records_GiveTheStoredIndexesGatesAndCounts()
    {
        Dictionary<string, string> expected = new()
        {
            ["paxtor/state/w/mail/job/a"] = $"0803{Record[4..]}6001{IsContextCertain}",
            ["paxtor/state/w/mail/job/b"] = Record + IsContextCertain,
            [$"paxtor/wake/q/mail/ready/{Zeros}\u0001{Zeros}\u0002a"] = "61006B",
            [$"paxtor/wake/q/mail/blocked/{Zeros}\u0001{Zeros}\u0002b"] = "62",
            [$"paxtor/wake/q/mail/line/k\u00ff{Zeros}\u0003{Zeros}\u0002b"] = "62",
            ["paxtor/wake/q/mail/gate/k"] = "08011001",
            [$"paxtor/wake/q/mail/count/{Zeros}\0"] = "10011801" + "38C009", // 2 × 608 bytes
            ["paxtor/wake/q/mail/migrated"] = "",
        };
        Assert.Equal(
            expected,
            QueueBackup
                .Complete([Stored("a"), Stored("b")], revision: 1)
                .ToDictionary(
                    static k => Encoding.Latin1.GetString(k.Key.Span),
                    static k => Convert.ToHexString(k.Value.Span)
                )
        );

        static KeyValue Stored(string id) =>
            new(StoreKey.FromText($"paxtor/state/w/mail/job/{id}"), Convert.FromHexString(Record), 1, 1, 1, default);
    }
}

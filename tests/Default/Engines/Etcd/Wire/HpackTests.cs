using System.Buffers;
using Paxtor.Etcd.Wire;

namespace Paxtor.Etcd.Tests.Wire;

/// <summary>Tests the headers of HTTP/2, with the examples of RFC 7541.</summary>
public sealed class HpackTests
{
    /// <summary>Appendix C.6: the table has 256 bytes, so entries are evicted.</summary>
    [Fact]
    public void Responses_WithHuffmanCodeAndEviction_AreRead()
    {
        Hpack hpack = new();
        Assert.Equal(
            ":status=302|cache-control=private|date=Mon, 21 Oct 2013 20:13:21 GMT|location=https://www.example.com",
            Read(
                hpack,
                "3fe101488264025885aec3771a4b6196d07abe941054d444a8200595040b8166e082a62d1bff6e919d29ad171863c78f0b97"
                    + "c8e9ae82ae43d3"
            )
        );
        Assert.Equal(
            ":status=307|cache-control=private|date=Mon, 21 Oct 2013 20:13:21 GMT|location=https://www.example.com",
            Read(hpack, "4883640effc1c0bf")
        );
        Assert.Equal(
            ":status=200|cache-control=private|date=Mon, 21 Oct 2013 20:13:22 GMT|location=https://www.example.com"
                + "|content-encoding=gzip|set-cookie=foo=ASDJKHQKBZXOQWEOPIUAXQWEOIU; max-age=3600; version=1",
            Read(
                hpack,
                "88c16196d07abe941054d444a8200595040b8166e084a62d1bffc05a839bd9ab77ad94e7821dd7f2e6c7b335dfdfcd5b3960d5"
                    + "af27087f3672c1ab270fb5291f9587316065c003ed4ee5b1063d5007"
            )
        );
        Assert.Throws<InvalidDataException>(() => Read(hpack, "c1"));
    }

    [Theory]
    [InlineData(0)]
    [InlineData(126)]
    [InlineData(127)]
    [InlineData(255)]
    [InlineData(20_000)]
    public void Header_ThatIsWritten_IsRead(int length)
    {
        ArrayBufferWriter<byte> block = new();
        Hpack.Write(block, "token", new string('t', length));
        Assert.Equal(new string('t', length), new Hpack().Read(block.WrittenSpan)["token"]);
    }

    [Fact]
    public void RandomBytes_AreReadOrRejected()
    {
        Random random = new(1);
        int rejected = 0;
        for (int i = 0; i < 5_000; i++)
        {
            byte[] block = new byte[random.Next(12)];
            random.NextBytes(block);
            if (Record.Exception(() => new Hpack().Read(block)) is not { } error)
                continue;
            Assert.IsType<InvalidDataException>(error);
            rejected++;
        }

        Assert.InRange(rejected, 1, 4_999);
    }

    private static string Read(Hpack hpack, string hex) =>
        string.Join('|', hpack.Read(Convert.FromHexString(hex)).Select(static h => $"{h.Key}={h.Value}"));
}

using Paxtor.Foundation.Wire;
using Paxtor.Pool.Code;
using Paxtor.Pool.Jobs;
using Paxtor.Pool.Load;
using Paxtor.Pool.Programs;
using Paxtor.Processes;

namespace Paxtor.Pool.Tests.Members;

/// <summary>Messages between members that are refused as malformed, as the loop of a node expects it.</summary>
public sealed class MalformedMessageTests
{
    [Theory]
    [InlineData("0A0431302E3030004200")] // the hash of a file is null
    [InlineData("0A0431302E3042001000")] // no platform
    public void Manifest_WithoutAText_IsMalformed(string manifest) =>
        Assert.Throws<WireFormatException>(() => Read<CodeManifest>(Convert.FromHexString(manifest)));

    [Fact]
    public void Load_ThatOverflows_IsMalformed()
    {
        ProtoWriter writer = new();
        new PayloadWriter(writer, new JsonPayloadSerializer()).Write(
            1,
            new LoadReport(1, 2, int.MaxValue, 1, 4, 9, 1.5, 1, 0.5)
        );
        ProtoReader reader = new(writer.Written);
        reader.Next(out _);
        byte[] report = reader.Bytes().ToArray();
        Assert.Throws<WireFormatException>(() => Read<LoadReport>(report));
    }

    /// <summary>
    /// The runtime reads such names without a limit: a job of a worker took the whole stack of the master, or all its
    /// time.
    /// </summary>
    [Theory]
    [InlineData("List`1", "[[List`1", "]]", 100_000)]
    [InlineData("System.Int32", "", "[]", 100_000)]
    [InlineData("System.Int32", "", "*", 1)]
    public void Job_WithATypeBuiltInsideOfAName_IsMalformed(string type, string open, string close, int depth)
    {
        ProtoWriter call = new();
        int method = call.BeginMessage(1);
        int declaring = call.BeginMessage(1);
        call.String(1, "System.Private.CoreLib");
        call.String(
            3,
            type + string.Concat(Enumerable.Repeat(open, depth)) + string.Concat(Enumerable.Repeat(close, depth))
        );
        call.EndMessage(declaring);
        call.EndMessage(method);
        Assert.Throws<WireFormatException>(() => new MethodTable().Find(call.Written, new LocalCode("a@h")));
    }

    private static void Read<T>(byte[] message)
    {
        PayloadReader reader = new([10, (byte)message.Length, .. message], new JsonPayloadSerializer());
        reader.Next(out _);
        reader.Read<T>();
    }
}

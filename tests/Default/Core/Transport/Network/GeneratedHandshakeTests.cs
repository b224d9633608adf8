using Google.Protobuf;

namespace Paxtor.Transport.Tests;

/// <summary>Compares the bytes of the handshake with those of the code that protoc makes of handshake.proto.</summary>
public sealed class GeneratedHandshakeTests
{
    [Fact]
    public void Hello_HasTheBytesOfProtoc()
    {
        Hello ours = new()
        {
            Cluster = "c",
            Node = "a@h",
            Target = "b@h",
            Incarnation = 3,
            LostDecision = 4,
            LostIncarnation = 5,
            MaxFrameBytes = 6,
            Renewal = 7,
            IsForNotice = true,
        };
        V1.Hello theirs = new()
        {
            Magic = Hello.ExpectedMagic,
            OldestProtocol = NodeProtocol.Current - 1,
            Protocol = NodeProtocol.Current,
            Cluster = "c",
            Node = "a@h",
            Target = "b@h",
            Incarnation = 3,
            LostDecision = 4,
            LostIncarnation = 5,
            MaxFrameBytes = 6,
            Renewal = 7,
            ForNotice = true,
        };
        AssertSame(new(Hello: ours), new() { Hello = theirs });
    }

    [Fact]
    public void OtherMessages_HaveTheBytesOfProtoc()
    {
        AssertSame(new(Decision: new(9)), new() { Decision = new() { Number = 9 } });
        AssertSame(
            new(Refusal: new(RefusalCode.NameInUse, "why")),
            new()
            {
                Refusal = new() { Code = V1.RefusalCode.NameInUse, Text = "why" },
            }
        );
        AssertSame(new(Notice: [1, 2]), new() { Notice = ByteString.CopyFrom(1, 2) });
    }

    private static void AssertSame(HandshakeMessage ours, V1.Handshake theirs)
    {
        byte[] frame = HandshakeMessage.Encode(ours);
        Assert.Equal(theirs.ToByteArray(), frame[FrameFormat.HeaderBytes..]);
        Assert.Equal(frame, HandshakeMessage.Encode(HandshakeMessage.Decode(theirs.ToByteArray())));
    }
}

using Paxtor.Foundation.Wire;
using Paxtor.Processes;

namespace Paxtor.Tests.Processes.Remoting;

/// <summary>Frames that the fuzzer found (tests/Default/Simulator/Fuzz). Each ended the node that got it.</summary>
public sealed class MalformedFrameTests
{
    [Fact]
    public void AnswerOfACallThatFaulted_WithoutItsException_IsMalformed() =>
        Assert.Throws<WireFormatException>(static () => ReplyFrame.Read(Convert.FromHexString("18011001")));
}

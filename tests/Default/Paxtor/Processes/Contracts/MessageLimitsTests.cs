using System.Buffers;
using System.Text.Encodings.Web;
using System.Text.Json;
using Paxtor.Foundation.Wire;
using Paxtor.Processes;

namespace Paxtor.Tests.Processes.Contracts;

/// <summary>The edges of the limits. OversizedTests has the values that are far beyond them.</summary>
public sealed class MessageLimitsTests
{
    [Fact]
    [NeedsLinux("its stacks of 8 MiB")]
    public void Specs_NestedUpToTheLimit_ComeBack()
    {
#if DEBUG
        Assert.Skip("The frames of a debug build are too large for this depth.");
#endif
        Assert.Equal(typeof(Supervisor), PayloadKit.Copy(Tree(MessageLimits.SpecDepth)).Type);
        Assert.Throws<LimitReachedException>(static () => PayloadKit.Write(Tree(MessageLimits.SpecDepth + 1)));
        Assert.NotEmpty(PayloadKit.Write(Tree(MessageLimits.SpecDepth)));
    }

    [Fact]
    public void Spec_ThatContainsItself_IsRefused()
    {
        List<ChildSpec> children = [];
        ProcessSpec spec = ProcessSpec.For<Supervisor>(new SupervisorSpec { Children = children });
        children.Add(ChildSpec.Of("self", spec));
        Assert.Throws<LimitReachedException>(() => PayloadKit.Write(spec));
    }

    [Fact]
    public void Specs_ThatAPeerHasNestedWithoutEnd_AreNotRead()
    {
        ProtoWriter writer = new();
        Stack<int> marks = new([writer.BeginMessage(1)]);
        for (int i = 0; i < 100_000; i++)
        {
            writer.String(1, ProcessClassInfo.Of(typeof(Supervisor)).Name);
            // The arguments, the first of them, a child, its process.
            foreach (int field in (int[])[2, 1, 4, 2])
                marks.Push(writer.BeginMessage(field));
        }

        while (marks.TryPop(out int mark))
            writer.EndMessage(mark);
        WireFormatException error = Assert.Throws<WireFormatException>(() =>
            PayloadKit.Read<ProcessSpec>(writer.Written)
        );
        Assert.Contains("nested too deeply", error.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void Faults_OfAnyDepth_AreComparedPrintedAndSent()
    {
        FaultInfo deep = Chain(100_000, "last");
        Assert.True(ExitReason.Error(deep) == ExitReason.Error(Chain(100_000, "last")));
        Assert.False(deep == Chain(100_000, "other") || deep == Chain(99_999, "last"));
        Assert.Equal(deep.GetHashCode(), Chain(100_000, "last").GetHashCode());
        Assert.Contains("last", deep.ToString(), StringComparison.Ordinal);
        Assert.Equal(
            "FaultInfo { Type = T, Message = m, StackTrace = , Inner = "
                + "FaultInfo { Type = T, Message = last, StackTrace = , Inner =  } }",
            Chain(2, "last").ToString()
        );
        Assert.Equal(Chain(17, "m"), PayloadKit.Copy(deep));
        Assert.Equal(Chain(17, "m"), FaultInfo.Of(new CallFaultedException(deep, default)));
    }

    [Fact]
    public void References_AsEachOthersKeys_HaveADepthLimit()
    {
        ProcessRef process = ProcessRef.Named("first");
        for (int i = 1; i < MessageLimits.SpecDepth; i++)
            process = ProcessRef.Via(ReceivedNameRegistry.Instance, process);
        Assert.Throws<LimitReachedException>(() => ProcessRef.Via(ReceivedNameRegistry.Instance, process));
    }

    [Fact]
    public void ExitReason_ThatFitsAFrame_IsNotCut()
    {
        ExitReason reason = ExitReason.Custom(new string('x', 1 << 20));
        Assert.Same(reason, reason.Fitted());
    }

    /// <summary>Each offset puts the end of a segment into another part of the text.</summary>
    [Fact]
    public void LongValues_AreTheSameJsonAsInOnePiece()
    {
        JsonSerializerOptions whole = new() { Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping };
        const string Mixed = "a\n\"é€\ud83d\ude00\ud83dz\ude00<";
        for (int offset = 0; offset <= Mixed.Length; offset++)
        {
            string text = new string('x', offset) + string.Concat(Enumerable.Repeat(Mixed, 1_000));
            byte[] bytes = [.. text.Select(static c => (byte)c)];
            Values values = new(text, bytes, bytes, [text, null, "", text], new() { ["k"] = text, ["l"] = "" });
            ArrayBufferWriter<byte> written = new();
            PayloadKit.Serializer.Serialize(written, values);
            Assert.Equal(JsonSerializer.SerializeToUtf8Bytes(values, whole), written.WrittenSpan.ToArray());
            Assert.Equal(bytes, PayloadKit.Copy(values).Memory.ToArray());
        }
    }

    private static ProcessSpec Tree(int levels)
    {
        ProcessSpec spec = ProcessSpec.For<Supervisor>(new SupervisorSpec());
        for (int i = 1; i < levels; i++)
            spec = ProcessSpec.For<Supervisor>(new SupervisorSpec { Children = [ChildSpec.Of("child", spec)] });
        return spec;
    }

    private static FaultInfo Chain(int levels, string last)
    {
        FaultInfo fault = new("T", last);
        for (int i = 1; i < levels; i++)
            fault = new FaultInfo("T", "m", null, fault);
        return fault;
    }

    public sealed record Values(
        string Text,
        byte[] Bytes,
        ReadOnlyMemory<byte> Memory,
        List<string?> List,
        Dictionary<string, string> Map
    );
}

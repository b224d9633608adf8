using Google.Protobuf;
using Paxtor.Foundation.Wire;
using Paxtor.Names;
using Paxtor.Processes;
using Samples = Paxtor.Tests.Processes.Remoting.FrameSamples;
using Wired = Paxtor.Processes.V1;

namespace Paxtor.Tests.Processes.Remoting;

/// <summary>
/// Compares Paxtor's frames with Google's code for processes.proto: each reads what the other writes.
/// </summary>
public sealed class GeneratedFramesTests
{
    private static readonly int RandomFrames = TestOptions.Scale(20_000, 200_000);

    [Fact]
    public void Hello_ReadsAsGeneratedAndBack()
    {
        Wired.Hello read = Wired.Hello.Parser.ParseFrom(Samples.All().First().AsSpan(1));
        Assert.Equal((1u, "json"), (read.Version, read.Serializer));
        HelloFrame back = HelloFrame.Read(read.ToByteArray());
        Assert.Equal((1u, "json"), (back.Version, back.Serializer));
    }

    [Fact]
    public void CallStreamAndSend_ReadAsGeneratedAndBack()
    {
        Wired.Call call = Wired.Call.Parser.ParseFrom(Samples.Call(ProcessFrameKind.Call).AsSpan(1));
        Assert.Equal(
            (7u, uint.MaxValue, 70_000_000_000L, "", ulong.MaxValue - 1, 5_000UL, "010203", "0801"),
            (
                call.Index,
                call.Version,
                call.Number,
                call.Name,
                call.Method,
                call.TimeoutOrCredit,
                Hex(call.Trace),
                Hex(call.Payload)
            )
        );
        CallFrame back = CallFrame.Read(call.ToByteArray());
        Assert.Equal(
            (Samples.Id, 70_000_000_000, null, ulong.MaxValue - 1, 5_000UL),
            (back.Id, back.Number, back.Name, back.Method, back.TimeoutOrCredit)
        );
        Assert.Equal(("010203", "0801"), (Convert.ToHexString(back.Trace), Convert.ToHexString(back.Payload)));

        Wired.Call stream = Wired.Call.Parser.ParseFrom(Samples.Call(ProcessFrameKind.Stream, 0, "cart").AsSpan(1));
        Assert.Equal(
            (7u, uint.MaxValue, 0L, "cart", 5_000UL, "0801"),
            (stream.Index, stream.Version, stream.Number, stream.Name, stream.TimeoutOrCredit, Hex(stream.Payload))
        );
        Assert.Equal("cart", CallFrame.Read(stream.ToByteArray()).Name);

        Wired.Call send = Wired.Call.Parser.ParseFrom(Samples.Call(ProcessFrameKind.Send).AsSpan(1));
        Assert.Equal((70_000_000_000L, ulong.MaxValue - 1, "0801"), (send.Number, send.Method, Hex(send.Payload)));
        Assert.Equal("0801", Convert.ToHexString(CallFrame.Read(send.ToByteArray()).Payload));
    }

    [Fact]
    public void Reply_ReadsAsGeneratedAndBack()
    {
        Wired.Reply read = Wired.Reply.Parser.ParseFrom(Samples.Reply().AsSpan(1));
        Assert.Equal(
            (7u, uint.MaxValue, Wired.ReplyStatus.Interrupted, "0102", "why", long.MaxValue),
            (read.Index, read.Version, read.Status, Hex(read.Payload), read.Message, read.Number)
        );
        Assert.Equal(
            ("System.IO.IOException", "no disk", "at here", "A.B", false),
            (read.Fault.Type, read.Fault.Message, read.Fault.Stack, read.Fault.Inner.Type, read.Fault.Inner.HasStack)
        );
        Assert.Equal((2u, "no disk"), (read.Reason.Kind, read.Reason.Fault.Message));
        ReplyFrame back = ReplyFrame.Read(read.ToByteArray());
        Assert.Equal(
            (Samples.Id, ReplyStatus.Interrupted, "0102", "why", long.MaxValue),
            (back.Id, back.Status, Convert.ToHexString(back.Payload), back.Message, back.Number)
        );
        Assert.Equal((Samples.Fault, ExitReason.Error(Samples.Fault)), (back.Fault, back.Reason));
        Assert.Equal(
            ReplyStatus.Interrupted,
            ReplyFrame.Read(new Wired.Reply { Status = (Wired.ReplyStatus)99 }.ToByteArray()).Status
        );
    }

    [Fact]
    public void ReplyWithAResult_ReadsAsGenerated()
    {
        Wired.Reply read = Wired.Reply.Parser.ParseFrom(
            Samples
                .Written(static w =>
                {
                    int mark = ReplyFrame.BeginOk(w, Samples.Id);
                    w.Raw([8, 2]);
                    w.EndMessage(mark);
                })
                .AsSpan(1)
        );
        Assert.Equal(
            (7u, uint.MaxValue, Wired.ReplyStatus.Ok, "0802"),
            (read.Index, read.Version, read.Status, Hex(read.Payload))
        );
    }

    [Fact]
    public void ItemCreditAndCancel_ReadAsGeneratedAndBack()
    {
        Wired.Item item = Wired.Item.Parser.ParseFrom(Samples.Item().AsSpan(1));
        Assert.Equal((7u, uint.MaxValue, "04"), (item.Index, item.Version, Hex(item.Payload)));
        Assert.Equal("04", Convert.ToHexString(ItemFrame.Read(item.ToByteArray()).Payload));
        Wired.Credit credit = Wired.Credit.Parser.ParseFrom(
            Samples.Written(static w => new CreditFrame(Samples.Id.Index, Samples.Id.Version, 16).Write(w)).AsSpan(1)
        );
        Assert.Equal((7u, uint.MaxValue, 16u), (credit.Index, credit.Version, credit.Count));
        Assert.Equal(16u, CreditFrame.Read(credit.ToByteArray()).Count);
        Wired.Cancel cancel = Wired.Cancel.Parser.ParseFrom(
            Samples.Written(static w => new CancelFrame(Samples.Id.Index, Samples.Id.Version).Write(w)).AsSpan(1)
        );
        Assert.Equal(Samples.Id, RequestId.Find(cancel.ToByteArray()));
    }

    [Fact]
    public void Signal_ReadsAsGeneratedAndBack()
    {
        foreach (ProcessSignal signal in Samples.Signals)
        {
            Wired.Signal read = Wired.Signal.Parser.ParseFrom(
                Samples.Written(w => SignalFrame.Write(w, signal)).AsSpan(1)
            );
            Assert.Equal(
                (
                    (int)signal.Kind,
                    signal.From.Number,
                    signal.To.Number,
                    signal.Reference,
                    signal.Name ?? "",
                    (uint)(signal.Reason?.Kind ?? 0)
                ),
                ((int)read.Kind, read.From, read.To, read.Reference, read.Name, read.Reason?.Kind ?? 0)
            );
            Assert.Equal(signal, SignalFrame.Read(read.ToByteArray(), Samples.Here, Samples.There));
        }

        Assert.Null(
            SignalFrame.Read(
                new Wired.Signal { Kind = (Wired.SignalKind)99 }.ToByteArray(),
                Samples.Here,
                Samples.There
            )
        );
    }

    [Fact]
    public void StartAndQuestions_ReadAsGeneratedAndBack()
    {
        Wired.Start start = Wired.Start.Parser.ParseFrom(Samples.Start().AsSpan(1));
        Assert.Equal(
            (7u, uint.MaxValue, "Shop.Cart", "090909", "cart", 9UL, 77L),
            (start.Index, start.Version, start.Class, Hex(start.Arguments), start.Name, start.TimeoutMs, start.Link)
        );
        StartFrame back = StartFrame.Read(start.ToByteArray());
        Assert.Equal(
            (Samples.Id, "Shop.Cart", "090909", "cart", 9UL, 77L),
            (back.Id, back.Class, Convert.ToHexString(back.Arguments), back.Name, back.TimeoutMs, back.Link)
        );

        Wired.WhereIs where = Wired.WhereIs.Parser.ParseFrom(
            Samples
                .Written(static w => new WhereIsFrame(Samples.Id.Index, Samples.Id.Version, "cart").Write(w))
                .AsSpan(1)
        );
        Assert.Equal((7u, uint.MaxValue, "cart"), (where.Index, where.Version, where.Name));
        Assert.Equal("cart", WhereIsFrame.Read(where.ToByteArray()).Name);
        Wired.IsAlive alive = Wired.IsAlive.Parser.ParseFrom(
            Samples.Written(static w => new IsAliveFrame(Samples.Id.Index, Samples.Id.Version, 8).Write(w)).AsSpan(1)
        );
        Assert.Equal(8L, alive.Number);
        Assert.Equal(8, IsAliveFrame.Read(alive.ToByteArray()).Number);
    }

    [Fact]
    public void BusyAndRoom_ReadAsGeneratedAndBack()
    {
        Wired.Busy busy = Wired.Busy.Parser.ParseFrom(
            Samples.Written(static w => new FlowControlFrame(5, null).Write(w, ProcessFrameKind.Busy)).AsSpan(1)
        );
        Assert.Equal((5, ""), (busy.Number, busy.Name));
        Assert.Equal(new FlowControlFrame(5, null), FlowControlFrame.Read(busy.ToByteArray()));
        Wired.Busy room = Wired.Busy.Parser.ParseFrom(
            Samples.Written(static w => new FlowControlFrame(0, "cart").Write(w, ProcessFrameKind.Room)).AsSpan(1)
        );
        Assert.Equal((0, "cart"), (room.Number, room.Name));
        Assert.Equal(new FlowControlFrame(0, "cart"), FlowControlFrame.Read(room.ToByteArray()));
    }

    [Fact]
    public void Closing_ReadsAsGeneratedAndBack()
    {
        Wired.Closing closing = Wired.Closing.Parser.ParseFrom(
            Samples.Written(static w => new ClosingFrame(5_000_000_000).Write(w)).AsSpan(1)
        );
        Assert.Equal(5_000_000_000, closing.Bytes);
        Assert.Equal(5_000_000_000, ClosingFrame.Read(closing.ToByteArray()).Bytes);
        Assert.Throws<WireFormatException>(static () =>
            ClosingFrame.Read(new Wired.Closing { Bytes = -1 }.ToByteArray())
        );
    }

    [Fact]
    public void NameStartAndItsAnswer_ReadAsGeneratedAndBack()
    {
        Wired.StartName start = Wired.StartName.Parser.ParseFrom(Samples.NameStart().AsSpan(1));
        LockKey key = "cart";
        Assert.Equal(
            (7u, uint.MaxValue, Convert.ToHexString(key.Encoded), "Shop.Cart", "090909", true, true, 9UL),
            (
                start.Index,
                start.Version,
                Hex(start.Key),
                start.Class,
                Hex(start.Arguments),
                start.Permanent,
                start.Fenced,
                start.TimeoutMs
            )
        );
        StartNameRequest back = StartNameFrame.Read(start.ToByteArray()).ToRequest();
        Assert.Equal(((ulong)long.MaxValue, 3u), (start.MovesFrom, start.Restarts));
        Assert.Equal((long.MaxValue, 3, true), (back.MovesFrom, back.Restarts, back.IsRestart));
        Assert.True(start.Awaited && back.IsAwaited);
        Assert.True(start.LastResort && back.IsLastResort);
        Assert.Equal((90_000L, TimeSpan.FromSeconds(90)), (start.IdleTimeoutMs, back.IdleTimeout!.Value));
        Assert.Equal((45u, 45), (start.Mail, back.Mail));
        Assert.Equal((false, false), (start.AsDeclared, back.IsAsDeclared));
        start.AsDeclared = true;
        Assert.True(StartNameFrame.Read(start.ToByteArray()).ToRequest().IsAsDeclared);
        Assert.True(
            Wired
                .StartName.Parser.ParseFrom(
                    Samples
                        .Written(w => StartNameCodec.ToFrame(default, back with { IsAsDeclared = true }).Write(w))
                        .AsSpan(1)
                )
                .AsDeclared
        );
        start.MovesFrom++;
        Assert.Throws<WireFormatException>(() => StartNameFrame.Read(start.ToByteArray()));
        Assert.Equal(
            (key, "Shop.Cart", NameRestart.Permanent, OnLost.Fence, TimeSpan.FromMilliseconds(9)),
            (back.Key, back.Class, back.Restart, back.OnLost, back.StartTimeout)
        );
        Assert.Throws<WireFormatException>(static () =>
            StartNameFrame.Read(new Wired.StartName { Class = "x", Key = ByteString.CopyFrom(200, 1) }.ToByteArray())
        );

        StartNameReply reply = new(StartNameOutcome.Running, new Pid("a@h", 5, 9), "why", 3);
        Wired.NameAnswer read = Wired.NameAnswer.Parser.ParseFrom(
            Samples.Written(w => StartNameReplyCodec.Write(w, reply))
        );
        Assert.Equal(
            (Wired.NameOutcome.Running, "a@h", 9L, "why", 3u),
            (read.Outcome, read.Pid.Node, read.Pid.Number, read.Text, read.Names)
        );
        Assert.Equal(reply, StartNameReplyCodec.Read(read.ToByteArray()));
        foreach (StartNameOutcome outcome in Enum.GetValues<StartNameOutcome>())
        {
            reply = reply with { Outcome = outcome };
            byte[] written = Samples.Written(w => StartNameReplyCodec.Write(w, reply));
            Assert.Equal(reply, StartNameReplyCodec.Read(written));
            Assert.True(Enum.IsDefined(Wired.NameAnswer.Parser.ParseFrom(written).Outcome));
        }
    }

    [Fact]
    public void NameStartForAMethod_ReadsAsGeneratedAndBack()
    {
        Wired.StartName start = Wired.StartName.Parser.ParseFrom(Samples.NameStart().AsSpan(1));
        (start.Method, start.MovesTo, start.Stays, start.MovedForMethod) = (uint.MaxValue, "b@h", true, true);
        start.NeedsSpec = true;
        StartNameRequest read = StartNameFrame.Read(start.ToByteArray()).ToRequest();
        Assert.True(read.NeedsSpec);
        Assert.Equal(
            (uint.MaxValue, "b@h", true, true),
            (read.Method, read.MovesTo, read.Stays, read.HasMovedForMethod)
        );
        Assert.Equal(
            start,
            Wired.StartName.Parser.ParseFrom(Samples.Written(w => read.Write(w, Samples.Id)).AsSpan(1))
        );
        start.MovesTo = "no node";
        Assert.Throws<WireFormatException>(() => StartNameFrame.Read(start.ToByteArray()));
        Assert.Equal(7, StartNameReplyCodec.Read(new Wired.NameAnswer { StateVersion = 7 }.ToByteArray()).StateVersion);
    }

    [Fact]
    public void InvitationOfAnEarlyCall_ReadsAsGenerated_AndNeedsANumber()
    {
        StartNameRequest request = StartNameFrame.Read(Samples.NameStart().AsSpan(1)).ToRequest();
        byte[] asking = Samples.Written(w => request.Write(w, Samples.Id, callsEarly: true));
        Assert.True(Wired.StartName.Parser.ParseFrom(asking.AsSpan(1)).CallsEarly);
        Assert.False(Wired.StartName.Parser.ParseFrom(Samples.NameStart().AsSpan(1)).CallsEarly);
        Assert.True(CallFrame.Read(new Wired.Call { Number = 9, Early = true }.ToByteArray()).Early);
        Assert.Equal(9, ReservedProto.Read(new Wired.Reserved { Number = 9 }.ToByteArray()).Number);
        Assert.Throws<WireFormatException>(static () => ReservedProto.Read([]));
    }

    [Fact]
    public void CountOfNames_ReadsAsGeneratedAndBack()
    {
        Wired.CountNames request = Wired.CountNames.Parser.ParseFrom(
            Samples.Written(static w => NameCountCodec.WriteRequest(w, Samples.Id)).AsSpan(1)
        );
        Assert.Equal((7u, uint.MaxValue), (request.Index, request.Version));
        NameCount count = new(3, new Dictionary<ulong, int> { [ulong.MaxValue] = 2, [5] = 0 });
        Wired.NameCount read = Wired.NameCount.Parser.ParseFrom(Samples.Written(w => NameCountCodec.Write(w, count)));
        Assert.Equal(3u, read.Names);
        Assert.Equal([(ulong.MaxValue, 2UL), (5UL, 0UL)], read.Classes.Select(static c => (c.Id, c.StateVersion)));
        NameCount back = NameCountCodec.Read(read.ToByteArray());
        Assert.Equal((count.Names, 2, 2), (back.Names, back.Classes[ulong.MaxValue], back.Classes.Count));
    }

    [Fact]
    public void Command_ReadsAsGeneratedAndBack()
    {
        Wired.Command read = Wired.Command.Parser.ParseFrom(Samples.Command().AsSpan(1));
        Assert.Equal((7u, uint.MaxValue, "b@h", "a@h"), (read.Index, read.Version, read.Node, read.By));
        Assert.Equal((Wired.CommandKind.ReleaseLock, long.MaxValue), (read.Kind, read.Token));
        CommandFrame back = CommandFrame.Read(read.ToByteArray());
        Assert.Equal((Samples.Id, "b@h", "a@h", long.MaxValue), (back.Id, back.Node, back.By, back.Token));
        Assert.Equal((LockKey)"cart", new LockKey(back.Key.ToArray()));
        foreach (NodeCommandKind kind in Enum.GetValues<NodeCommandKind>())
        {
            read.Kind = (Wired.CommandKind)kind;
            Assert.True(Enum.IsDefined(read.Kind));
            Assert.Equal(kind, CommandFrame.Read(read.ToByteArray()).Kind);
        }

        // That of a newer version.
        read.Kind = (Wired.CommandKind)99;
        Assert.Equal((NodeCommandKind)99, CommandFrame.Read(read.ToByteArray()).Kind);
        read.Kind = Wired.CommandKind.ReleaseLock;
        read.Key = ByteString.CopyFrom(200, 1);
        Assert.Throws<WireFormatException>(() => CommandFrame.Read(read.ToByteArray()));

        foreach (CommandOutcome outcome in Enum.GetValues<CommandOutcome>())
        {
            CommandResult result = new(outcome, "why", 3);
            Wired.CommandResult sent = Wired.CommandResult.Parser.ParseFrom(Samples.Written(result.Write));
            Assert.Equal(((Wired.CommandOutcome)outcome, "why", 3u), (sent.Outcome, sent.Text, sent.Count));
            Assert.True(Enum.IsDefined(sent.Outcome));
            Assert.Equal(result, CommandResult.Read(sent.ToByteArray()));
        }
    }

    private static string Hex(ByteString bytes) => Convert.ToHexString(bytes.Span);
}

/// <summary>Bytes from the network give a frame or a <see cref="WireFormatException"/>, never anything else.</summary>
public sealed class HostileFramesTests
{
    private static readonly int RandomFrames = TestOptions.Scale(20_000, 200_000);

    [Fact]
    public void Frames_Truncated_AreReadOrRefused()
    {
        foreach (byte[] frame in Samples.All())
        {
            for (int length = 1; length < frame.Length; length++)
                Try(frame[..length]);
        }
    }

    [Fact]
    public void Frames_WithFlippedBytes_AreReadOrRefused()
    {
        Random random = new(1);
        byte[][] all = [.. Samples.All()];
        int refused = 0;
        for (int i = 0; i < RandomFrames; i++)
        {
            byte[] frame = [.. all[random.Next(all.Length)]];
            for (int flips = random.Next(1, 4); flips > 0 && frame.Length > 1; flips--)
                frame[random.Next(1, frame.Length)] = (byte)random.Next(256);
            refused += Try(frame);
        }

        Assert.InRange(refused, 1, RandomFrames - 1);
    }

    [Fact]
    public void Frames_OfNoise_AreReadOrRefused()
    {
        Random random = new(2);
        byte[] kinds = [.. Samples.All().Select(static f => f[0]).Distinct()];
        for (int i = 0; i < RandomFrames; i++)
        {
            byte[] frame = new byte[random.Next(1, 60)];
            random.NextBytes(frame);
            frame[0] = kinds[random.Next(kinds.Length)];
            Try(frame);
        }
    }

    [Fact]
    public void Call_ThatNamesNobodyOrTwo_IsRefused()
    {
        Assert.Throws<WireFormatException>(static () => Samples.Read(Samples.Call(ProcessFrameKind.Call, 0)));
        Assert.Throws<WireFormatException>(static () => Samples.Read(Samples.Call(ProcessFrameKind.Call, 5, "cart")));
        Assert.Throws<WireFormatException>(static () => Samples.Read(Samples.Call(ProcessFrameKind.Call, -5)));
    }

    [Fact]
    public void Signal_OfAnEndWithoutReason_IsRefused() =>
        Assert.Throws<WireFormatException>(static () =>
            Samples.Read([
                (byte)ProcessFrameKind.Signal,
                .. new Wired.Signal
                {
                    Kind = Wired.SignalKind.Down,
                    From = 1,
                    To = 2,
                }.ToByteArray(),
            ])
        );

    private static int Try(byte[] frame)
    {
        try
        {
            Samples.Read(frame);
            return 0;
        }
        catch (WireFormatException)
        {
            return 1;
        }
    }
}

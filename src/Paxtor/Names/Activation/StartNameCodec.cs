using Paxtor.Foundation.Wire;
using Paxtor.Processes;

namespace Paxtor.Names;

/// <summary>Converts between a <see cref="StartNameRequest"/> and its frame.</summary>
internal static class StartNameCodec
{
    public static StartNameRequest ToRequest(this StartNameFrame frame) =>
        new()
        {
            Key = new LockKey(frame.Key.ToArray()),
            Class = frame.Class,
            Arguments = frame.Arguments.ToArray(),
            Restart = frame.Permanent ? NameRestart.Permanent : NameRestart.Temporary,
            OnLost = NameOptions.ReadOnLost(frame.Fenced, frame.FailsFast),
            StartTimeout = WireTimeout.Read(frame.TimeoutMs),
            IdleTimeout = NameOptions.ReadIdleTimeout(frame.IdleTimeoutMs),
            MovesFrom = (long)Math.Max(frame.MovesFrom, frame.HandsOverFrom),
            IsRestart = frame.MovesFrom != 0 || frame.HandsOverFrom != 0,
            Handover = frame.HandsOverFrom == 0 ? null : frame.Handover.ToArray(),
            IsAsDeclared = frame.AsDeclared,
            IsAwaited = frame.Awaited,
            IsLastResort = frame.LastResort,
            Mail = int.CreateSaturating(frame.Mail),
            Restarts = int.CreateSaturating(frame.Restarts),
            Method = frame.Method,
            MovesTo = frame.MovesTo.Length > 0 ? frame.MovesTo : null,
            Stays = frame.Stays,
            HasMovedForMethod = frame.MovedForMethod,
            NeedsSpec = frame.NeedsSpec,
            TakesLeaving = frame.TakesLeaving,
            Chain = frame.Chain.IsEmpty ? null : CallContext.Read(frame.Chain),
        };

    public static StartNameFrame ToFrame(RequestId id, StartNameRequest request) =>
        new(id.Index, id.Version)
        {
            Key = request.Key.Encoded,
            Class = request.Class,
            Arguments = request.Arguments,
            Permanent = request.Restart == NameRestart.Permanent,
            Fenced = request.OnLost == OnLost.Fence,
            FailsFast = request.OnLost == OnLost.FailFast,
            TimeoutMs = WireTimeout.Write(request.StartTimeout),
            IdleTimeoutMs = NameOptions.WriteIdleTimeout(request.IdleTimeout),
            MovesFrom = request.Handover is null ? (ulong)request.MovesFrom : 0,
            HandsOverFrom = request.Handover is null ? 0 : (ulong)request.MovesFrom,
            Handover = request.Handover,
            Restarts = (uint)request.Restarts,
            AsDeclared = request.IsAsDeclared,
            Awaited = request.IsAwaited,
            LastResort = request.IsLastResort,
            Mail = (uint)request.Mail,
            Method = request.Method,
            MovesTo = request.MovesTo,
            Stays = request.Stays,
            MovedForMethod = request.HasMovedForMethod,
            NeedsSpec = request.NeedsSpec,
            TakesLeaving = request.TakesLeaving,
            Chain = request.Chain is { } chain ? chain.Write() : default,
        };
}

/// <summary>Writes and reads a <see cref="StartNameReply"/> in the payload of a reply.</summary>
internal static class StartNameReplyCodec
{
    public static void Write(ProtoWriter writer, StartNameReply reply)
    {
        new NameAnswerProto(reply.Outcome).Write(writer);
        if (reply.Pid.Node.Length > 0)
            PidCodec.Write(writer, NameAnswerProto.PidField, reply.Pid);
        new NameAnswerProto
        {
            Text = reply.Text,
            Names = (uint)reply.Names,
            StateVersion = (ulong)reply.StateVersion,
            IsLeaving = reply.IsLeaving,
            IdleTimeoutMs = NameOptions.WriteIdleTimeout(reply.IdleTimeout),
        }.Write(writer);
    }

    /// <exception cref="WireFormatException">The bytes are malformed.</exception>
    public static StartNameReply Read(ReadOnlySpan<byte> bytes)
    {
        NameAnswerProto read = NameAnswerProto.Read(bytes);
        Pid pid = PidCodec.Read(read.Pid);
        StartNameOutcome known = Enum.IsDefined(read.Outcome) ? read.Outcome : StartNameOutcome.Unknown;
        if (known == StartNameOutcome.Running && pid.Node.Length == 0)
            throw new WireFormatException("the activation of a virtual actor has no pid");
        return new StartNameReply(known, pid, read.Text, int.CreateSaturating(read.Names))
        {
            StateVersion = int.CreateSaturating(read.StateVersion),
            IsLeaving = read.IsLeaving,
            IdleTimeout = read.IdleTimeoutMs > 0 ? NameOptions.ReadIdleTimeout(read.IdleTimeoutMs) : null,
        };
    }
}

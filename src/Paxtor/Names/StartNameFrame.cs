using Paxtor.Foundation.Wire;
using Paxtor.Processes;

namespace Paxtor.Names;

/// <summary>
/// The frame of a <see cref="StartNameRequest"/>. Its spans are slices of the received frame. Code that keeps them
/// copies them.
/// </summary>
internal readonly ref struct StartNameFrame
{
    public RequestId Id { get; init; }

    /// <summary>The key's canonical bytes.</summary>
    public ReadOnlySpan<byte> Key { get; init; }

    public string Class { get; init; }

    public ReadOnlySpan<byte> Arguments { get; init; }

    public bool IsPermanent { get; init; }

    public bool IsFenced { get; init; }

    /// <summary>The time limit for the start, in milliseconds; 0 for none.</summary>
    public ulong Timeout { get; init; }

    /// <summary>See <see cref="NameOptions.WriteIdleTimeout"/>.</summary>
    public long IdleTimeout { get; init; }

    /// <summary>See <see cref="StartNameRequest.MovesFrom"/>.</summary>
    public ulong MovesFrom { get; init; }

    /// <summary>See <see cref="StartNameRequest.Restarts"/>.</summary>
    public ulong Restarts { get; init; }

    /// <summary>See <see cref="StartNameRequest.IsAsDeclared"/>.</summary>
    public bool IsAsDeclared { get; init; }

    /// <summary>See <see cref="StartNameRequest.IsAwaited"/>.</summary>
    public bool IsAwaited { get; init; }

    /// <summary>See <see cref="StartNameRequest.IsLastResort"/>.</summary>
    public bool IsLastResort { get; init; }

    /// <summary>See <see cref="StartNameRequest.Mail"/>.</summary>
    public ulong Mail { get; init; }

    /// <summary>See <see cref="StartNameRequest.Method"/>.</summary>
    public uint Method { get; init; }

    /// <summary>See <see cref="StartNameRequest.MovesTo"/>.</summary>
    public string? MovesTo { get; init; }

    /// <summary>See <see cref="StartNameRequest.Stays"/>.</summary>
    public bool Stays { get; init; }

    /// <summary>See <see cref="StartNameRequest.HasMovedForMethod"/>.</summary>
    public bool HasMovedForMethod { get; init; }

    /// <summary>See <see cref="StartNameRequest.NeedsSpec"/>.</summary>
    public bool NeedsSpec { get; init; }

    /// <summary>Writes the whole frame.</summary>
    public void Write(ProtoWriter writer)
    {
        writer.Raw([(byte)ProcessFrameKind.StartName]);
        Id.Write(writer);
        writer.Bytes(3, Key);
        writer.String(4, Class);
        writer.Bytes(5, Arguments);
        writer.Bool(6, IsPermanent);
        writer.Bool(7, IsFenced);
        writer.UInt64(8, Timeout);
        writer.UInt64(9, MovesFrom);
        writer.UInt64(10, Restarts);
        writer.Bool(11, IsAsDeclared);
        writer.Bool(12, IsAwaited);
        writer.Bool(13, IsLastResort);
        writer.UInt64(14, Mail);
        writer.UInt64(15, Method);
        writer.String(16, MovesTo ?? "");
        writer.Bool(17, Stays);
        writer.Bool(18, HasMovedForMethod);
        writer.Int64(20, IdleTimeout);
        writer.Bool(21, NeedsSpec);
    }

    /// <summary>Reads a frame without its first byte.</summary>
    /// <exception cref="WireFormatException">The bytes are malformed.</exception>
    public static StartNameFrame Read(ReadOnlySpan<byte> message)
    {
        uint index = 0,
            version = 0;
        ReadOnlySpan<byte> key = default,
            arguments = default;
        string type = "";
        string? movesTo = null;
        long idle = 0;
        bool permanent = false,
            stays = false,
            hasMoved = false,
            needsSpec = false,
            fenced = false,
            declared = false,
            awaited = false,
            lastResort = false;
        ulong timeout = 0,
            from = 0,
            mail = 0,
            method = 0,
            restarts = 0;
        ProtoReader reader = new(message);
        while (reader.Next(out int field))
        {
            switch (field)
            {
                case 1:
                    index = RequestId.Read(ref reader);
                    break;
                case 2:
                    version = RequestId.Read(ref reader);
                    break;
                case 3:
                    key = reader.Bytes();
                    break;
                case 4:
                    type = reader.String();
                    break;
                case 5:
                    arguments = reader.Bytes();
                    break;
                case 6:
                    permanent = reader.Bool();
                    break;
                case 7:
                    fenced = reader.Bool();
                    break;
                case 8:
                    timeout = reader.UInt64();
                    break;
                case 9:
                    from = reader.UInt64();
                    break;
                case 10:
                    restarts = reader.UInt64();
                    break;
                case 11:
                    declared = reader.Bool();
                    break;
                case 12:
                    awaited = reader.Bool();
                    break;
                case 13:
                    lastResort = reader.Bool();
                    break;
                case 14:
                    mail = reader.UInt64();
                    break;
                case 15:
                    method = reader.UInt64();
                    break;
                case 16:
                    movesTo = reader.String();
                    break;
                case 17:
                    stays = reader.Bool();
                    break;
                case 18:
                    hasMoved = reader.Bool();
                    break;
                case 20:
                    idle = reader.Int64();
                    break;
                case 21:
                    needsSpec = reader.Bool();
                    break;
                default:
                    reader.Skip();
                    break;
            }
        }

        if (key.Length is 0 or > NamedProcessSpec.MaxKeyBytes || type.Length == 0 || !KeyText.IsKey(key))
            throw new WireFormatException("a request to start a virtual actor has no key or no class");
        if (from > long.MaxValue)
            throw new WireFormatException("the revision of the claim to move is out of range");
        if (method > uint.MaxValue || (movesTo is { Length: > 0 } && !Pid.IsNodeName(movesTo)))
            throw new WireFormatException("a request to start a virtual actor has an invalid method or node");
        return new StartNameFrame
        {
            Id = new RequestId(index, version),
            Key = key,
            Class = type,
            Arguments = arguments,
            IsPermanent = permanent,
            IsFenced = fenced,
            Timeout = timeout,
            IdleTimeout = idle,
            MovesFrom = from,
            Restarts = restarts,
            IsAsDeclared = declared,
            IsAwaited = awaited,
            IsLastResort = lastResort,
            Mail = mail,
            Method = (uint)method,
            MovesTo = movesTo,
            Stays = stays,
            HasMovedForMethod = hasMoved,
            NeedsSpec = needsSpec,
        };
    }

    public StartNameRequest ToRequest() =>
        new()
        {
            Key = new LockKey(Key.ToArray()),
            Class = Class,
            Arguments = Arguments.ToArray(),
            Restart = IsPermanent ? NameRestart.Permanent : NameRestart.Temporary,
            OnLost = IsFenced ? OnLost.Fence : OnLost.FailFast,
            StartTimeout =
                Timeout == 0
                    ? System.Threading.Timeout.InfiniteTimeSpan
                    : TimeSpan.FromMilliseconds(Math.Min(Timeout, int.MaxValue)),
            IdleTimeout = NameOptions.ReadIdleTimeout(IdleTimeout),
            MovesFrom = (long)MovesFrom,
            IsRestart = MovesFrom != 0,
            IsAsDeclared = IsAsDeclared,
            IsAwaited = IsAwaited,
            IsLastResort = IsLastResort,
            Mail = (int)Math.Min(Mail, int.MaxValue),
            Restarts = (int)Math.Min(Restarts, int.MaxValue),
            Method = Method,
            MovesTo = MovesTo,
            Stays = Stays,
            HasMovedForMethod = HasMovedForMethod,
            NeedsSpec = NeedsSpec,
        };

    public static StartNameFrame Of(RequestId id, StartNameRequest request) =>
        new()
        {
            Id = id,
            Key = request.Key.Encoded,
            Class = request.Class,
            Arguments = request.Arguments,
            IsPermanent = request.Restart == NameRestart.Permanent,
            IsFenced = request.OnLost == OnLost.Fence,
            Timeout =
                request.StartTimeout < TimeSpan.Zero ? 0 : (ulong)Math.Max(1, request.StartTimeout.TotalMilliseconds),
            IdleTimeout = NameOptions.WriteIdleTimeout(request.IdleTimeout),
            MovesFrom = (ulong)request.MovesFrom,
            Restarts = (ulong)request.Restarts,
            IsAsDeclared = request.IsAsDeclared,
            IsAwaited = request.IsAwaited,
            IsLastResort = request.IsLastResort,
            Mail = (ulong)request.Mail,
            Method = request.Method,
            MovesTo = request.MovesTo,
            Stays = request.Stays,
            HasMovedForMethod = request.HasMovedForMethod,
            NeedsSpec = request.NeedsSpec,
        };
}

/// <summary>
/// Writes and reads a <see cref="StartNameReply"/> in the payload of a reply. Its fields: 1 outcome, 2 pid, 3 text, 4
/// how many named processes the node hosts, 5 the version of a state that is too new for it, 10 the idle
/// time-out of the process.
/// </summary>
internal static class StartNameReplyCodec
{
    public static void Write(ProtoWriter writer, StartNameReply reply)
    {
        writer.UInt64(1, (ulong)reply.Outcome);
        if (reply.Pid.Node.Length > 0)
            PidCodec.Write(writer, 2, reply.Pid);
        writer.String(3, reply.Text);
        writer.UInt64(4, (ulong)reply.Names);
        writer.UInt64(5, (ulong)reply.StateVersion);
        writer.Int64(10, NameOptions.WriteIdleTimeout(reply.IdleTimeout));
    }

    /// <exception cref="WireFormatException">The bytes are malformed.</exception>
    public static StartNameReply Read(ReadOnlySpan<byte> bytes)
    {
        ulong outcome = 0,
            version = 0,
            names = 0;
        long idle = 0;
        Pid pid = default;
        string text = "";
        ProtoReader reader = new(bytes);
        while (reader.Next(out int field))
        {
            switch (field)
            {
                case 1:
                    outcome = reader.UInt64();
                    break;
                case 2:
                    pid = PidCodec.Read(reader.Bytes());
                    break;
                case 3:
                    text = reader.String();
                    break;
                case 4:
                    names = reader.UInt64();
                    break;
                case 5:
                    version = reader.UInt64();
                    break;
                case 10:
                    idle = reader.Int64();
                    break;
                default:
                    reader.Skip();
                    break;
            }
        }

        StartNameOutcome known =
            outcome <= (ulong)StartNameOutcome.LacksMethod ? (StartNameOutcome)outcome : StartNameOutcome.Unknown;
        if (known == StartNameOutcome.Running && pid.Node.Length == 0)
            throw new WireFormatException("the activation of a virtual actor has no pid");
        return new StartNameReply(known, pid, text, (int)Math.Min(names, int.MaxValue))
        {
            StateVersion = (int)Math.Min(version, int.MaxValue),
            IdleTimeout = idle > 0 ? NameOptions.ReadIdleTimeout(idle) : null,
        };
    }
}

using Paxtor.Foundation.Wire;

namespace Paxtor.Processes;

/// <summary>An actor on the way of a <see cref="CycleProbe"/>.</summary>
/// <param name="Name">Its class and key, for the error.</param>
/// <param name="Pid">The actor.</param>
/// <param name="Token">The fencing token of its activation. 0 if it is not a virtual actor.</param>
/// <param name="IsBlocked">Whether the call that leads to it waits for its turn. Otherwise that call runs.</param>
internal sealed record CycleStep(string Name, Pid Pid, long Token, bool IsBlocked);

/// <summary>A search for a cycle, which follows awaited calls from actor to actor.</summary>
/// <param name="Node">The node of the call whose cycle is sought.</param>
/// <param name="Wait">The number of that call on its node.</param>
/// <param name="Path">The actors so far.</param>
/// <param name="Budget">The most actors that it may still visit.</param>
/// <param name="Insists">Whether the call is to fail even if the cycle has a better one to fail.</param>
internal sealed record CycleProbe(string Node, long Wait, IReadOnlyList<CycleStep> Path, int Budget, bool Insists)
{
    public const int MaxSteps = 64;
    public const int MaxBudget = 4096;
    public const int MaxNameChars = 200;

    /// <summary>More than the largest probe that a node writes.</summary>
    private const int MaxBytes = 256 * 1024;

    /// <summary>Writes the whole frame.</summary>
    /// <param name="writer">The writer.</param>
    /// <param name="id">The id of this request.</param>
    /// <param name="number">The process to visit. 0 if it has a local name.</param>
    /// <param name="name">Its local name, or null.</param>
    /// <param name="call">The call that leads to it. Null if its activation is awaited.</param>
    public void Write(ProtoWriter writer, RequestId id, long number, string? name, RequestId? call)
    {
        writer.Raw([(byte)ProcessFrameKind.FindCycle]);
        id.Write(writer);
        writer.Int64(3, number);
        writer.String(4, name ?? "");
        if (call is { } known)
            writer.Fixed64Always(5, ((ulong)known.Index << 32) | known.Version);
        writer.String(6, Node);
        writer.Int64(7, Wait);
        writer.UInt64(8, (ulong)Budget);
        writer.UInt64(9, Insists ? 1UL : 0);
        WritePath(writer, Path);
    }

    /// <summary>Reads a frame without its first byte.</summary>
    /// <exception cref="WireFormatException">The bytes are malformed.</exception>
    public static CycleProbe Read(ReadOnlySpan<byte> message, out long number, out string name, out RequestId? call)
    {
        (number, name, call) = (0, "", null);
        CycleProbe probe = new("", 0, ReadPath(message), 0, false);
        ProtoReader reader = new(message);
        while (reader.Next(out int field))
        {
            switch (field)
            {
                case 3:
                    number = reader.Int64();
                    break;
                case 4:
                    name = reader.String();
                    break;
                case 5:
                    ulong both = reader.Fixed64();
                    call = new RequestId((uint)(both >> 32), (uint)both);
                    break;
                case 6:
                    probe = probe with { Node = reader.String() };
                    break;
                case 7:
                    probe = probe with { Wait = reader.Int64() };
                    break;
                case 8:
                    probe = probe with { Budget = (int)Math.Min(reader.UInt64(), MaxBudget) };
                    break;
                case 9:
                    probe = probe with { Insists = reader.Bool() };
                    break;
                default:
                    reader.Skip();
                    break;
            }
        }

        return probe;
    }

    /// <summary>Writes steps as field 10, in a probe or its reply.</summary>
    public static void WritePath(ProtoWriter writer, IReadOnlyList<CycleStep> path)
    {
        foreach (CycleStep step in path)
        {
            int mark = writer.BeginMessage(10);
            writer.String(1, step.Name);
            PidCodec.Write(writer, 2, step.Pid);
            writer.Int64(3, step.Token);
            writer.UInt64(4, step.IsBlocked ? 1UL : 0);
            writer.EndMessage(mark);
        }
    }

    /// <exception cref="WireFormatException">The bytes are malformed.</exception>
    public static IReadOnlyList<CycleStep> ReadPath(ReadOnlySpan<byte> message)
    {
        if (message.Length > MaxBytes)
            throw new WireFormatException("the path of a cycle is too large");
        List<CycleStep> path = [];
        ProtoReader reader = new(message);
        while (reader.Next(out int field))
        {
            if (field != 10)
                reader.Skip();
            else if (path.Count < MaxSteps)
                path.Add(ReadStep(reader.Bytes()));
            else
                throw new WireFormatException("the path of a cycle has too many steps");
        }

        return path;
    }

    private static CycleStep ReadStep(ReadOnlySpan<byte> bytes)
    {
        CycleStep step = new("", default, 0, false);
        ProtoReader reader = new(bytes);
        while (reader.Next(out int field))
        {
            if (field > 4)
            {
                reader.Skip();
                continue;
            }

            step = field switch
            {
                1 => step with { Name = reader.String() },
                2 => step with { Pid = PidCodec.Read(reader.Bytes()) },
                3 => step with { Token = reader.Int64() },
                _ => step with { IsBlocked = reader.Bool() },
            };
        }

        return step;
    }
}

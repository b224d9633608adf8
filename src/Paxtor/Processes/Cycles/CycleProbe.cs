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

    /// <summary>Whether it follows all pending calls, without proof that they are awaited. It fails none.</summary>
    public bool Guesses { get; init; }

    /// <summary>Whether it began at code that <see cref="CallOrigin.DelaysExit">delays an exit</see>.</summary>
    public bool Admits { get; init; }

    /// <summary>Whether the lookup that it follows would accept a process that finishes its methods.</summary>
    public bool TakesLeaving { get; init; }

    /// <summary>Writes the whole frame.</summary>
    /// <param name="writer">The writer.</param>
    /// <param name="id">The id of this request.</param>
    /// <param name="number">The process to visit. 0 if it has a local name.</param>
    /// <param name="name">Its local name, or null.</param>
    /// <param name="call">The call that leads to it. Null if its activation is awaited.</param>
    public void Write(ProtoWriter writer, RequestId id, long number, string? name, RequestId? call)
    {
        ulong? both = call is { } known ? ((ulong)known.Index << 32) | known.Version : null;
        new FindCycleProto(id.Index, id.Version, number, name, both, Node, Wait, (uint)Budget, Insists)
        {
            Guesses = Guesses,
            Admits = Admits,
            TakesLeaving = TakesLeaving,
        }.Write(writer);
        WritePath(writer, Path);
    }

    /// <summary>Reads a frame without its first byte.</summary>
    /// <exception cref="WireFormatException">The bytes are malformed.</exception>
    public static CycleProbe Read(ReadOnlySpan<byte> message, out long number, out string name, out RequestId? call)
    {
        IReadOnlyList<CycleStep> path = ReadPath(message);
        FindCycleProto read = FindCycleProto.Read(message);
        (number, name) = (read.Number, read.Name);
        call = read.Call is { } both ? new RequestId((uint)(both >> 32), (uint)both) : null;
        return new(read.Node, read.Wait, path, (int)Math.Min(read.Budget, MaxBudget), read.Insists)
        {
            Guesses = read.Guesses,
            Admits = read.Admits,
            TakesLeaving = read.TakesLeaving,
        };
    }

    /// <summary>Writes the steps of a probe or its reply.</summary>
    public static void WritePath(ProtoWriter writer, IReadOnlyList<CycleStep> path)
    {
        foreach (CycleStep step in path)
        {
            int mark = writer.BeginMessage(FindCycleProto.PathField);
            writer.String(CycleStepProto.NameField, step.Name);
            PidCodec.Write(writer, CycleStepProto.PidField, step.Pid);
            new CycleStepProto(token: step.Token, isBlocked: step.IsBlocked).Write(writer);
            writer.EndMessage(mark);
        }
    }

    /// <exception cref="WireFormatException">The bytes are malformed.</exception>
    public static IReadOnlyList<CycleStep> ReadPath(ReadOnlySpan<byte> message)
    {
        if (message.Length > MaxBytes)
            throw new WireFormatException("the path of a cycle is too large");
        RepeatedField path = FindCycleProto.Read(message).Path;
        return path.Count <= MaxSteps
            ? path.Select(ReadStep)
            : throw new WireFormatException("the path of a cycle has too many steps");
    }

    private static CycleStep ReadStep(ReadOnlySpan<byte> bytes)
    {
        CycleStepProto read = CycleStepProto.Read(bytes);
        return new(read.Name, PidCodec.Read(read.Pid), read.Token, read.IsBlocked);
    }
}

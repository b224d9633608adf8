using Paxtor.Foundation.Loop;
using Paxtor.Foundation.Text;

namespace Paxtor.Processes;

/// <summary>
/// Selects the one-way messages that carry the name of their method: the first of each method on a connection. They get
/// no reply, so only the receiver can report that it lacks the method. Thread-safe.
/// </summary>
internal sealed class SentMethodNames
{
    private const int Slots = 64;

    /// <summary>A race, or two methods in one slot, only repeat a name.</summary>
    private ulong[]? sent;

    /// <summary>Returns the name, or null if the receiver has it.</summary>
    /// <param name="method">The method.</param>
    /// <param name="epoch">The number of the connection. 0 while there is none.</param>
    public string? NameIfNew(ContractMethod method, long epoch)
    {
        ref ulong slot = ref (sent ??= new ulong[Slots])[method.Id % Slots];
        ulong mark = method.Id + (ulong)epoch;
        if (slot == mark && epoch != 0)
            return null;
        slot = mark;
        return method.ToString();
    }
}

/// <summary>The names of the one-way methods that other nodes have sent and this node lacks.</summary>
[OnLoop]
internal sealed class UnknownMethodNames
{
    private const int MaxNames = 1024;
    private const int MaxChars = 256;

    private readonly Dictionary<ulong, string> names = [];

    /// <summary>Returns the name of a frame's method, or its number if the name is not known.</summary>
    public string Of(in CallFrame frame)
    {
        if (frame.MethodName is { Length: > 0 and <= MaxChars } sent)
        {
            if (names.Count == MaxNames)
                names.Clear();
            names[frame.Method] = VisibleText.Line(sent);
        }

        return names.GetValueOrDefault(frame.Method) ?? $"number {frame.Method:x16}";
    }
}

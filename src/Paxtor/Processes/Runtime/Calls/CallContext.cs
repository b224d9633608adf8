using System.Collections.Immutable;
using System.Text;
using Paxtor.Foundation.Wire;

namespace Paxtor.Processes;

/// <summary>
/// What flows from a caller to a handler: the values of <see cref="PaxtorRequestContext"/>, and the ids of the
/// <see cref="ReentrantAttribute">reentrant</see> handlers that the call descends from. Immutable.
/// </summary>
internal sealed class CallContext
{
    public const int MaxKeys = 64;
    public const int MaxBytes = 8 * 1024;

    /// <summary>The most reentrant handlers in a chain. A call back into an older one counts as a cycle.</summary>
    public const int MaxChains = 64;

    /// <summary>More than the largest context that a node writes.</summary>
    private const int MaxFrameBytes = 2 * MaxBytes;

    public static readonly CallContext Empty = new(
        ImmutableSortedDictionary.Create<string, string>(StringComparer.Ordinal),
        0,
        []
    );

    private static readonly AsyncLocal<CallContext?> Ambient = new();

    private readonly ulong[] chains;

    private CallContext(ImmutableSortedDictionary<string, string> values, int bytes, ulong[] chains) =>
        (Values, Bytes, this.chains) = (values, bytes, chains);

    /// <summary>Whether this program has ever had a context. Until then, calls do not look for one.</summary>
    public static bool IsUsed => Usage.IsUsed;

    /// <summary>The context of the calling code. Null if it is empty.</summary>
    public static CallContext? Current
    {
        get => Ambient.Value;
        set
        {
            if (!Usage.IsUsed)
                Usage.IsUsed = true;
            Ambient.Value = value is { Values.IsEmpty: true, chains: [] } ? null : value;
        }
    }

    public ImmutableSortedDictionary<string, string> Values { get; }

    /// <summary>The size of the keys and values in UTF-8.</summary>
    public int Bytes { get; }

    /// <summary>Returns the chains of the calling code, for a start that it awaits. Null for none.</summary>
    public static CallContext? CaptureChain() =>
        IsUsed && MessageTrace.Capture()?.Context is { chains: not [] } context ? context.WithoutValues() : null;

    public bool IsInAny(HashSet<ulong> running) => running.Overlaps(chains);

    public bool IsIn(ulong chain) => chains.Contains(chain);

    /// <param name="key">The key.</param>
    /// <param name="value">The value. Null to remove the key.</param>
    /// <exception cref="LimitReachedException">The context would be too large.</exception>
    public CallContext With(string key, string? value)
    {
        string? old = Values.GetValueOrDefault(key);
        long bytes = Bytes - SizeOf(key, old) + SizeOf(key, value);
        int count = Values.Count + (old is null ? 1 : 0);
        if (value is null)
            return new CallContext(Values.Remove(key), (int)bytes, chains);
        return bytes <= MaxBytes && count <= MaxKeys
            ? new CallContext(Values.SetItem(key, value), (int)bytes, chains)
            : throw new LimitReachedException(
                $"The request context would have {count} keys and {bytes:N0} bytes; the limits are {MaxKeys} keys and "
                    + $"{MaxBytes:N0} bytes. Put ids into it, and send larger values as arguments."
            );
    }

    public CallContext WithoutValues() => new(Empty.Values, 0, chains);

    public CallContext WithoutChains() => chains is [] ? this : new CallContext(Values, Bytes, []);

    public CallContext WithChain(ulong chain) =>
        new(Values, Bytes, [.. chains.AsSpan(chains.Length < MaxChains ? 0 : 1), chain]);

    /// <summary>Makes this the context of a handler, which may have begun a chain of its own.</summary>
    /// <param name="continuesChains">False for a one-way message, since no caller waits for its handler.</param>
    public void Enter(bool continuesChains)
    {
        CallContext entered = continuesChains ? this : WithoutChains();
        Current = Current?.chains is [.., ulong own] && !entered.IsIn(own) ? entered.WithChain(own) : entered;
    }

    /// <summary>Returns the bytes for a frame.</summary>
    public ReadOnlySpan<byte> Write()
    {
        ProtoWriter writer = new(Bytes + 64);
        foreach ((string key, string value) in Values)
        {
            writer.StringAlways(CallContextProto.KeysField, key);
            writer.StringAlways(CallContextProto.ValuesField, value);
        }

        foreach (ulong chain in chains)
            writer.Fixed64Always(CallContextProto.ChainsField, chain);
        return writer.Written;
    }

    /// <exception cref="WireFormatException">The bytes are malformed, or beyond the limits.</exception>
    public static CallContext Read(ReadOnlySpan<byte> bytes)
    {
        if (bytes.Length > MaxFrameBytes)
            throw new WireFormatException("the request context is too large");
        CallContext context = Empty;
        CallContextProto read = CallContextProto.Read(bytes);
        if (read.Values.Count != read.Keys.Count)
            throw new WireFormatException("the keys and values do not pair up");
        foreach (ulong chain in read.Chains.Numbers())
            context = context.WithChain(chain);
        try
        {
            RepeatedField keys = read.Keys;
            for (RepeatedField values = read.Values; values.MoveNext() && keys.MoveNext(); )
                context = context.With(ProtoReader.Text(keys.Current), ProtoReader.Text(values.Current));
        }
        catch (LimitReachedException e)
        {
            throw new WireFormatException(e.Message, e);
        }

        return context;
    }

    private static long SizeOf(string key, string? value) =>
        value is null ? 0 : (long)Encoding.UTF8.GetByteCount(key) + Encoding.UTF8.GetByteCount(value);

    /// <summary>A class without an initializer, so that reading the flag is a single load.</summary>
    private static class Usage
    {
        public static bool IsUsed { get; set; }
    }
}

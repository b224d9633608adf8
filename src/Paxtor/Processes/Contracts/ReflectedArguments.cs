using System.Reflection;
using Paxtor.Foundation.Wire;

namespace Paxtor.Processes;

/// <summary>Reads and writes the arguments of a method, and passes them to its handler.</summary>
internal sealed class ReflectedArguments(ContractMethodInfo info)
{
    private readonly ArgumentCodec[] codecs = [.. info.Sent.Select(static p => ArgumentCodec.For(p.ParameterType))];
    private readonly MethodInvoker invoker = MethodInvoker.Create(info.Info);

    public ContractMethodInfo Method { get; } = info;

    /// <summary>Returns the arguments that are sent, and the cancellation token.</summary>
    public object?[] Split(object?[] all, out CancellationToken token)
    {
        token = default;
        object?[] sent = new object?[codecs.Length];
        int next = 0;
        for (int i = 0; i < Method.Parameters.Count; i++)
        {
            if (Method.Parameters[i].ParameterType == typeof(CancellationToken))
                token = (CancellationToken)all[i]!;
            else
                sent[next++] = all[i];
        }

        return sent;
    }

    public object? Invoke(object target, object?[]? sent, CancellationToken token)
    {
        object?[] all = new object?[Method.Parameters.Count];
        int next = 0;
        for (int i = 0; i < all.Length; i++)
            all[i] = Method.Parameters[i].ParameterType == typeof(CancellationToken) ? token : sent![next++];
        return invoker.Invoke(target, all.AsSpan());
    }

    public void Write(ref PayloadWriter writer, object?[]? sent)
    {
        for (int i = 0; i < codecs.Length; i++)
            codecs[i].Write(ref writer, i + 1, sent![i]);
    }

    /// <exception cref="ContractException">An argument without a default value is missing.</exception>
    /// <exception cref="WireFormatException">The bytes are malformed.</exception>
    public object?[] Read(ref PayloadReader reader)
    {
        object?[] values = new object?[codecs.Length];
        ulong required = 0;
        for (int i = 0; i < values.Length; i++)
        {
            values[i] = DefaultValues.Of(Method.Sent[i], codecs[i]);
            if (!Method.Sent[i].HasDefaultValue && i + 1 < 64)
                required |= 1UL << (i + 1);
        }

        while (reader.Next(out int field))
        {
            if (field <= codecs.Length)
                values[field - 1] = codecs[field - 1].Read(ref reader);
            else
                reader.Skip();
        }

        reader.Require(required);
        return values;
    }
}

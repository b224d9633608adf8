using System.Diagnostics;
using System.Runtime.CompilerServices;
using Paxtor.Foundation.Boundary;
using Paxtor.Foundation.Wire;
using Paxtor.Quorum.Wire;

namespace Paxtor.Processes;

/// <summary>
/// What flows from a message's sender: its trace context and baggage, and its <see cref="CallContext"/>. It also holds
/// the span of the handler. It exists only if the sender has a call context, or is in a trace while a listener has
/// subscribed to Paxtor's source.
/// </summary>
internal sealed class MessageTrace(ActivityContext parent)
{
    // The least that W3C Baggage and Trace Context require to be propagated.
    private const int MaxItems = 64;
    private const int MaxChars = 8192;
    private const int MaxStateChars = 512;

    /// <summary>More than the largest baggage that a node writes.</summary>
    private const int MaxBytes = 32 * 1024;

    private static readonly AsyncLocal<MessageTrace?> Resumed = new();

    private List<KeyValuePair<string, string?>>? baggage;
    private string? state;
    private int chars;
    private Activity? span;

    public ActivityContext Parent => parent;

    /// <summary>Whether it has a <see cref="Parent"/>.</summary>
    public bool IsTraced => parent.TraceId != default;

    public CallContext? Context { get; private set; }

    /// <summary>Adds the estimated memory of a trace to that of its message, in bytes.</summary>
    public static int SizeWith(int size, MessageTrace? trace) =>
        trace is null
            ? size
            : (int)
                Math.Min(
                    int.MaxValue,
                    size + (2L * (trace.chars + (trace.Context?.Bytes ?? 0))) + (64 * (trace.baggage?.Count ?? 0))
                );

    /// <summary>Returns the trace of the calling code, or null.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static MessageTrace? Capture() =>
        Spans.HasListeners || CallContext.IsUsed ? Resumed.Value ?? With(OfCaller(), CallContext.Current) : null;

    /// <summary>
    /// Makes the calling async method send in the trace of a message that it delivers late. The sender's activity may
    /// have stopped by then, and a stopped one cannot be made current.
    /// </summary>
    public void Resume() => Resumed.Value = this;

    /// <summary>Reads the trace in a frame. A malformed trace is no reason to refuse the message.</summary>
    /// <exception cref="WireFormatException">The call context is malformed.</exception>
    public static MessageTrace? Of(in CallFrame frame) =>
        With(
            !frame.Trace.IsEmpty && Spans.HasListeners && TraceBytes.TryRead(frame.Trace, out ActivityContext context)
                ? Read(context, frame.Baggage)
                : null,
            frame.Context.IsEmpty ? null : CallContext.Read(frame.Context)
        );

    /// <summary>Returns the trace state and the baggage for a frame.</summary>
    public ReadOnlySpan<byte> WriteBaggage()
    {
        if (state is null && baggage is null)
            return default;
        ProtoWriter writer = new(128);
        writer.String(BaggageProto.TraceStateField, state ?? "");
        foreach ((string key, string? value) in baggage ?? [])
        {
            writer.StringAlways(BaggageProto.KeysField, key);
            if (value is not null)
                writer.StringAlways(BaggageProto.ValuesField, value);
        }

        return writer.Written;
    }

    /// <summary>Starts the handler's span, and makes it and the call context current. In the turn.</summary>
    public void Begin(object method, ActivityKind kind)
    {
        Context?.Enter(continuesChains: kind == ActivityKind.Server);
        if (!IsTraced)
            return;
        string name = method.ToString()!;
        ActivityContext context = new(parent.TraceId, parent.SpanId, parent.TraceFlags, state, parent.IsRemote);
        // If no listener wants the span, logs and further calls still need the trace and its sampling decision.
        span = Spans.Create(name, kind, context)
            ?? new Activity(name) { TraceStateString = state }.SetParentId(
                parent.TraceId,
                parent.SpanId,
                parent.TraceFlags
            );
        // An activity lists the newest item first.
        for (int i = (baggage?.Count ?? 0) - 1; i >= 0; i--)
            span.AddBaggage(baggage![i].Key, baggage[i].Value);
        Spans.Start(span);
    }

    /// <summary>Makes the span and the call context current again, in a later message of its stream.</summary>
    public void Enter()
    {
        Activity.Current = span;
        Context?.Enter(continuesChains: true);
    }

    /// <summary>Ends the span, if it has begun and not ended. In the turn.</summary>
    public void End(Exception? error = null)
    {
        if (span is not { } ending)
            return;
        span = null;
        if (error is not null)
            ending.SetStatus(ActivityStatusCode.Error, FaultInfo.MessageOf(error));
        Spans.End(ending);
    }

    /// <summary>Runs the handler of a one-way message in its span.</summary>
    public async ValueTask HandleAsync(ContractMethod method, Func<ProcessCell, ValueTask> handle, ProcessCell cell)
    {
        Begin(method, ActivityKind.Consumer);
        try
        {
            await handle(cell).ConfigureAwait(OwnContext.IsCurrent);
        }
        catch (Exception e)
        {
            End(e);
            throw;
        }

        End();
    }

    private static MessageTrace? With(MessageTrace? trace, CallContext? context)
    {
        if (context is not null)
            (trace ??= new MessageTrace(default)).Context = context;
        return trace;
    }

    private static MessageTrace? OfCaller()
    {
        if (!Spans.HasListeners || Activity.Current is not { IdFormat: ActivityIdFormat.W3C } current)
            return null;
        MessageTrace trace = new(current.Context);
        trace.SetState(current.TraceStateString);
        foreach ((string key, string? value) in current.Baggage)
            trace.Add(key, value);
        return trace;
    }

    private static MessageTrace Read(ActivityContext context, ReadOnlySpan<byte> bytes)
    {
        MessageTrace trace = new(context);
        try
        {
            string? key = null;
            ProtoReader reader = new(bytes.Length > MaxBytes ? default : bytes);
            while (reader.Next(out int field))
            {
                switch (field)
                {
                    case BaggageProto.TraceStateField:
                        trace.SetState(reader.String());
                        break;
                    case BaggageProto.KeysField:
                        trace.Add(key, null);
                        key = reader.String();
                        break;
                    case BaggageProto.ValuesField:
                        trace.Add(key, reader.String());
                        key = null;
                        break;
                    default:
                        reader.Skip();
                        break;
                }
            }

            trace.Add(key, null);
            return trace;
        }
        catch (WireFormatException)
        {
            return new MessageTrace(context);
        }
    }

    private void SetState(string? text) => state = text is { Length: > 0 and <= MaxStateChars } ? text : null;

    /// <summary>Adds an item, unless it is beyond the limits or hidden by a newer one with its key.</summary>
    private void Add(string? key, string? value)
    {
        if (key is null || baggage?.Count == MaxItems || (long)chars + key.Length + (value?.Length ?? 0) > MaxChars)
            return;
        baggage ??= [];
        if (baggage.Exists(item => item.Key == key))
            return;
        baggage.Add(new(key, value));
        chars += key.Length + (value?.Length ?? 0);
    }
}

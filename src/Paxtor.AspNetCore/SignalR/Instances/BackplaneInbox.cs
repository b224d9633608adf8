using System.Collections.Concurrent;
using System.Diagnostics;
using System.Threading.Channels;
using Microsoft.AspNetCore.SignalR.Protocol;
using Paxtor.Foundation.Boundary;
using Paxtor.Foundation.Wire;
using Paxtor.Processes;

namespace Paxtor.AspNetCore.SignalR;

/// <summary>
/// Applies the frames of other instances to the hubs of this one. The loop adds them, and one task of the thread pool
/// handles them in order, since a write to a connection can run the application's code. Thread-safe.
/// </summary>
internal sealed class BackplaneInbox(DropLog drops)
{
    private readonly ConcurrentDictionary<ulong, HubClients> hubs = new();
    private readonly Channel<(InboundStream From, byte[] Frame)> frames = Channel.CreateUnbounded<(
        InboundStream,
        byte[]
    )>(new UnboundedChannelOptions { SingleReader = true });

    /// <summary>Returns the number of a hub in frames.</summary>
    public static ulong IdOf(string hub) => ClassId.Of(hub);

    /// <summary>Returns the clients of a hub, which get its messages from now on.</summary>
    public HubClients ClientsOf(string hub) => hubs.GetOrAdd(IdOf(hub), new HubClients(hub, drops));

    public void Start() => _ = Detached.RunAsync(RunAsync);

    public void Close() => frames.Writer.TryComplete();

    /// <summary>Copies a frame for hubs, or a request for an ack, which must not overtake them.</summary>
    /// <exception cref="WireFormatException">The sender ignores its limit.</exception>
    public void Add(InboundStream from, ReadOnlySpan<byte> frame)
    {
        if (frame[0] != (byte)BackplaneFrameKind.AckRequest)
            from.OnReceived(frame.Length);
        frames.Writer.TryWrite((from, frame.ToArray()));
    }

    private static void Answer(InboundStream to, AnswerFrame answer) =>
        to.Send(FrameWriter.Write(answer, static (writer, frame) => frame.Write(writer)));

    private async Task RunAsync()
    {
        while (await frames.Reader.WaitToReadAsync().ConfigureAwait(false))
        {
            while (frames.Reader.TryRead(out (InboundStream From, byte[] Frame) next))
                Handle(next.From, next.Frame);
        }
    }

    private void Handle(InboundStream from, byte[] frame)
    {
        BackplaneFrameKind kind = (BackplaneFrameKind)frame[0];
        if (kind == BackplaneFrameKind.AckRequest)
        {
            from.Confirm();
            return;
        }

        try
        {
            Apply(from, kind, frame.AsMemory(1));
        }
#pragma warning disable CA1031 // One frame must not end the delivery of all others. The error is logged.
        catch (Exception e)
#pragma warning restore CA1031
        {
            drops.Add($"this instance from {from.Sender}", DropReason.Failed, error: e);
        }

        from.OnHandled(frame.Length);
    }

    private void Apply(InboundStream from, BackplaneFrameKind kind, ReadOnlyMemory<byte> message)
    {
        switch (kind)
        {
            case BackplaneFrameKind.Send:
                Deliver(message);
                break;
            case BackplaneFrameKind.GroupChange:
                GroupChangeFrame change = GroupChangeFrame.Read(message.Span);
                bool isHere = Find(change.Hub)?.ChangeGroup(change.Connection, change.Group, change.Removes) == true;
                Answer(from, new AnswerFrame { Request = change.Request, HasConnection = isHere });
                break;
            case BackplaneFrameKind.Invoke:
                Invoke(from, message);
                break;
            case BackplaneFrameKind.CancelInvoke:
                CancelInvokeFrame cancel = CancelInvokeFrame.Read(message.Span);
                Find(cancel.Hub)?.Results.Cancel(cancel.Invocation);
                break;
            default:
                throw new WireFormatException($"the kind {kind} is unknown; update this instance");
        }
    }

    private HubClients? Find(ulong hub) => hubs.GetValueOrDefault(hub);

    private void Deliver(ReadOnlyMemory<byte> message)
    {
        SendFrame send = SendFrame.Read(message.Span);
        if (Find(send.Hub) is not { } clients)
            return;
        Activity? span = BackplaneTelemetry.StartDelivery(send.Trace);
        try
        {
            clients.Deliver(Recipients.Read(send), HubPayload.Read(message, send.Payloads));
        }
        finally
        {
            Spans.End(span);
        }
    }

    private void Invoke(InboundStream from, ReadOnlyMemory<byte> message)
    {
        InvokeFrame invoke = InvokeFrame.Read(message.Span);
        if (Find(invoke.Hub) is not { } clients || clients.Find(invoke.Connection) is not { } client)
        {
            Answer(from, new AnswerFrame { Request = invoke.Request });
            return;
        }

        // Only the caller knows the type of the result, so it stays serialized.
        HubPayload payload = HubPayload.Read(message, invoke.Payloads);
        Task<CompletionMessage?> result = clients.Results.InvokeAsync(
            client,
            invoke.Invocation,
            typeof(RawResult),
            payload
        );
        _ = ReturnAsync(from, invoke.Request, client.Connection.Protocol, result);
    }

    private static async Task ReturnAsync(
        InboundStream to,
        long request,
        IHubProtocol protocol,
        Task<CompletionMessage?> result
    )
    {
        CompletionMessage? completion = await result.ConfigureAwait(false);
        AnswerFrame found = new() { Request = request, HasConnection = true };
        if (completion is not { HasResult: true })
        {
            string? error = completion is null ? "Connection disconnected." : completion.Error;
            Answer(to, found with { Error = MessageLimits.Cut(error) ?? "" });
            return;
        }

        try
        {
            to.Send(FrameWriter.Write(found, (writer, answer) =>
                {
                    answer.Write(writer);
                    writer.WritePayload(AnswerFrame.CompletionField, protocol, completion);
                }));
        }
#pragma warning disable CA1031 // The caller on the other instance gets it.
        catch (Exception e)
#pragma warning restore CA1031
        {
            Answer(to, found with { Error = $"The client's result did not reach the calling instance. {e.Message}" });
        }
    }
}

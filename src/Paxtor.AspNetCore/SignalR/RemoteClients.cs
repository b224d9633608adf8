using System.Buffers;
using Microsoft.AspNetCore.SignalR;
using Microsoft.AspNetCore.SignalR.Protocol;
using Paxtor.Foundation.Wire;

namespace Paxtor.AspNetCore.SignalR;

/// <summary>Reaches the clients of one hub that are connected to other instances. Thread-safe.</summary>
/// <param name="backplane">The application's backplane.</param>
/// <param name="hub">The number of the hub.</param>
/// <param name="protocols">Those that the hub supports. A client can have any of them.</param>
internal sealed class RemoteClients(Backplane backplane, ulong hub, IHubProtocol[] protocols)
{
    /// <summary>Returns the frame of a message, whose bytes also serve the clients of this instance.</summary>
    /// <exception cref="LimitReachedException">The message is too large.</exception>
    public byte[] WriteSend(in Recipients recipients, InvocationMessage message, out HubPayload payload)
    {
        byte[] frame = FrameWriter.Write((Sender: this, recipients, message), static (writer, send) =>
            send.Sender.WriteSend(writer, send.recipients, send.message)
        );
        // After the kinds of the link and of the backplane.
        payload = HubPayload.Read(frame, SendFrame.Read(frame.AsSpan(2)).Payloads);
        return frame;
    }

    /// <summary>Completes when the change is made, or when no instance has the connection.</summary>
    /// <exception cref="NodeUnreachableException">
    /// An instance that has not answered may have the connection.
    /// </exception>
    public async Task ChangeGroupAsync(
        string connection,
        string group,
        bool removes,
        CancellationToken cancellationToken
    )
    {
        BackplaneRequest request = backplane.Outbox.Begin();
        try
        {
            GroupChangeFrame change = new(hub, request.Id, connection, group, removes);
            byte[] frame = FrameWriter.Write(change, static (writer, content) => content.Write(writer));
            await backplane.SendAsync(frame, request).ConfigureAwait(false);
            InstanceAnswer? answer = await request
                .Answer.WaitAsync(BackplaneLimits.GroupChangeTimeout, backplane.Time, cancellationToken)
                .ConfigureAwait(false);
            if (answer is null && request.Unanswered is not null)
                throw Unconfirmed();
        }
        catch (TimeoutException)
        {
            throw Unconfirmed();
        }
        finally
        {
            backplane.Outbox.End(request);
        }

        NodeUnreachableException Unconfirmed() =>
            new(
                $"The connection '{connection}' may not have been {(removes ? "removed from" : "added to")} the group "
                    + $"'{group}': there is no answer from {request.Unanswered ?? "the other instances"}, where it may "
                    + "be connected. It is safe to try again."
            );
    }

    /// <summary>
    /// Returns a client's answer, with the errors and exceptions of the Redis backplane. Returns null if the invocation
    /// is given up first.
    /// </summary>
    /// <exception cref="IOException">No instance that answers has the connection.</exception>
    public async Task<CompletionMessage?> InvokeAsync(
        string connection,
        InvocationMessage invocation,
        Type type,
        Task givenUp
    )
    {
        string id = invocation.InvocationId!;
        BackplaneRequest request = backplane.Outbox.Begin();
        try
        {
            byte[] frame = FrameWriter.Write(invocation, (writer, message) =>
            {
                new InvokeFrame(hub, request.Id, connection, id).Write(writer);
                WritePayloads(writer, InvokeFrame.PayloadsField, message);
            });
            await backplane.SendAsync(frame, request).ConfigureAwait(false);
            if (await Task.WhenAny(request.Answer, givenUp).ConfigureAwait(false) == givenUp)
            {
                backplane.Outbox.Send(FrameWriter.Write(new CancelInvokeFrame(hub, id), static (w, c) => c.Write(w)));
                return null;
            }
        }
        finally
        {
            backplane.Outbox.End(request);
        }

        if (await request.Answer.ConfigureAwait(false) is { } answer)
            return answer.Completion is [] ? CompletionMessage.WithError(id, answer.Error) : Parse(answer, id, type);
        throw new IOException(
            request.Unanswered is { } instances
                ? $"Connection '{connection}' does not exist, or is on an instance that does not answer: {instances}."
                : $"Connection '{connection}' does not exist."
        );
    }

    private void WriteSend(ProtoWriter writer, in Recipients recipients, InvocationMessage message)
    {
        new SendFrame(hub, recipients.Audience, BackplaneTelemetry.CaptureTrace()).Write(writer);
        recipients.WriteNames(writer);
        WritePayloads(writer, SendFrame.PayloadsField, message);
    }

    private void WritePayloads(ProtoWriter writer, int field, InvocationMessage message)
    {
        foreach (IHubProtocol protocol in protocols)
            writer.WritePayload(field, protocol, message);
    }

    private CompletionMessage Parse(InstanceAnswer answer, string id, Type type)
    {
        // The client got the invocation in its protocol, so this instance has that one.
        IHubProtocol protocol = protocols.First(p => p.Name == answer.Protocol);
        ReadOnlySequence<byte> input = new(answer.Completion);
        try
        {
            return
                protocol.TryParseMessage(ref input, new ResultBinder(type), out HubMessage? message)
                && message is CompletionMessage completion
                ? completion
                : throw new InvalidDataException("It is incomplete.");
        }
        catch (InvalidDataException e)
        {
            return CompletionMessage.WithError(id, $"Error trying to deserialize result to {type.Name}. {e.Message}");
        }
    }

    private sealed class ResultBinder(Type type) : IInvocationBinder
    {
        public Type GetReturnType(string invocationId) => type;

        public IReadOnlyList<Type> GetParameterTypes(string methodName) => throw NoCompletion();

        public Type GetStreamItemType(string streamId) => throw NoCompletion();

        private static InvalidDataException NoCompletion() => new("The message is not a completion.");
    }
}

using System.Buffers;
using System.Collections.Concurrent;
using System.IO.Pipelines;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.SignalR;
using Microsoft.AspNetCore.SignalR.Protocol;
using Microsoft.Extensions.Logging.Abstractions;

namespace Paxtor.AspNetCore.Tests.SignalR;

/// <summary>A client that notes the methods that it is asked to call, and that a test can slow down.</summary>
internal sealed class FakeConnection : HubConnectionContext, IInvocationBinder
{
    private readonly ConcurrentQueue<InvocationMessage> received = new();

    public FakeConnection(string id, string? user = null, IHubProtocol? protocol = null)
        : base(new DefaultConnectionContext(id, new Duplex(), new Duplex()), new(), NullLoggerFactory.Instance)
    {
        UserIdentifier = user;
        Protocol = protocol ?? new JsonHubProtocol();
    }

    public IReadOnlyCollection<InvocationMessage> Received => received;

    public string[] Methods => [.. received.Select(static message => message.Target)];

    /// <summary>Runs for each write, which completes with its result.</summary>
    public Func<Task> OnWrite { get; set; } = static () => Task.CompletedTask;

    public override ValueTask WriteAsync(HubMessage message, CancellationToken cancellationToken = default) =>
        WriteAsync(new SerializedHubMessage(message), cancellationToken);

    public override ValueTask WriteAsync(SerializedHubMessage message, CancellationToken cancellationToken = default)
    {
        ReadOnlySequence<byte> bytes = new(message.GetSerializedMessage(Protocol));
        Assert.True(Protocol.TryParseMessage(ref bytes, this, out HubMessage? parsed) && bytes.IsEmpty);
        // Arguments are not bound, which only some protocols report as a failure.
        received.Enqueue(
            parsed is InvocationBindingFailureMessage unbound
                ? new InvocationMessage(unbound.InvocationId, unbound.Target, [])
                : (InvocationMessage)parsed
        );
        return new ValueTask(OnWrite());
    }

    public Task UntilAsync(string method) =>
        Wait.UntilAsync(
            () => Methods.Contains(method),
            () => $"{method} after {string.Join(' ', Methods.TakeLast(9))}"
        );

    IReadOnlyList<Type> IInvocationBinder.GetParameterTypes(string methodName) => [];

    Type IInvocationBinder.GetReturnType(string invocationId) => throw new NotSupportedException();

    Type IInvocationBinder.GetStreamItemType(string streamId) => throw new NotSupportedException();

    private sealed class Duplex : IDuplexPipe
    {
        private readonly Pipe pipe = new();

        public PipeReader Input => pipe.Reader;

        public PipeWriter Output => pipe.Writer;
    }
}

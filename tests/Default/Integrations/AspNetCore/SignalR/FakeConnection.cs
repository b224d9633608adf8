using System.Buffers;
using System.Collections.Concurrent;
using System.IO.Pipelines;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Connections.Abstractions;
using Microsoft.AspNetCore.SignalR;
using Microsoft.AspNetCore.SignalR.Protocol;
using Microsoft.Extensions.Logging.Abstractions;

namespace Paxtor.AspNetCore.Tests.SignalR;

/// <summary>A client that notes the methods that it is asked to call, and that a test can slow down.</summary>
internal sealed class FakeConnection : HubConnectionContext, IInvocationBinder
{
    /// <summary>A method that it does not note.</summary>
    public const string Marker = "marker";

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

    /// <summary>Blocks the thread that passes it a message, and with it all that its instance receives.</summary>
    public ManualResetEventSlim? StuckUntil { get; set; }

    public override IHubProtocol Protocol
    {
        get
        {
            StuckUntil?.Wait(Wait.Limit);
            return base.Protocol;
        }
        set => base.Protocol = value;
    }

    public override ValueTask WriteAsync(HubMessage message, CancellationToken cancellationToken = default) =>
        WriteAsync(new SerializedHubMessage(message), cancellationToken);

    public override ValueTask WriteAsync(SerializedHubMessage message, CancellationToken cancellationToken = default)
    {
        ReadOnlySequence<byte> bytes = new(message.GetSerializedMessage(Protocol));
        while (!bytes.IsEmpty)
        {
            Assert.True(Protocol.TryParseMessage(ref bytes, this, out HubMessage? parsed));
            // Arguments are not bound, which only some protocols report as a failure.
            InvocationMessage invocation = parsed is InvocationBindingFailureMessage unbound
                ? new InvocationMessage(unbound.InvocationId, unbound.Target, [])
                : (InvocationMessage)parsed;
            if (invocation.Target != Marker)
                received.Enqueue(invocation);
        }

        return new ValueTask(OnWrite());
    }

#pragma warning disable CA2252 // SignalR's interface is in preview.
    public void UseStatefulReconnect() => Features.Set<IStatefulReconnectFeature>(new Stateful());

    private sealed class Stateful : IStatefulReconnectFeature
    {
        public void OnReconnected(Func<PipeWriter, Task> notifyOnReconnect) => throw new NotSupportedException();

        public void DisableReconnect() => throw new NotSupportedException();
    }
#pragma warning restore CA2252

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

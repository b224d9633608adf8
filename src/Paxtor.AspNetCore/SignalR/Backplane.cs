using System.Security.Cryptography;
using Microsoft.Extensions.Logging;
using Paxtor.Foundation;
using Paxtor.Foundation.Loop;
using Paxtor.Hosting;
using Paxtor.Loop;
using Paxtor.Node;
using Paxtor.Processes;
using Paxtor.Transport;

namespace Paxtor.AspNetCore.SignalR;

/// <summary>What <c>AddPaxtorBackplane</c> was called with.</summary>
/// <param name="Name">Instances exchange messages only if they have the same one.</param>
/// <param name="Cluster">The name for <c>AddPaxtor</c>. Empty for the default cluster.</param>
internal sealed record BackplaneRegistration(string Name, string Cluster)
{
    public NodeNeed Need => new("AddPaxtorBackplane", Cluster);
}

/// <summary>
/// The backplane of one application, which all its hubs share. It exists before its node, and starts and stops with
/// that node. Thread-safe.
/// </summary>
internal sealed class Backplane : IBackplane
{
    private readonly BackplaneRegistration registration;
    private readonly IServiceProvider services;
    private readonly DropLog drops;
    private readonly TaskCompletionSource joined = new(TaskCreationOptions.RunContinuationsAsynchronously);

    /// <summary>Keeps invocation ids unique among instances, without telling clients the node's name.</summary>
    private readonly string invocationPrefix = RandomNumberGenerator.GetHexString(16);
    private long lastInvocation;
    private volatile Running? running;

    public Backplane(BackplaneRegistration registration, IServiceProvider services)
    {
        this.registration = registration;
        this.services = services;
        drops = new DropLog(() => Node);
        Outbox = new BackplaneOutbox(drops);
        Inbox = new BackplaneInbox(drops);
    }

    public BackplaneOutbox Outbox { get; }

    public BackplaneInbox Inbox { get; }

    public string? Problem => running?.Mesh.Problem;

    public TimeProvider Time => Node.Time;

    /// <summary>Looked up late, so that mapping a hub does not throw for a wrong setting of the node.</summary>
    private PaxtorNode Node => field ??= services.GetNode(registration.Cluster).Node;

    public string NewInvocationId() => $"{invocationPrefix}-{Interlocked.Increment(ref lastInvocation)}";

    /// <summary>Sends a frame to all other instances. The task waits for none of them.</summary>
    /// <returns>A task that is complete, unless the node has yet to start.</returns>
    public Task SendAsync(byte[] frame, BackplaneRequest? request = null)
    {
        Outbox.Send(frame, request);
        return StartNodeAsync();
    }

    /// <summary>Waits until the other instances send their messages here, or have had their time.</summary>
    public async Task WhenJoinedAsync()
    {
        await StartNodeAsync().ConfigureAwait(false);
        await joined.Task.ConfigureAwait(false);
    }

    public void Start(NodeRuntime node)
    {
        if (node.Settings.Security.Access.Role == AccessRole.Viewer)
            throw new PaxtorConfigurationException(
                "AddPaxtorBackplane needs the cluster secret or the credential of a member, but this node has that of "
                    + "a viewer."
            );
        CounterBaselines.Register(BackplaneTelemetry.AddZeros);
        ILogger log = BackplaneTelemetry.LogOf(Node);
        drops.Log = log;
        Remoting remoting = node.Services.Remoting!;
        InstanceMesh mesh = new(registration.Name, remoting, Outbox, Inbox, drops, joined, log);
        running = new Running(mesh, node.Loop);
        remoting.Backplane = mesh;
        remoting.Members.Observe(mesh.Refresh);
        node.Services.Sessions.Record = node.Services.Sessions.Record with { Backplane = registration.Name };
        Inbox.Start();
        node.After(InstanceMesh.Tick, timer =>
        {
            timer.ArmTick(InstanceMesh.Tick);
            mesh.OnTick();
        });
    }

    public Task FinishJoiningAsync() =>
        joined.Task.IsCompleted ? Task.CompletedTask : running!.Loop.RunOnLoopAsync(running.Mesh.FinishJoiningAsync);

    /// <summary>Without a store, the stop timeout is over by now, and any wait would be logged as a failure.</summary>
    public Task FlushAsync() =>
        Outbox.IsEmpty ? Task.CompletedTask : running!.Loop.RunOnLoopAsync(running.Mesh.FlushAsync);

    public void Close()
    {
        Outbox.Close();
        Inbox.Close();
        joined.TrySetResult();
        drops.Close();
    }

    /// <summary>
    /// A program that never starts its host gets a node with its first message, as with its first lock. It must wait
    /// for that node, which cannot start once the container is disposed, but not for the store, as the host would.
    /// </summary>
    private Task StartNodeAsync()
    {
        if (Node.Runtime is not null)
            return Task.CompletedTask;
        Task asByHost = Node.StartOnRequest!();
        return asByHost.IsCompleted ? asByHost : Node.StartAsync(CancellationToken.None);
    }

    private sealed record Running(InstanceMesh Mesh, EventLoop Loop);
}

using System.Runtime.CompilerServices;
using Microsoft.Extensions.Logging;
using Paxtor.Coordination;
using Paxtor.Foundation.Loop;
using Paxtor.Foundation.Text;
using Paxtor.Loop;
using Paxtor.Node;
using Paxtor.Store;

namespace Paxtor.JobQueues;

/// <summary>Takes requests for a node's queues from any thread to its loop.</summary>
internal sealed class NodeQueues
{
    /// <summary>A node must have only one <see cref="QueueClient"/> for a queue, to number its commits.</summary>
    private static readonly ConditionalWeakTable<PaxtorNode, NodeQueues> ByNode = [];

    private readonly Dictionary<string, QueueClient> clients = new(StringComparer.Ordinal);

    /// <summary>The queues whose migration the store has denied to this node. On the loop.</summary>
    private readonly HashSet<string> readOnlyQueues = new(StringComparer.Ordinal);

    private NodeQueues(PaxtorNode node)
    {
        Node = node;
        Log = node.Loggers.CreateLogger(QueueLog.Category);
    }

    public PaxtorNode Node { get; }

    public ILogger Log { get; }

    public static NodeQueues Of(PaxtorNode node) => ByNode.GetValue(node, static n => new NodeQueues(n));

    /// <exception cref="ArgumentException">No queue can have the name.</exception>
    public static void CheckName(string name, [CallerArgumentExpression(nameof(name))] string? parameter = null)
    {
        ArgumentNullException.ThrowIfNull(name, parameter);
        if (!QueueKeys.IsName(name))
            throw new ArgumentException(
                $"'{VisibleText.Line(name)}' is not a valid queue name: use at most {QueueKeys.MaxNameChars} ASCII "
                    + "letters, digits, '-', '_' and '.', starting with a letter or digit.",
                parameter
            );
    }

    /// <summary>Runs code that only reads a queue. The node keeps nothing of it.</summary>
    public Task<T> ReadAsync<T>(
        string queue,
        [OnLoop] Func<QueueStore, ValueTask<T>> read,
        CancellationToken cancellationToken
    )
    {
        CheckName(queue);
        return RunAsync(runtime => read(new QueueStore(queue, runtime.Services, Log)), cancellationToken);
    }

    public Task<T> ChangeAsync<T>(
        string queue,
        [OnLoop] Func<QueueClient, ValueTask<T>> change,
        CancellationToken cancellationToken
    )
    {
        CheckName(queue);
        return RunAsync(runtime => change(ClientOf(runtime, queue)), cancellationToken);
    }

    /// <summary>Finishes the <see cref="IndexMigration"/> for a reader, since a queue may have no workers.</summary>
    /// <remarks>A reader that may not write, or whose store is full, gets the indexes as they are.</remarks>
    [OnLoop]
    public async ValueTask MigrateAsync(QueueStore queue, CancellationToken cancellationToken)
    {
        string name = queue.Keys.Name;
        bool mayWrite = KeyAccess.Refuse(Node.Started.Settings.Security.Access, Node.Name, name) is null;
        if (!mayWrite || readOnlyQueues.Contains(name))
            return;
        try
        {
            IndexMigration migration = new(queue);
            while (await migration.StepAsync())
                cancellationToken.ThrowIfCancellationRequested();
        }
        catch (StoreException e) when (e is PermissionDeniedException || queue.Store.HasQuorum)
        {
            if (e is PermissionDeniedException)
                readOnlyQueues.Add(name);
            QueueLog.NotMigrated(Log, name, e.Message);
        }
    }

    /// <summary>Starts the node if needed, runs code on its loop, and translates the store's errors.</summary>
    public async Task<T> RunAsync<T>(
        [OnLoop] Func<NodeRuntime, ValueTask<T>> action,
        CancellationToken cancellationToken
    )
    {
        await Node.WhenStartedAsync(cancellationToken).ConfigureAwait(false);
        NodeRuntime runtime = Node.Started;
        CancellationToken stopped = runtime.Shutdown.Stopped;
        using var either = CancellationTokenSource.CreateLinkedTokenSource(stopped, cancellationToken);
        Task<T> run = runtime.Loop.RunOnLoopAsync(() => action(runtime));
        try
        {
            return await run.WaitAsync(either.Token).ConfigureAwait(false);
        }
        catch (OperationCanceledException) when (either.IsCancellationRequested)
        {
            // The caller has its answer, so the request's own must not raise UnobservedTaskException.
            _ = run.ContinueWith(static abandoned => abandoned.Exception, TaskScheduler.Default);
            cancellationToken.ThrowIfCancellationRequested();
            throw new ObjectDisposedException(nameof(PaxtorNode), "The node has stopped before the queue answered.");
        }
        catch (StoreException e)
        {
            throw StoreErrors.ToPublic(e);
        }
    }

    /// <summary>On the loop.</summary>
    private QueueClient ClientOf(NodeRuntime runtime, string queue)
    {
        if (clients.TryGetValue(queue, out QueueClient? client))
            return client;
        string? refusal = KeyAccess.Refuse(runtime.Settings.Security.Access, Node.Name, queue);
        if (refusal is not null)
            throw new AccessDeniedException(refusal);
        client = new QueueClient(new QueueStore(queue, runtime.Services, Log), runtime.Settings.Session.TimeToLive);
        clients.Add(queue, client);
        return client;
    }
}

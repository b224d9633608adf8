using Microsoft.Extensions.Logging;
using Paxtor.Coordination;
using Paxtor.Foundation.Loop;
using Paxtor.Foundation.Text;
using Paxtor.Foundation.Wire;
using Paxtor.Loop;
using Paxtor.Sessions;

namespace Paxtor.Node;

/// <summary>
/// Keeps two applications that share a cluster from running each other's queues, singletons and actors. The first to
/// start records them as its own, and keeps them while it is down: otherwise its restart would let the other in.
/// </summary>
/// <remarks>
/// A project that was renamed with its namespace looks like a second application whose classes happen to have the same
/// simple names. Only the first kind starts when all instances of the recorded application are gone.
/// </remarks>
[OnLoop]
internal sealed partial class ApplicationCheck(NodeRuntime node)
{
    /// <summary>The records in one transaction.</summary>
    private const int PartKeys = 32;

    private ICoordinationStore Store => node.Store;

    private SessionManager Sessions => node.Services.Sessions;

    private string Application => node.Settings.Application;

    /// <summary>Returns what a node runs, and its credential allows. On any thread.</summary>
    public static DeclaredWork[] WorkOf(NodeSettings settings)
    {
        if (!settings.Options.TakesWork || settings.Application.Length == 0)
            return [];
        IEnumerable<DeclaredWork> actors = settings
            .Declarations.OfApplication.Where(static declared => !declared.LacksServices)
            .Select(static declared => new DeclaredWork(WorkKind.Actor, declared.Name, declared.Type));
        return
        [
            .. settings
                .Options.Work.Concat(actors)
                .Where(work => KeyAccess.Refuse(settings.Security.Access, settings.Name, work.Key) is null),
        ];
    }

    /// <summary>Records the work as this application's. Tries until the store answers, or the node stops.</summary>
    /// <returns>A message for each piece of work that belongs to another application. Null after the stop.</returns>
    public async ValueTask<List<string>?> RunAsync(DeclaredWork[] work)
    {
        RetryBackoff backoff = new(node.Loop.Random);
        LoopAutoResetEvent wake = new(node.Loop);
        Action<Session> onSession = _ => wake.Set();
        Sessions.OnEstablished += onSession;
        try
        {
            while (Sessions.State != SessionState.Closed)
            {
                // The session comes first, so whoever reads this node's records also sees that it is running.
                if (Sessions.Valid is not null && await TryAsync(work) is { } refusals)
                    return refusals;
                await wake.WaitAsync(backoff.Next());
            }

            return null;
        }
        finally
        {
            Sessions.OnEstablished -= onSession;
        }
    }

    /// <returns>Null if it must be repeated.</returns>
    private async ValueTask<List<string>?> TryAsync(DeclaredWork[] work)
    {
        List<string> refusals = [];
        List<(StoreKey Key, long Revision, byte[] Value)> changes = [];
        try
        {
            foreach (DeclaredWork[] part in work.Chunk(PartKeys))
            {
                TransactionResult read = await Store.CommitAsync(
                    Transaction.Of([.. part.Select(static w => Operation.Get(WorkOwner.KeyOf(w)))])
                );
                foreach ((DeclaredWork own, OperationResult result) in part.Zip(read.Results))
                {
                    KeyValue? stored = result.First;
                    byte[]? value = (await DecideAsync(own, stored, refusals))?.Encode();
                    if (value is not null && stored?.Value.Span.SequenceEqual(value) != true)
                        changes.Add((WorkOwner.KeyOf(own), stored?.ModRevision ?? 0, value));
                }
            }
        }
        catch (StoreException e) when (e is NoQuorumException or OutcomeUnknownException)
        {
            return null;
        }
        catch (InvalidStoreRequestException e)
        {
            LogNotRecorded(node.Log, e.Message);
            return refusals;
        }

        return refusals.Count > 0 || await TryWriteAsync(changes) ? refusals : null;
    }

    /// <summary>Returns the record to store, or adds a refusal.</summary>
    private async ValueTask<WorkOwner?> DecideAsync(DeclaredWork work, KeyValue? stored, List<string> refusals)
    {
        WorkOwner own = WorkOwner.Of(Application, work.Class);
        if (Read(stored) is not { } owner)
            return own;
        if (owner.Admit(own) is { } shared)
            return shared;
        string? running = await FindRunningAsync(owner);
        if (running is null && owner.SimpleClass == own.SimpleClass)
            return own;
        string other = owner.Applications[0];
        refusals.Add(
            VisibleText.Line(
                $"{work} belongs to the application '{other}' ({owner.Class})"
                    + (running is null ? "" : $", which runs on {running}")
                    + $". This application, '{Application}' ({own.Class}), would take its work. Give each application "
                    + $"its own Paxtor:Cluster. If both are one application, set Paxtor:Application to '{other}'."
            )
        );
        return null;
    }

    private WorkOwner? Read(KeyValue? stored)
    {
        try
        {
            return stored is not null && WorkOwner.Decode(stored.Value.Span) is { Applications: not [] } owner
                ? owner
                : null;
        }
        catch (WireFormatException e)
        {
            node.Services.LockService.ForeignRecords.PassedOver(stored!.Key, e.Message);
            return null;
        }
    }

    /// <summary>Returns a node of one of the owner's applications, or null.</summary>
    private async ValueTask<string?> FindRunningAsync(WorkOwner owner)
    {
        (List<KeyValue> sessions, _) = await Store.ScanAsync(KeyRange.Prefix(SessionRecord.Prefix));
        return sessions
            .Select(SessionRecord.TryDecode)
            .FirstOrDefault(session => session is not null && owner.Applications.Contains(session.Application))
            ?.Node;
    }

    /// <returns>False if another node has changed a record meanwhile, or the store has not answered.</returns>
    private async ValueTask<bool> TryWriteAsync(List<(StoreKey Key, long Revision, byte[] Value)> changes)
    {
        try
        {
            foreach ((StoreKey Key, long Revision, byte[] Value)[] part in changes.Chunk(PartKeys))
            {
                Transaction write = new(
                    [.. part.Select(static change => Compare.ModIs(change.Key, change.Revision))],
                    [.. part.Select(static change => Operation.Put(change.Key, change.Value))],
                    []
                );
                if (!(await Store.CommitAsync(write)).Succeeded)
                    return false;
            }

            return true;
        }
        catch (StoreException e)
        {
            // A full store must not keep out the workers that would drain it.
            if (Store.HasQuorum)
                LogNotRecorded(node.Log, e.Message);
            return Store.HasQuorum;
        }
    }

    [LoggerMessage(
        EventId = 239,
        Level = LogLevel.Information,
        Message = "The node could not record which queues, singletons and actor classes its application runs. The "
            + "next start tries again. {Reason}"
    )]
    private static partial void LogNotRecorded(ILogger log, string reason);
}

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
/// simple names. It counts as renamed if it has never met a running instance of the recorded application.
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
        List<Decision> decisions = [];
        try
        {
            foreach (DeclaredWork[] part in work.Chunk(PartKeys))
            {
                TransactionResult read = await Store.CommitAsync(
                    Transaction.Of([.. part.Select(static w => Operation.Get(WorkOwner.KeyOf(w)))])
                );
                foreach ((DeclaredWork own, OperationResult result) in part.Zip(read.Results))
                    decisions.Add(await DecideAsync(own, result.First));
            }
        }
        catch (StoreException e) when (e is NoQuorumException or OutcomeUnknownException)
        {
            return null;
        }
        catch (InvalidStoreRequestException e)
        {
            LogNotRecorded(node.Log, e.Message);
        }

        // A refused application records nothing as its own.
        List<Decision> refused = decisions.FindAll(static decision => decision.Refusal is not null);
        if (!await TryWriteAsync(refused.Count > 0 ? refused : decisions))
            return null;
        foreach (Decision renamed in decisions.Where(decision => refused.Count == 0 && decision.FormerName is not null))
            LogRenamed(node.Log, renamed.Work, renamed.FormerName!, Application);
        return refused.ConvertAll(static decision => decision.Refusal!);
    }

    private async ValueTask<Decision> DecideAsync(DeclaredWork work, KeyValue? stored)
    {
        WorkOwner own = WorkOwner.Of(Application, work);
        if (Read(stored) is not { } owner)
            return new Decision(work, stored, own);
        if (owner.Admit(own) is { } shared)
            return new Decision(work, stored, shared);
        string other = owner.Applications[0];
        string? running = await FindRunningAsync(owner);
        if (running is null && owner.MayBecome(own))
            return new Decision(work, stored, own) { FormerName = other };

        // Its platform restarts a refused application until, some day, the owner is down.
        return new Decision(work, stored, owner.MayBecome(own) ? owner.WithRefused(Application) : owner)
        {
            Refusal = VisibleText.Line(
                $"{work} belongs to the application '{other}' ({owner.Class})"
                    + (running is null ? "" : $", which runs on {running}")
                    + $". This application, '{Application}' ({own.Class}), would take its work. Give each application "
                    + $"its own Paxtor:Cluster. If both are one application, set Paxtor:Application to '{other}'."
            ),
        };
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
    private async ValueTask<bool> TryWriteAsync(List<Decision> decisions)
    {
        try
        {
            foreach (Decision[] part in decisions.Where(static decision => decision.IsChange).Chunk(PartKeys))
            {
                Transaction write = new(
                    [.. part.Select(static d => Compare.ModIs(d.Key, d.Stored?.ModRevision ?? 0))],
                    [.. part.Select(static d => Operation.Put(d.Key, d.Owner.Encode()))],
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

    [LoggerMessage(
        EventId = 243,
        Level = LogLevel.Warning,
        Message = "{Work} has passed from the application {Former}, which is not running, to {Application}, which has "
            + "the same classes under another name. If it is not that project renamed, give it its own Paxtor:Cluster."
    )]
    private static partial void LogRenamed(ILogger log, DeclaredWork work, string former, string application);

    /// <summary>What the record of some work is, and what it is to be.</summary>
    private sealed record Decision(DeclaredWork Work, KeyValue? Stored, WorkOwner Owner)
    {
        public StoreKey Key => WorkOwner.KeyOf(Work);

        public bool IsChange => Stored?.Value.Span.SequenceEqual(Owner.Encode()) != true;

        /// <summary>Why the application must not start, or null.</summary>
        public string? Refusal { get; init; }

        /// <summary>The application that this one is taken to be a new name of, or null.</summary>
        public string? FormerName { get; init; }
    }
}

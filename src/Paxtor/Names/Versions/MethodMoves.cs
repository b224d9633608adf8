using Paxtor.Foundation.Loop;
using Paxtor.Processes;
using Paxtor.Sessions;

namespace Paxtor.Names;

/// <summary>
/// Moves an actor of this node to another one, because its class here lacks a method that a caller needs. The actor
/// exits as when the node is drained, and <see cref="NameHandover"/> does the rest.
/// </summary>
/// <remarks>
/// An update may add one method and remove another. Old and new callers would then send the actor back and forth. So
/// only its first move may cost it methods, and each further one must add some.
/// </remarks>
[OnLoop]
internal sealed class MethodMoves(NameService service)
{
    private NameHost Host => service.Host;

    private ClusterVersions Versions => service.Versions;

    /// <summary>
    /// Serves a request as <see cref="NameHost.StartAsync"/> does, but never starts or returns an activation that lacks
    /// the requested method.
    /// </summary>
    public ValueTask<StartNameReply> StartAsync(
        StartNameRequest request,
        string? from = null,
        ReplyAddress? earlyCaller = null
    ) =>
        !request.IsRestart && Versions.LacksHere(request.Class, request.Method)
            ? MoveAsync(request)
            : Host.StartAsync(request, from, earlyCaller);

    /// <summary>Begins to move an actor whose reminder is due, if its class here has no handler.</summary>
    /// <returns>Whether it moves.</returns>
    public bool TryMoveForReminder(StatefulActivation name) =>
        Versions.LacksHere(name.Request.Class, ClassVersion.ReminderMethod)
        && Obstacle(name, name.Request) is null
        && TryMove(name, ClassVersion.ReminderMethod, Targets(name, ClassVersion.ReminderMethod), null);

    private async ValueTask<StartNameReply> MoveAsync(StartNameRequest request)
    {
        if (Host.Find(request.Key) is not { } name || name.Request.Class != request.Class)
            return Refuse("");
        if (!name.IsEnding)
        {
            if (Obstacle(name, request) is { } obstacle)
                return Refuse(
                    $"{obstacle}. Retry when that node is updated, or drain it with 'paxtor names move {service.Node}'."
                );
            List<NameCandidate> targets = Targets(name, request.Method);
            // This node may not have heard of the caller's choice yet.
            if (targets.Count == 0 && request.MovesTo is { } chosen && service.Members.Find(chosen) is not null)
                return Refuse(NoTarget(name));
            if (!TryMove(name, request.Method, targets, request.MovesTo))
                return Refuse("");
        }

        await name.WaitReleasedAsync();
        return name.MovedTo is { } pid ? new(StartNameOutcome.Running, pid, Names: Host.Count) : Refuse("");
    }

    /// <summary>Returns why an actor cannot move at all; null when it can.</summary>
    private string? Obstacle(Activation name, StartNameRequest request) =>
        service.Runtime.Declarations.Find(name.Request.Class)! switch
        {
            // With an idle time-out, it already accepts losing its fields.
            { Info.StateType: null } when service.Idle.TimeoutOf(name.Request) is null =>
                "its class has no DurableState and no IdleTimeout, so it would lose its data",
            var declared when declared.Names.Stays || request.Stays => "NameOptions.Stays is set",
            _ => null,
        };

    private List<NameCandidate> Targets(Activation name, uint method)
    {
        string type = name.Request.Class;
        return service.HostedCounts.Candidates(type, [], m =>
            Versions.Of(m, type)?.Has(method) == true
            && Versions.Reads(m, type, name.StateVersion)
            && (!name.Request.HasMovedForMethod || Versions.HasOwnMethods(m, type))
        );
    }

    private bool TryMove(Activation name, uint method, List<NameCandidate> targets, string? chosen)
    {
        string type = name.Request.Class;
        // Each attempt ends an activation that serves the other callers well.
        NameCandidate[] sound = [.. targets.Where(t => !service.HostedCounts.IsFailing(t.Member.Name, type))];
        if (sound.Length == 0)
            return false;
        string node = (Array.Find(sound, t => t.Member.Name == chosen) ?? service.HostedCounts.Choose(sound, type))
            .Member
            .Name;
        if (!name.TryForceMoveTo(node))
            return false;
        name.Request = name.Request with { Method = method, HasMovedForMethod = true };
        Host.Metrics.MovedForMethod();
        VersionLogMessages.Moves(service.Log, name.Key, node);
        return true;
    }

    private static string NoTarget(Activation name) =>
        (
            name.Request.HasMovedForMethod
                ? "it has already moved for another method, and no node has this one and all of its present ones"
                : $"no node that has the method is known to read version {name.StateVersion} of its state"
        ) + ". Complete the update or the rollback, or deploy a version that has all methods which are called.";

    private StartNameReply Refuse(string reason) => new(StartNameOutcome.LacksMethod, Text: reason, Names: Host.Count);
}

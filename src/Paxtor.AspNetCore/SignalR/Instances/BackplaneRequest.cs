namespace Paxtor.AspNetCore.SignalR;

/// <summary>What the instance that has a connection has answered.</summary>
/// <param name="Protocol">The hub protocol of the completion.</param>
/// <param name="Completion">What the client has answered to an invocation. Otherwise empty.</param>
/// <param name="Error">Why an invocation has no completion. Otherwise empty.</param>
internal sealed record InstanceAnswer(string Protocol, byte[] Completion, string Error);

/// <summary>
/// A request about a connection, which goes to all instances since a connection id does not say where it is. It
/// completes with the answer of the one that has the connection, whatever the others do. Thread-safe.
/// </summary>
internal sealed class BackplaneRequest(long id)
{
    private readonly Lock gate = new();
    private readonly HashSet<OutboundQueue> awaited = [];
    private readonly List<string> unreached = [];
    private readonly TaskCompletionSource<InstanceAnswer?> answer = new(
        TaskCreationOptions.RunContinuationsAsynchronously
    );

    public long Id => id;

    /// <summary>Completes with null if no instance that could be asked has the connection.</summary>
    public Task<InstanceAnswer?> Answer => answer.Task;

    /// <summary>The instances that have not answered and so may have the connection, or null.</summary>
    public string? Unanswered
    {
        get
        {
            lock (gate)
            {
                string[] all = [.. unreached, .. awaited.Select(static instance => instance.Recipient)];
                return all.Length == 0 ? null : string.Join(", ", all);
            }
        }
    }

    /// <summary>Called once, before the request is sent.</summary>
    /// <param name="instances">Those who are asked.</param>
    /// <param name="others">Describes instances that cannot be asked, or null.</param>
    public void Expect(OutboundQueue[] instances, string? others)
    {
        lock (gate)
        {
            awaited.UnionWith(instances);
            if (others is not null)
                unreached.Add(others);
        }

        if (instances.Length == 0)
            answer.TrySetResult(null);
    }

    /// <param name="instance">Who has answered.</param>
    /// <param name="found">Null if it does not have the connection.</param>
    public void OnAnswer(OutboundQueue instance, InstanceAnswer? found)
    {
        if (found is not null)
            answer.TrySetResult(found);
        else
            Forget(instance, mayHaveConnection: false);
    }

    /// <summary>Called when an instance will not answer.</summary>
    public void OnUnreached(OutboundQueue instance) => Forget(instance, mayHaveConnection: !instance.HasStopped);

    private void Forget(OutboundQueue instance, bool mayHaveConnection)
    {
        lock (gate)
        {
            if (!awaited.Remove(instance))
                return;
            if (mayHaveConnection)
                unreached.Add(instance.Recipient);
            if (awaited.Count == 0)
                answer.TrySetResult(null);
        }
    }
}

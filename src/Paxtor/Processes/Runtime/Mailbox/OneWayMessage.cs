using Paxtor.Foundation.Wire;

namespace Paxtor.Processes;

/// <summary>A one-way message of the application.</summary>
internal abstract class OneWayMessage : HandlerMessage
{
    public abstract ContractMethod Method { get; }

    /// <summary>
    /// Whether it was sent to a name of the cluster, and so goes to the next process of that name if this one ends.
    /// Like a call, a message to a pid is for that process only.
    /// </summary>
    public abstract bool FollowsName { get; }

    /// <summary>The sender's trace. Null for none. A field would enlarge all messages.</summary>
    public virtual MessageTrace? Trace => null;

    /// <summary>Writes the arguments, for another node.</summary>
    public abstract void WriteArguments(ProtoWriter writer, IPayloadSerializer serializer);

    /// <summary>Counts that a process has ended with this message at the front of its mailbox.</summary>
    /// <returns>How many have done so in a row.</returns>
    /// <remarks>A message that has left its mailbox needs no depth. Another field would enlarge them all.</remarks>
    public int CountMiss() => -(Depth = Math.Min(Depth, 0) - 1);

    /// <summary>Calls the handler, behind the filters.</summary>
    protected static ValueTask InvokeAsync<TContract, TRequest>(ProcessCell cell, TContract target, TRequest request)
        where TContract : class
        where TRequest : struct, ISendRequest<TRequest, TContract>
    {
        CancellationToken stopping = TRequest.Method.TakesToken ? cell.MessageToken : default;
        return cell.Runtime.Filters is { } filters
            ? filters.SendAsync(cell, target, request, stopping)
            : request.InvokeAsync(target, stopping);
    }
}

using System.Reflection;
using Paxtor.Processes;

namespace Paxtor;

/// <summary>A call, one-way message or stream that passes through filters.</summary>
public abstract class CallFilterContext
{
    private readonly FilteredCall call;
    private IReadOnlyList<object?>? arguments;

    private protected CallFilterContext(FilteredCall call) => this.call = call;

    /// <summary>The interface through which the actor is called.</summary>
    public Type Contract => call.Contract;

    /// <summary>The contract method that is called.</summary>
    public MethodInfo Method => CallAttributes.InfoOf(call.Contract, call.Method);

    /// <summary>The arguments, excluding any cancellation token.</summary>
    public IReadOnlyList<object?> Arguments => arguments ??= call.ListArguments();

    /// <summary>The key of the virtual actor, as given to <see cref="INames.Get"/>. Null for other actors.</summary>
    public abstract LockKey? Key { get; }

    /// <summary>The call's cancellation token.</summary>
    public CancellationToken CancellationToken => call.Cancellation;

    /// <summary>
    /// The result, once <see cref="InvokeAsync"/> has completed. Set it to replace the result, or to supply one without
    /// invoking the method. Null for a method without a result, and for a stream.
    /// </summary>
    /// <exception cref="InvalidOperationException">The method cannot return the value.</exception>
    public object? Result
    {
        get => call.Result;
        set => call.Result = value;
    }

    /// <summary>Invokes the next filter or, after the last one, the call itself. Call it again to retry.</summary>
    /// <remarks>For a stream, the task completes when the stream does.</remarks>
    public async ValueTask InvokeAsync() => await NextAsync(call).ConfigureAwait(OwnContext.IsCurrent);

    /// <summary>Each filter gets a context of its own, so that attempts that overlap skip no filter.</summary>
    private protected abstract ValueTask NextAsync(FilteredCall call);
}

/// <summary>A call that an actor on this node is about to handle.</summary>
public sealed class IncomingCallContext : CallFilterContext
{
    private readonly IIncomingCallFilter[] filters;
    private readonly int next;
    private readonly ProcessCell cell;

    internal IncomingCallContext(
        FilteredCall call,
        IIncomingCallFilter[] filters,
        int next,
        ProcessCell cell,
        object actor
    )
        : base(call) => (this.filters, this.next, this.cell, Actor) = (filters, next, cell, actor);

    /// <summary>The instance of the actor's class.</summary>
    public object Actor { get; }

    /// <inheritdoc/>
    public override LockKey? Key =>
        cell.ClusterName is { } name ? NamedProcessSpec.OwnKey(cell.Kind.Name, name.Key) : (LockKey?)null;

    private protected override ValueTask NextAsync(FilteredCall call) =>
        next < filters.Length ? filters[next].InvokeAsync(new(call, filters, next + 1, cell, Actor)) : call.RunAsync();
}

/// <summary>A call that this node is about to send.</summary>
public sealed class OutgoingCallContext : CallFilterContext
{
    private readonly IOutgoingCallFilter[] filters;
    private readonly int next;

    internal OutgoingCallContext(FilteredCall call, IOutgoingCallFilter[] filters, int next, ProcessRef target)
        : base(call) => (this.filters, this.next, Target) = (filters, next, target);

    /// <summary>The actor that is called.</summary>
    public ProcessRef Target { get; }

    /// <inheritdoc/>
    public override LockKey? Key =>
        Target.Key is NamedProcessSpec spec ? NamedProcessSpec.OwnKey(spec.Class, spec.Key) : (LockKey?)null;

    private protected override ValueTask NextAsync(FilteredCall call) =>
        next < filters.Length ? filters[next].InvokeAsync(new(call, filters, next + 1, Target)) : call.RunAsync();
}
